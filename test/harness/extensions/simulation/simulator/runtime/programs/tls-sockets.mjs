import { once } from 'node:events';
import https from 'node:https';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import { identity } from './certificates/index.cjs';

const [own, other, expired] = ['localhost', 'other', 'expired'].map(identity);
const address = { port: Number(process.env.PORT), host: '127.0.0.1' };
const connect = (options) => tls.connect({ ...address, ca: [own.cert, other.cert, expired.cert], ...options });
const outcome = (socket) => text(socket).catch((error) => error.code);
const ignore = () => undefined;

async function serving(server, use) {
  await once(server.listen(address), 'listening');
  await use(server);
  await once(server.close(), 'close');
}

function describe(socket) {
  const { alpnProtocol, servername, authorized } = socket.on('error', ignore);
  const peer = socket.getPeerCertificate().subject?.CN;
  socket.end([alpnProtocol, servername, authorized, peer, socket.getProtocol(), socket.isSessionReused()].join());
}

const SNICallback = (name, done) =>
  setTimeout(done, 1, null, tls.createSecureContext({ 'other.test': other, localhost: expired }[name] ?? own));
await serving(tls.createServer({ ...own, SNICallback, ALPNProtocols: ['b', 'a'] }, describe), async (server) => {
  const first = connect();
  for (const event of ['connect', 'secureConnect', 'data', 'end', 'finish']) first.on(event, () => console.log(event));
  const [[session]] = await Promise.all([once(first, 'session'), once(first, 'close')]);
  const choices = [
    ...[{ session }, { maxVersion: 'TLSv1.2' }, { ALPNProtocols: ['a', 'b'] }, { ALPNProtocols: ['c'] }],
    ...['other.test', 'wrong.test', 'localhost'].map((servername) => ({ servername })),
    ...[{ ca: [] }, { ca: [], rejectUnauthorized: false }],
  ];
  for (const options of choices) console.log(await outcome(connect(options)));
  net.connect(address).on('error', ignore).end('GET / HTTP/1.1\r\n\r\n').resume();
  console.log((await once(server, 'tlsClientError'))[0].code);
  tls.DEFAULT_MAX_VERSION = 'TLSv1.2';
  console.log(await outcome(connect()));
  tls.DEFAULT_MAX_VERSION = 'TLSv1.3';
});

await serving(tls.createServer({ ...own, ca: other.cert, requestCert: true }, describe), async () => {
  console.log(await outcome(connect(other)), await outcome(connect()));
});

for (const drop of ['end', 'resetAndDestroy']) {
  const server = net.createServer((socket) => socket.once('data', () => socket[drop]()));
  await serving(server, async () => console.log((await once(connect(), 'error'))[0].message));
}

function startTls(socket) {
  socket.write('ready');
  const secure = new tls.TLSSocket(socket, { isServer: true, ...own });
  secure.pipe(secure);
}
await serving(net.createServer(startTls), async () => {
  const socket = net.connect(address);
  console.log(String(await once(socket, 'data')));
  const large = 'abcdefg'.repeat(500_000);
  console.log((await outcome(connect({ socket }).end(large))) === large, socket.destroyed);
});

process.on('uncaughtException', (error) => console.log('uncaught', error.message));
function handle(request, response) {
  response.end(`${request.url} ${request.socket.encrypted}`);
  if (request.url === '/throw') throw new Error('in a handler');
}
await serving(https.createServer(own, handle), async () => {
  const url = `https://127.0.0.1:${address.port}`;
  https.globalAgent = new https.Agent({ ca: own.cert, keepAlive: true });
  for (const path of ['/first', '/throw']) {
    const request = https.get(url + path);
    console.log(await text((await once(request, 'response'))[0]), request.reusedSocket);
  }
  https.globalAgent.destroy();
  console.log(await fetch(url).catch((error) => error.cause.code));
  process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0';
  console.log(await (await fetch(url)).text());
});
