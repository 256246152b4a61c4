import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { epochMs } from '../../../../../../harness/extensions/simulation/simulator/core/simulation.ts';
import { endlessLoop } from '../../../../../../harness/extensions/simulation/simulator/core/stalled.ts';
import { simulated } from './in-process.ts';

const quiet = () => undefined;
const keptSetTimeout = setTimeout;

describe('timers', () => {
  test('a day passes on virtual time, also for a reference that was taken before', async () => {
    const seen = await simulated(({ runtime, within }) =>
      within(runtime.spawn('n1', 1, quiet), async () => {
        await delay(43_200_000);
        await new Promise((resolve) => keptSetTimeout(resolve, 43_200_000));
        return [Date.now() - epochMs, new Date().getUTCDate(), Math.floor(performance.now())];
      }),
    );
    expect(seen).toEqual([86_400_000, 2, 86_400_000]);
  });

  test('outside a simulation, time and timers are real', async () => {
    await simulated(({ sleep }) => sleep(1));
    expect(Date.now()).toBeGreaterThan(epochMs + 86_400_000);
    expect(await delay(1, 'fired')).toBe('fired');
  });

  test('a paused process runs its timers late, and a killed one never', async () => {
    const fired: [string, number][] = [];
    await simulated(async ({ runtime, within, sleep }) => {
      const paused = runtime.spawn('n1', 1, quiet);
      const killed = runtime.spawn('n2', 1, quiet);
      for (const one of [paused, killed])
        await within(one, () => void setTimeout(() => fired.push([one.name, Date.now() - epochMs]), 10));
      paused.loop.pause();
      killed.exit('SIGKILL');
      await sleep(500);
      paused.loop.resume();
      await sleep(500);
    });
    expect(fired).toEqual([['n1', 500]]);
  });

  test('timers follow a fast clock, and ignore a jump of the wall clock', async () => {
    const elapsedMs = await simulated(async ({ runtime, within, simulation }) => {
      const node = runtime.spawn('n1', 1, quiet);
      node.clock.setRate(2);
      node.clock.jump(60_000);
      await within(node, () => delay(1000));
      return simulation.nowMs();
    });
    expect(elapsedMs).toBe(500);
  });

  test('polling a clock or setImmediate lets time pass', async () => {
    const elapsedMs = await simulated(async ({ runtime, within, simulation }) => {
      await within(runtime.spawn('n1', 1, quiet), async () => {
        const start = Date.now();
        while (Date.now() < start + 100);
        while (Date.now() < start + 1100) await new Promise(setImmediate);
      });
      return simulation.nowMs();
    });
    expect(Math.floor(elapsedMs)).toBe(1100);
  });

  test('the asynchronous context reaches timers and requests', async () => {
    const storage = new AsyncLocalStorage();
    const seen = await simulated(({ runtime, within }) => {
      const node = runtime.spawn('n1', 1, quiet);
      const via = (start: (done: () => void) => unknown) =>
        new Promise((resolve) => start(() => resolve(storage.getStore())));
      const starts = [setTimeout, setImmediate, process.nextTick, (done: () => void) => node.request(done)];
      return within(node, () => Promise.all(starts.map((start, at) => storage.run(at, via, start))));
    });
    expect(seen).toEqual([0, 1, 2, 3]);
  });
});

test('the seed varies the order in which requests complete', async () => {
  const orderOf = (seed: number) =>
    simulated(
      async ({ runtime, within, sleep }) => {
        const node = runtime.spawn('n1', 1, quiet);
        const order: string[] = [];
        await within(node, () => {
          for (const name of 'abc') node.request(() => order.push(name));
        });
        await sleep(100);
        return order.join('');
      },
      { seed },
    );
  const orders = await Promise.all(Array.from({ length: 40 }, (_, seed) => orderOf(seed)));
  expect(new Set(orders).size).toBe(6);
  expect(await orderOf(7)).toBe(orders[7]);
});

test('processes share no globals, however they set them', async () => {
  const read = () => new Function('return [typeof assigned, typeof defined, typeof undeclared, typeof URL]')();
  const seen = await simulated(async ({ runtime, within }) => {
    const first = runtime.spawn('n1', 1, quiet);
    const second = runtime.spawn('n2', 1, quiet);
    await within(first, () => {
      Object.assign(globalThis, { assigned: 1, URL: 'replaced' });
      Object.defineProperty(global, 'defined', { value: 2 });
      new Function('undeclared = 3')();
    });
    return [await within(first, read), await within(second, read)];
  });
  const untouched = ['undefined', 'undefined', 'undefined', 'function'];
  expect([...seen, read()]).toEqual([['number', 'number', 'number', 'string'], untouched, untouched]);
});

test('uncaught errors stay in their process', async () => {
  const fail = (message: string) => () => {
    throw new Error(message);
  };
  const errors: string[] = [];
  await simulated(async ({ runtime, within, sleep }) => {
    const node = runtime.spawn('n1', 1, quiet);
    node.hooks = { ...node.hooks, uncaught: (error) => errors.push((error as Error).message) };
    await within(node, () => {
      setTimeout(fail('timer'));
      process.nextTick(fail('tick'));
      queueMicrotask(fail('microtask'));
      void Promise.reject(new Error('rejection'));
    });
    await sleep(10);
  });
  expect(errors).toEqual(['tick', 'microtask', 'rejection', 'timer']);
});

const spin = () => {
  for (;;);
};
const loops = {
  'a callback': spin,
  'a tick': () => process.nextTick(spin),
  'a chain of ticks': function again() {
    process.nextTick(again);
  },
  'a chain of promises': async () => {
    for (;;) await undefined;
  },
};
test.each(Object.entries(loops))('an endless loop in %s ends only its process', async (_, loop) => {
  const seen = await simulated(
    async ({ runtime, within, sleep }) => {
      const stuck = runtime.spawn('n1', 1, quiet);
      const other = runtime.spawn('n2', 1, quiet);
      await within(stuck, () => void setTimeout(loop, 5));
      await sleep(10);
      return [stuck.exitStatus, await within(other, () => delay(5, 'alive'))];
    },
    { callbackTimeoutMs: 200 },
  );
  expect(seen).toEqual([endlessLoop, 'alive']);
});
