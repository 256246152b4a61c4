import { once } from 'node:events';
import net from 'node:net';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ClientProxies } from '../../../../harness/environments/network/client-proxies.ts';

let received: string[];
let server: net.Server;
let proxies: ClientProxies;

beforeEach(async () => {
  received = [];
  server = net.createServer((socket) => {
    socket.on('error', () => undefined).write('hello');
    socket.on('data', (bytes) => {
      received.push(String(bytes));
      socket.write('done');
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as net.AddressInfo;
  proxies = new ClientProxies((node) => (node === 'n1' ? { host: '127.0.0.1', port } : undefined));
  await proxies.open(['n1', 'n2'], 1);
});
afterEach(async () => {
  await proxies.close();
  server.close();
});

/** Connects and waits for the greeting. `seen` gets the replies after it, and the code of an error. */
async function connect() {
  const socket = net.connect(proxies.addressOf('n1')!);
  await once(socket, 'data');
  const seen: string[] = [];
  socket.on('data', (bytes) => seen.push(String(bytes)));
  socket.on('error', (error: NodeJS.ErrnoException) => seen.push(error.code!));
  return { socket, seen };
}

const loseAll = (outcome: 'reset' | 'hang') =>
  proxies.control({ do: 'disrupt', links: proxies.routes, disruption: { kind: 'lost-reply', share: 1, outcome } });
const lost = async () => (await proxies.control({ do: 'report', kind: 'lost-reply' })).events;
const until = (condition: () => unknown) => vi.waitUntil(condition, { timeout: 60_000, interval: 5 });

test('the request arrives, the reply is dropped and the connection is reset; a greeting is not a reply', async () => {
  await loseAll('reset');
  const { socket, seen } = await connect();
  socket.write('charge');
  await until(() => seen.length > 0);
  expect([received, seen]).toEqual([['charge'], ['ECONNRESET']]);
  expect(await lost()).toMatchObject([{ from: 'clients', to: 'n1' }]);
});

test('a hanging connection stays open until the heal, and new connections work after it', async () => {
  const { socket, seen } = await connect();
  await loseAll('hang');
  socket.write('charge');
  await until(async () => (await lost()).length > 0);
  expect([received, seen, socket.destroyed]).toEqual([['charge'], [], false]);
  await proxies.control({ do: 'restore', kind: 'lost-reply' });
  const next = await connect();
  next.socket.write('again');
  await until(() => seen.length > 0 && next.seen.length > 0);
  expect([seen, next.seen]).toEqual([['ECONNRESET'], ['done']]);
});

test('a reset hits idle connections too', async () => {
  const { seen } = await connect();
  const { events } = await proxies.control({ do: 'disrupt', links: proxies.routes, disruption: { kind: 'reset' } });
  await until(() => seen.length > 0);
  expect([seen, events.length]).toEqual([['ECONNRESET'], 1]);
});

test('a node that is down has no address, and its link counts as unused', async () => {
  await connect();
  expect(proxies.addressOf('n2')).toBeUndefined();
  expect((await proxies.control({ do: 'report' })).used).toMatchObject([{ from: 'clients', to: 'n1' }]);
});
