import { once } from 'node:events';
import net, { type AddressInfo, type Socket } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { afterEach, describe, expect, test } from 'vitest';
import { Gate } from '../../../../harness/environments/network/gate.ts';
import { LinkProxy } from '../../../../harness/environments/network/link-proxy.ts';

const host = '127.0.0.1';
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

/** The remote node: records what it receives and replies to `ping` with `pong`. */
async function farNode() {
  const state = { received: '', connections: 0, sockets: new Set<Socket>() };
  const server = net.createServer((socket) => {
    state.connections++;
    state.sockets.add(socket);
    socket.on('data', (bytes) => {
      state.received += bytes.toString();
      if (bytes.toString().includes('ping')) socket.write('pong');
    });
    socket.on('error', () => socket.destroy());
  });
  server.listen(0, host);
  await once(server, 'listening');
  cleanups.push(() => {
    for (const socket of state.sockets) socket.destroy();
    server.close();
  });
  return { state, address: { host, port: (server.address() as AddressInfo).port } };
}

/** A scripted random source: the given values in order, then always 0.999. */
const scripted =
  (...values: number[]) =>
  () =>
    values.shift() ?? 0.999;

async function link(random: () => number = scripted()) {
  const far = await farNode();
  const proxy = await LinkProxy.open(host, random);
  proxy.setTarget(far.address);
  cleanups.unshift(() => proxy.close());
  return { proxy, far: far.state };
}

async function dial(proxy: LinkProxy) {
  const socket = net.connect({ host, port: proxy.port, noDelay: true });
  cleanups.unshift(() => socket.destroy());
  const seen = { answers: '', closed: false };
  socket.on('data', (bytes) => {
    seen.answers += bytes.toString();
  });
  socket.on('error', () => undefined);
  socket.on('close', () => {
    seen.closed = true;
  });
  await once(socket, 'connect');
  return { socket, seen };
}

async function until(holds: () => boolean, what: string): Promise<void> {
  for (let waited = 0; !holds(); waited += 5) {
    if (waited > 10_000) throw new Error(`never: ${what}`);
    await wait(5);
  }
}

describe('a link', () => {
  test('forwards requests and replies', async () => {
    const { proxy, far } = await link();
    const { socket, seen } = await dial(proxy);
    socket.write('ping');
    await until(() => seen.answers === 'pong', 'an answer');
    expect(far.received).toBe('ping');
    expect(proxy.counters).toMatchObject({ connections: 1, forwardedBytes: 4 });
    expect(proxy.counters.bufferedBytes).toBe(0);
  });

  test('does not let a greeting overtake a delayed request', async () => {
    const { proxy, far } = await link();
    proxy.shape({ delayMs: 300 });
    const { socket, seen } = await dial(proxy);
    socket.write('who?');
    // The proxy cannot order a request that it has not read yet.
    const hasRequest = () => proxy.counters.bufferedBytes + proxy.counters.forwardedBytes === 4;
    await until(() => hasRequest() && far.sockets.size === 1, 'the request');
    for (const server of far.sockets) server.write('hello');
    await until(() => seen.answers === 'hello', 'the greeting');
    expect(proxy.counters.forwardedBytes).toBe(4);
  });

  test('refuses connections while the node is down', async () => {
    const { proxy } = await link();
    proxy.setTarget(undefined);
    await expect(dial(proxy)).rejects.toThrow('ECONNREFUSED');
    // No refusal gets through a cut.
    proxy.cut(true);
    const { seen } = await dial(proxy);
    proxy.cut(false);
    await until(() => seen.closed, 'closed');
  });

  test('refuses connections if nothing listens on the target port', async () => {
    const { proxy } = await link();
    proxy.setTarget({ host, port: 1 });
    const { seen } = await dial(proxy);
    await until(() => seen.closed, 'closed');
  });

  test('closes when either end closes', async () => {
    const { proxy, far } = await link();
    const first = await dial(proxy);
    await until(() => far.sockets.size === 1, 'connected');
    for (const socket of far.sockets) socket.destroy();
    await until(() => first.seen.closed, 'closed by the far end');
  });
});

describe('a cut link', () => {
  test('buffers bytes on open connections, and delivers them in order after the heal', async () => {
    const { proxy, far } = await link();
    const { socket, seen } = await dial(proxy);
    socket.write('a');
    await until(() => far.received === 'a', 'a');
    proxy.cut(true);
    for (const letter of 'bcdef') {
      socket.write(letter);
      await wait(10);
    }
    await wait(150);
    expect(far.received).toBe('a');
    expect(seen.closed).toBe(false);
    proxy.cut(false);
    await until(() => far.received === 'abcdef', 'late bytes');
  });

  test('lets new connections hang until the heal', async () => {
    const { proxy, far } = await link();
    proxy.cut(true);
    const { socket, seen } = await dial(proxy);
    socket.write('ping');
    await wait(150);
    expect({ connections: far.connections, answers: seen.answers, closed: seen.closed }).toEqual({
      connections: 0,
      answers: '',
      closed: false,
    });
    proxy.cut(false);
    await until(() => seen.answers === 'pong', 'the late answer');
  });

  test('holds back bytes that were already delayed at the time of the cut', async () => {
    const { proxy, far } = await link();
    const { socket } = await dial(proxy);
    proxy.shape({ delayMs: 60 });
    socket.write('slow');
    await until(() => proxy.counters.bufferedBytes === 4, 'in the queue');
    proxy.cut(true);
    await wait(150);
    expect(far.received).toBe('');
    proxy.cut(false);
    await until(() => far.received === 'slow', 'late bytes');
  });

  test('hides a remote disconnect until the heal', async () => {
    const { proxy, far } = await link();
    const { socket, seen } = await dial(proxy);
    socket.write('x');
    await until(() => far.received === 'x', 'connected');
    proxy.cut(true);
    for (const end of far.sockets) end.destroy();
    await wait(150);
    expect(seen.closed).toBe(false);
    proxy.cut(false);
    await until(() => seen.closed, 'closed after the heal');
  });

  test('still passes replies, since the other direction is a separate link', async () => {
    const { proxy, far } = await link();
    const { socket, seen } = await dial(proxy);
    socket.write('x');
    await until(() => far.received === 'x', 'connected');
    proxy.cut(true);
    for (const end of far.sockets) end.write('late answer');
    await until(() => seen.answers === 'late answer', 'the answer');
  });

  test('delivers what a connection wrote before it was closed', async () => {
    const { proxy, far } = await link();
    const { socket } = await dial(proxy);
    socket.write('first ');
    await until(() => far.received === 'first ', 'connected');
    proxy.cut(true);
    socket.end('last words');
    await wait(100);
    proxy.cut(false);
    await until(() => far.received === 'first last words', 'last words');
  });
});

