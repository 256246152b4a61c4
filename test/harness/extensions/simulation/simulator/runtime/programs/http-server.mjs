import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';

const options = { connectionsCheckingInterval: 10, keepAliveTimeout: 60_000 };
const server = http.createServer(options, async (request, response) => {
  if (request.url === '/hang') return;
  if (request.url === '/drop') return void request.socket.destroy();
  if (request.url === '/list') response.writeHead(201, ['A', '1']);
  else if (request.url === '/dated') response.writeHead(200, { date: 'today' });
  else response.setHeader('B', '2');
  response.end(await text(request));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const { port } = server.address();
const send = (path, more) => http.request({ host: '127.0.0.1', port, path, method: 'POST', ...more });

for (const path of ['/', '/list', '/dated']) {
  const request = send(path).end('x'.repeat(100_000));
  const [response] = await once(request, 'response');
  const names = response.rawHeaders.filter((_, at) => at % 2 === 0).join();
  const isRecent = Math.abs(Date.now() - Date.parse(response.headers.date)) < 60_000;
  console.log(response.statusCode, names, isRecent, (await text(response)).length, request.reusedSocket);
  await new Promise(setImmediate);
}

const [dropped] = await once(send('/drop').end(), 'error');
console.log(dropped.code, dropped.message);

const controller = new AbortController();
const aborted = once(send('/hang', { signal: controller.signal }).end(), 'error');
const [, unfinished] = await once(server, 'request');
controller.abort();
await once(unfinished, 'close');
console.log((await aborted)[0].code, unfinished.writableEnded);

const slow = send('/hang', { timeout: 5 }).end();
await once(slow, 'timeout');
console.log('timeout', (await once(slow.destroy(), 'error'))[0].code);

server.on('upgrade', (_, socket) => {
  socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n');
  socket.pipe(socket);
});
const [, upgraded] = await once(send('/', { headers: { connection: 'upgrade', upgrade: 'echo' } }).end(), 'upgrade');
console.log(await text(upgraded.end('echoed')));

async function raw(bytes) {
  const socket = net.connect(port, '127.0.0.1');
  socket.write(bytes);
  return (await text(socket)).match(/HTTP\/1.1 \d+/g).join();
}
console.log(await raw('nonsense\r\n\r\n'));
console.log(await raw('GET / HTTP/1.1\r\nHost: a\r\n\r\nGET /list HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n'));
await text((await once(send('/').end(), 'response'))[0]);
server.headersTimeout = 20;
console.log(await raw('GET / HTTP/1.1\r\n'));
await once(server.close(), 'close');
console.log('closed with an idle connection');
