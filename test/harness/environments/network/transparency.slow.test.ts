/** Outside a fault, a program must not notice a proxy. The oracle is a direct connection. */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import fc from 'fast-check';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Address } from '../../../../harness/client/http-transport.ts';
import { ClientProxies } from '../../../../harness/environments/network/client-proxies.ts';
import { Gate, openRelay } from '../../../../harness/environments/network/gate.ts';
import { LinkProxy } from '../../../../harness/environments/network/link-proxy.ts';

const host = '127.0.0.1';
type Step = [side: number, call: string, size: number];

async function startPlayer() {
  const child = execa('python3', [join(import.meta.dirname, 'socket-scripts.py')], {
    stderr: 'inherit',
    reject: false,
  });
  onTestFinished(() => void child.kill());
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const next = async () => JSON.parse(String((await lines.next()).value));
  const address: Address = { host, port: await next() };
  function play(port: number, script: Step[]) {
    child.stdin.write(`${JSON.stringify([port, script])}\n`);
    return next();
  }
  return { address, play };
}

const side = fc.constantFrom(0, 1);
const size = fc.oneof(fc.integer({ min: 1, max: 100 }), fc.integer({ min: 1, max: 20_000 }));
const toTheEnd = 2 ** 30;

/** Each way for `a` to end a connection after its last bytes. */
const endings: Record<string, (a: number, b: number, bytes: number) => Step[]> = {
  close: (a) => [[a, 'close', 0]],
  abort: (a) => [[a, 'abort', 0]],
  'close with unread data': (a, b, bytes) => [
    [b, 'send', bytes],
    [a, 'peek', 0],
    [a, 'close', 0],
  ],
  'half-close, answered and closed': (a, b, bytes) => [
    [a, 'shutdown', 0],
    [b, 'receive', toTheEnd],
    [b, 'send', bytes],
    [b, 'close', 0],
    [a, 'receive', toTheEnd],
  ],
  'half-close, answered and aborted': (a, b, bytes) => [
    [a, 'shutdown', 0],
    [b, 'receive', toTheEnd],
    [b, 'send', bytes],
    [b, 'abort', 0],
    [a, 'receive', toTheEnd],
  ],
};

const scripts = fc
  .tuple(
    fc.array(fc.tuple(side, size), { maxLength: 4 }),
    side,
    fc.option(size),
    fc.constantFrom(...Object.keys(endings)),
    size,
  )
  .map(([messages, a, last, ending, bytes]) => {
    // Any client without blocking calls loses the data before a reset that also precedes the end of its connect.
    const steps = [[0, 1] as const, ...messages].flatMap(([from, length]): Step[] => [
      [from, 'send', length],
      [1 - from, 'receive', length],
    ]);
    if (last !== null) steps.push([a, 'send', last]);
    steps.push(...endings[ending]!(a, 1 - a, bytes));
    if (!ending.startsWith('half-close')) steps.push([1 - a, 'receive', toTheEnd]);
    return steps;
  });

async function link() {
  const proxy = await LinkProxy.open(host, () => 0);
  onTestFinished(() => proxy.close());
  return proxy;
}

const links = async () => ({ forward: await link(), reverse: await link() });

async function gateTo(target: Address) {
  const through = await links();
  const gate = await Gate.open(host, () => through);
  gate.setTarget(target);
  return gate;
}

interface Proxy {
  port: number;
  setTarget?(target: Address | undefined): void;
}

const proxies: Record<string, (target: Address) => Promise<Proxy>> = {
  async link(target) {
    const proxy = await link();
    proxy.setTarget(target);
    return proxy;
  },
  gate: gateTo,
  async 'relay of a gate'(target) {
    const gate = await gateTo(target);
    return { port: await gate.openRelay(await links()), setTarget: (to) => gate.setTarget(to) };
  },
  relay: async (target) => ({ port: await openRelay(await links(), target) }),
  async 'proxy of the clients'(target) {
    const clients = new ClientProxies(() => target);
    await clients.open(['n1'], 1);
    onTestFinished(() => clients.close());
    return clients.addressOf('n1')!;
  },
};

describe.runIf(process.platform === 'linux')('socket calls see the same as on a direct connection', () => {
  test.each(Object.keys(proxies))('%s', async (name) => {
    const { address, play } = await startPlayer();
    const proxy = await proxies[name]!(address);
    await new Promise(setImmediate); // it listens from the next tick on
    const fill: Step[] = [
      [0, 'fill', 0],
      [1, 'fill', 0],
    ];
    await fc.assert(
      fc.asyncProperty(scripts, async (script) => {
        expect(await play(proxy.port, script)).toEqual(await play(address.port, script));
      }),
      { seed: 1, numRuns: 300, examples: [[fill]] },
    );
    if (proxy.setTarget === undefined) return;
    proxy.setTarget(undefined);
    expect(await play(proxy.port, [])).toEqual(['refused']);
    proxy.setTarget(address);
    await new Promise(setImmediate); // it listens from the next tick on
    expect(await play(proxy.port, [])).toEqual([]);
  });
});