describe('a degraded link', () => {
  /** Measures a round trip. Only lower bounds are asserted, since upper bounds need an idle host. */
  async function roundTripMs(
    proxy: LinkProxy,
    socket: Socket,
    seen: { answers: string },
    text: string,
  ): Promise<number> {
    const before = seen.answers.length;
    const beganAtMs = performance.now();
    socket.write(text);
    await until(() => seen.answers.length > before, 'an answer');
    expect(proxy.counters.bufferedBytes).toBe(0);
    return performance.now() - beganAtMs;
  }

  test('with delay delivers bytes late', async () => {
    const { proxy } = await link();
    const { socket, seen } = await dial(proxy);
    proxy.shape({ delayMs: 120 });
    expect(await roundTripMs(proxy, socket, seen, 'ping')).toBeGreaterThanOrEqual(119);
  });

  test('with loss delays a chunk by its retransmissions, and blocks the chunks behind it', async () => {
    // The first chunk has no jitter and is lost twice. The second is not lost.
    const { proxy, far } = await link(scripted(0, 0.1, 0.1, 0.9, 0, 0.9));
    const { socket, seen } = await dial(proxy);
    proxy.shape({ loss: 0.5 });
    const beganAtMs = performance.now();
    socket.write('lost, ');
    await until(() => proxy.counters.bufferedBytes > 0, 'waiting');
    socket.write('ping');
    await until(() => seen.answers === 'pong', 'the answer');
    expect(performance.now() - beganAtMs).toBeGreaterThanOrEqual(399);
    expect(far.received).toBe('lost, ping');
  });

  test('with limited bandwidth shares it among all connections', async () => {
    const { proxy, far } = await link();
    const first = await dial(proxy);
    const second = await dial(proxy);
    proxy.shape({ bytesPerSecond: 100_000 });
    const beganAtMs = performance.now();
    first.socket.write('a'.repeat(15_000));
    second.socket.write('b'.repeat(15_000));
    await until(() => far.received.length === 30_000, 'all bytes');
    expect(performance.now() - beganAtMs).toBeGreaterThanOrEqual(299);
  });

  test('with jitter keeps the order', async () => {
    let draw = 0;
    const { proxy, far } = await link(() => (draw = (draw + 0.37) % 1));
    const { socket } = await dial(proxy);
    proxy.shape({ jitterMs: 40 });
    let sent = '';
    for (let index = 0; index < 40; index++) {
      sent += `${index},`;
      socket.write(`${index},`);
      await wait(2);
    }
    await until(() => far.received.length === sent.length, 'all bytes');
    expect(far.received).toBe(sent);
  });

  test('carries more data than its queue holds', async () => {
    const { proxy, far } = await link();
    const { socket } = await dial(proxy);
    proxy.shape({ delayMs: 50 });
    socket.write('z'.repeat(2_000_000));
    await until(() => far.received.length === 2_000_000, 'all bytes');
  });

  test('flushes queued bytes when it is healed', async () => {
    const { proxy, far } = await link();
    const { socket } = await dial(proxy);
    proxy.shape({ delayMs: 3_600_000 });
    socket.write('stuck');
    await until(() => proxy.counters.bufferedBytes === 5, 'waiting');
    proxy.shape({});
    await until(() => far.received === 'stuck', 'the bytes');
  });
});

test('a client that has half-closed its connection still gets a late response', async () => {
  const server = net.createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => undefined);
    socket.resume().on('end', () => socket.end('answer'));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const forward = await LinkProxy.open('127.0.0.1', () => 0.5);
  const reverse = await LinkProxy.open('127.0.0.1', () => 0.5);
  reverse.shape({ delayMs: 60 });
  const gate = await Gate.open('127.0.0.1', () => ({ forward, reverse }));
  gate.setTarget({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  const client = net.connect({ host: '127.0.0.1', port: gate.port, allowHalfOpen: true });
  client.end('question');
  const heard: string[] = [];
  client.on('data', (bytes) => heard.push(String(bytes)));
  await once(client, 'close');
  expect(heard.join('')).toBe('answer');
  await Promise.all([forward.close(), reverse.close()]);
  server.close();
});
