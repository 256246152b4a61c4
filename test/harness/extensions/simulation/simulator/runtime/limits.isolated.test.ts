import { expect, test, vi } from 'vitest';
import { StalledSimulation } from '../../../../../../harness/extensions/simulation/simulator/core/stalled.ts';
import { realNowMs } from '../../../../../../harness/extensions/simulation/simulator/runtime/callback-timer.ts';
import {
  currentProcess,
  outsideSimulation,
} from '../../../../../../harness/extensions/simulation/simulator/runtime/current.ts';
import { type Scene, simulated, simulatedOnce } from './in-process.ts';
import { inNode } from './run-program.ts';
import { unclassifiedApis } from './unclassified-apis.ts';

// As a later version of Node might.
Object.assign(globalThis, { Sundial: { Now: { read: Date.now } } });
Object.assign(process.getBuiltinModule('node:util'), { readSundial: Date.now });

const running =
  (work: () => unknown) =>
  async ({ runtime, within, sleep }: Scene) => {
    const node = runtime.spawn('n1', 1, () => undefined);
    await within(node, () => void setTimeout(work, 1));
    await sleep(1000);
    return node.exitStatus ?? 'alive';
  };

test('an endless loop names the limit, which a variable sets', async () => {
  vi.stubEnv('FAULTLINE_CALLBACK_TIMEOUT', '150ms');
  await expect(
    simulated(async () => {
      for (;;);
    }),
  ).rejects.toThrow('within 0.15 s of CPU time (FAULTLINE_CALLBACK_TIMEOUT');
  vi.unstubAllEnvs();
});

/** Endless within a simulation. Outside it, the chain ends and sets `escaped`, so that the test fails and does not hang. */
function endlessChain(queue: (next: () => void) => void) {
  const chain = {
    escaped: false,
    next() {
      if (currentProcess() === undefined) chain.escaped = true;
      else queue(chain.next);
    },
  };
  return chain;
}

test.each<[string, (next: () => void) => void]>([
  ['ticks', (next) => process.nextTick(next)],
  ['promises', (next) => void Promise.resolve().then(next)],
])('the %s that an interrupted client has queued stay in the simulation', async (_, queue) => {
  const chain = endlessChain(queue);
  const client = async ({ sleep }: Scene) => {
    setTimeout(() => {
      for (chain.next(); ; );
    });
    await sleep(10);
  };
  await expect(simulatedOnce(client, { callbackTimeoutMs: 50 })).rejects.toThrow(/endless loop|interrupted/);
  expect(chain.escaped).toBe(false);
});

test('a suspended callback voids the run, and its ticks stay in the simulation', async () => {
  const chain = endlessChain((next) => process.nextTick(next));
  const suspend = () => {
    chain.next();
    outsideSimulation(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));
  };
  await expect(simulatedOnce(running(suspend), { callbackTimeoutMs: 100 })).rejects.toThrow(StalledSimulation);
  expect(chain.escaped).toBe(false);
});

test('many slow callbacks in one iteration are no endless loop', async () => {
  const hash = () => {
    for (const endMs = realNowMs() + 20; realNowMs() < endMs; );
  };
  const burst = () => Array.from({ length: 40 }, () => setImmediate(hash));
  expect(await simulated(running(burst), { callbackTimeoutMs: 100 })).toBe('alive');
});

test('a leak is refused at the memory limit, and garbage is not', async () => {
  const kept: Buffer[] = [];
  const allocate = () => Buffer.allocUnsafe(2 ** 26);
  expect(await simulated(running(() => setInterval(allocate, 40)))).toBe('alive');
  await expect(simulated(running(() => setInterval(() => kept.push(allocate()), 10)))).rejects.toThrow(
    'limit of 1024 MiB of memory, and n1 allocated the most',
  );
});

test('every global and every member of a built-in module is simulated, pure or refused', async () => {
  const { members, problems } = await unclassifiedApis();
  expect(members).toBeGreaterThan(1000);
  expect(problems).toEqual([]);
});

test.each<[string, (process: NodeJS.Process) => unknown]>([
  ['uses Sundial.Now.read, which', () => Reflect.get(globalThis, 'Sundial').Now.read()],
  ['uses util.readSundial, which', (process) => Reflect.get(process.getBuiltinModule('util'), 'readSundial')()],
  [
    'reads the clock in an index',
    (process) =>
      new (process.getBuiltinModule('node:sqlite').DatabaseSync)(':memory:').exec(
        "create table t (a check (a < date('now')))",
      ),
  ],
  [
    'starts a child process in /nope',
    (process) => process.getBuiltinModule('child_process').fork('a.js', { cwd: '/nope' }),
  ],
  ['freezes a built-in object', () => Object.freeze(Object.prototype)],
  ['has the unknown time zone TZ=Mars', ({ env }) => Object.assign(env, { TZ: 'Mars' }) && new Date().getHours()],
])('a node that %s is refused', async (message, use) => {
  await expect(inNode(use)).rejects.toThrow(`cannot simulate: n1 ${message}`);
});

test('randomness in a vm context is seeded', async () => {
  const draw = () => inNode((process) => process.getBuiltinModule('vm').runInNewContext('Math.random()'));
  expect(await draw()).toBe(await draw());
});
