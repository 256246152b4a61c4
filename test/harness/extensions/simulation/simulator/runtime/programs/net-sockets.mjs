import { AsyncLocalStorage } from 'node:async_hooks';
import dns from 'node:dns';
import { once } from 'node:events';
import net from 'node:net';

const port = Number(process.env.PORT);
const host = '127.0.0.1';

/** Resolves to the socket's events once it has closed. */
function trace(socket) {
  const seen = [];
  for (const name of ['connect', 'ready', 'data', 'end', 'finish', 'timeout', 'error', 'close'])
    socket.on(name, (value = '') => seen.push(`${name} ${value.code ?? value}`.trim()));
  return new Promise((resolve) => socket.on('close', () => resolve(seen.join(', '))));
}

console.log('refused:', await trace(net.connect(port, host)));
const server = net.createServer({ allowHalfOpen: true }).listen(port, host);
await once(server, 'listening');
const [inUse] = await once(net.createServer().listen(port), 'error');
console.log(inUse.code, inUse.syscall, inUse.address, server.address().family);

async function pair(options) {
  const near = net.connect({ port, host, ...options });
  const [[far]] = await Promise.all([once(server, 'connection'), once(near, 'connect')]);
  return [near, far];
}

async function show(name, act, options) {
  const sockets = await pair(options);
  const traces = Promise.all(sockets.map(trace));
  await act(...sockets);
  console.log(`${name}:`, (await traces).join(' | '));
}

await show('half-close', async (near, far) => {
  console.log(near.localPort === far.remotePort, far.remoteAddress, near.remoteFamily);
  near.end('ping');
  await once(far, 'end');
  far.end('706f6e67', 'hex');
  await once(near, 'end');
  console.log(near.bytesRead, near.bytesWritten);
});
await show('reset', (near) => near.resetAndDestroy());
await show('timeout', async (near, far) => {
  await once(near.setTimeout(5), 'timeout');
  near.destroy();
  far.on('end', () => far.end());
});
await show(
  'write to a closed socket',
  async (near, far) => {
    far.destroy();
    await once(near, 'end');
    const write = () => near.write('x', (error) => error || setTimeout(write, 1));
    write();
  },
  { allowHalfOpen: true },
);

server.pauseOnConnect = true;
{
  const [near, far] = await pair();
  const traced = trace(near);
  near.write('unread');
  setTimeout(() => far.destroy(), 20);
  console.log('close with unread data:', await traced);
}
{
  const [near, far] = await pair();
  const size = 24 << 20;
  let isDrained = false;
  let received = 0;
  console.log('write:', near.write(Buffer.alloc(size)));
  near.on('drain', () => {
    isDrained = true;
    near.end();
  });
  await new Promise((resolve) => setTimeout(resolve, 10));
  console.log('drained while the peer is paused:', isDrained);
  for await (const chunk of far) received += chunk.length;
  console.log('drained:', isDrained, received === size);
  far.destroy();
}
server.pauseOnConnect = false;

const storage = new AsyncLocalStorage();
{
  const callback = (count, buffer) => console.log('read', buffer.toString('utf8', 0, count), storage.getStore());
  const [near, far] = await storage.run('dialer', pair, { onread: { buffer: Buffer.alloc(2), callback } });
  far.resume().end('abcde');
  await once(near, 'close');
}
{
  const [near, far] = await pair();
  far.destroy();
  await once(near.destroy(), 'close');
  const [[again]] = await Promise.all([once(server, 'connection'), once(near.connect(port, host), 'connect')]);
  near.write('reconnected');
  console.log(String(await once(again, 'data')));
  for (const socket of [near, again]) socket.destroy();
}
await once(server.close(), 'close');

const local = net.createServer((socket) => socket.end('local')).listen(`${process.env.DATA}/socket`);
console.log('unix:', await trace(net.connect(local.address())));
console.log(await dns.promises.lookup('localhost', { family: 4 }));
// An unreferenced server does not keep the process alive.
local.unref();
