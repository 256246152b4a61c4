// Registers that n1 owns. The other nodes forward requests to it, and the options decide which faults can reach that.
import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';

// An import would also load Node's WebSocket client, which takes a third of the start.
const http = process.getBuiltinModule('node:http');

const { node, host, clientPort, peerPort, directory, owner, route, storage, start } = JSON.parse(process.argv[2]);
const [ownerHost, ownerPort] = owner.split(':');
const given = { host: ownerHost, port: ownerPort };
const log = { directory: `${directory}/log`, elsewhere: '/tmp/registers' }[storage];
/** Makes each write need a new block of the disk. */
const padding = '\n'.padEnd(4096);
const values = new Map();
let advertised;

async function call(address, path) {
  const request = http.get({ ...address, path, signal: AbortSignal.timeout(400) });
  const [response] = await once(request, 'response');
  return text(response);
}

async function callOverUdp(port, path) {
  const socket = createSocket('udp4');
  if (route === 'udp-connected') socket.connect(port, ownerHost, () => socket.send(path));
  else socket.send(path, port, ownerHost);
  const [reply] = await once(socket, 'message', { signal: AbortSignal.timeout(400) }).finally(() => socket.close());
  return String(reply);
}

const routes = {
  given: (path) => call(given, path),
  'given-short': (path) => call({ ...given, agent: false }, path),
  advertised: (path) => call({ ...given, port: advertised.peerPort }, path),
  'client-port-short': (path) => call({ ...given, port: advertised.clientPort, agent: false }, path),
  'second-port': (path) => call({ ...given, port: advertised.secondPort }, path),
  fallback: (path) => routes.given(path).catch(() => routes.advertised(path)),
  udp: (path) => callOverUdp(advertised.peerPort, path),
  'udp-connected': (path) => routes.udp(path),
  'udp-idle': (path) => routes.given(path),
  unix: (path) => call({ socketPath: advertised.socketPath }, path),
  'unix-short': (path) => call({ socketPath: advertised.socketPath, agent: false }, path),
  none: (path) => apply(path),
};

function apply(path) {
  if (path === '/addresses') return JSON.stringify(advertised);
  const [, key, value] = path.split('/');
  if (value !== undefined) {
    if (log !== undefined) appendFileSync(log, `${padding}\n${path};`, { flush: true });
    if (storage === 'elsewhere') appendFileSync(`${directory}/access.log`, padding);
    values.set(key, value);
  }
  return values.get(key) ?? 'null';
}

async function handle({ url }, response) {
  try {
    if (node !== 'n1' && route !== 'none') advertised ??= JSON.parse(await call(given, '/addresses'));
    response.end(node === 'n1' || url === '/' ? apply(url) : await routes[route](url));
  } catch {
    response.writeHead(503).end();
  }
}

async function listen(...address) {
  const server = http.createServer(handle).listen(...address);
  await once(server, 'listening');
  return server.address();
}

async function serve() {
  writeFileSync(`${directory}/settings`, route);
  const stored = log !== undefined && existsSync(log) ? readFileSync(log, 'utf8') : '';
  for (const [, key, value] of stored.matchAll(/^\/(.+)\/(.+);$/gm)) values.set(key, value);
  if (node === 'n1') {
    advertised = { clientPort, peerPort };
    if (route === 'second-port') advertised.secondPort = (await listen(0, host)).port;
    if (route.startsWith('unix')) advertised.socketPath = await listen(`${directory}/socket`);
    if (route.startsWith('udp')) {
      const socket = createSocket('udp4', (path, { port, address }) => socket.send(apply(String(path)), port, address));
      socket.bind(peerPort, host);
    }
  } else if (route !== 'none') {
    // Heartbeats keep the proxied link in use, whichever route the requests take.
    setInterval(() => call(given, '/').catch(() => undefined), 100);
  }
  await listen(peerPort, host);
  await listen(clientPort, host);
}

if (start === 'foreground') await serve();
else if (process.argv[3] === 'daemon') {
  setInterval(() => existsSync(directory) || process.exit(), 100);
  await serve();
} else {
  // The wrapper starts its daemon only after the harness has seen it listen.
  await once(http.createServer().listen(peerPort, host), 'connection');
  const settings = JSON.stringify({ ...JSON.parse(process.argv[2]), peerPort: 0 });
  const command = ['-c', '"$@" &', 'sh', process.execPath, process.argv[1], settings, 'daemon'];
  setTimeout(() => spawn('/bin/sh', command, { detached: true, env: {}, stdio: 'ignore' }), 1500);
}
