import { constantFrom, integer, nat, type Scheduler } from 'fast-check';
import { expect, test } from 'vitest';
import { models } from '../../../../checkers/index.ts';
import { checkObject, waits } from '../../../../harness/extensions/in-process/api.ts';

/** Adds in two steps, so that additions get lost. */
class LossyCounter {
  #total = 0;
  readonly #pause: () => Promise<void>;

  constructor(pause: () => Promise<void>) {
    this.#pause = pause;
  }

  async add(amount: number): Promise<number> {
    const before = this.#total;
    await this.#pause();
    this.#total = before + amount;
    return this.#total;
  }
}

const failureOf = (checked: Promise<unknown>): Promise<string> =>
  checked.then(
    () => expect.unreachable('nothing was found'),
    (error: Error) => error.message,
  );

test('a seed reproduces the same failure message', async () => {
  const check = (seed?: number) =>
    failureOf(
      checkObject({
        create: (scheduler) => new LossyCounter(scheduler.scheduleFunction(async function pause() {})),
        operations: { add: [integer({ min: 1, max: 100 })] },
        ...(seed !== undefined && { seed }),
      }),
    );
  const first = await check();
  const seed = Number(/seed: (-?\d+)/.exec(first)![1]);
  expect(await check(seed)).toBe(first);
  expect(first.match(/^ {2}client/gm)).toHaveLength(2);
});

test('a race outside the scheduler is found in real time, with a note in the message', async () => {
  const message = await failureOf(
    checkObject({
      create: () => new LossyCounter(() => new Promise((resolve) => setTimeout(resolve, Math.random() * 3))),
      operations: { add: [integer({ min: 1, max: 100 })] },
    }),
  );
  expect(message).toContain('LossyCounter is not linearizable: add(');
  expect(message.match(/^ {2}client/gm)).toHaveLength(2);
});

test('thrown errors count as results', async () => {
  const create = () => ({
    async parse(text: string) {
      return JSON.parse(text) as unknown;
    },
  });
  const operations = { parse: [constantFrom('1', '{')] } as const;
  await expect(checkObject({ create, operations, runs: 50 })).resolves.toMatchObject({ runs: 50 });
  const forgiving = () => ({ parse: (text: string) => (text === '1' ? 1 : null) });
  expect(await failureOf(checkObject({ create, operations, model: forgiving }))).toMatch(
    /parse\('\{'\) threw SyntaxError: .*, but sequential execution gives null/,
  );
});

/** If `forgetful`, releasing it does not wake any waiter. */
class Gate {
  #held = false;
  readonly #queue: (() => void)[] = [];
  readonly #forgetful: boolean;

  constructor(forgetful: boolean) {
    this.#forgetful = forgetful;
  }

  async acquire(): Promise<string> {
    while (this.#held) await new Promise<void>((resolve) => this.#queue.push(resolve));
    this.#held = true;
    return 'granted';
  }

  async release(): Promise<void> {
    this.#held = false;
    if (!this.#forgetful) this.#queue.shift()?.();
  }
}

class GateModel {
  held = false;

  acquire() {
    if (this.held) return waits;
    this.held = true;
    return 'granted';
  }

  release() {
    this.held = false;
  }
}

test('blocked calls may stay open without hanging the test', async () => {
  const gate = { operations: { acquire: [], release: [] }, runs: 100, timeoutMs: 50 } as const;
  await expect(checkObject({ ...gate, create: () => new Gate(false), model: GateModel })).resolves.toMatchObject({
    runs: 100,
  });
  await expect(checkObject({ ...gate, create: () => new Gate(false) })).resolves.toMatchObject({ runs: 100 });
  const message = await failureOf(checkObject({ ...gate, create: () => new Gate(true), model: GateModel }));
  expect(message).toContain('acquire() never returned, but sequential execution gives');
  expect(message).toContain('longer than 50 ms');
});

test('a scheduled function keeps its length, from which memoizers derive the key', async () => {
  const lengths: number[] = [];
  const create = (scheduler: Scheduler) => {
    const load = scheduler.scheduleFunction(async (key: string) => key);
    lengths.push(load.length);
    return { load };
  };
  await checkObject({ create, operations: { load: [constantFrom('a', 'b')] }, runs: 5, seed: 1 });
  expect(new Set(lengths)).toEqual(new Set([1]));
});

test('built-in models are accepted', async () => {
  const create = (kept: boolean) => () => {
    const items: number[] = [];
    return {
      enqueue: async (item: number) => void items.push(item),
      async dequeue() {
        const item = items[0] ?? null;
        if (kept) await undefined;
        items.shift();
        return item;
      },
    };
  };
  const queue = { operations: { enqueue: [nat(9)], dequeue: [] }, model: models.get('fifo-queue')! } as const;
  await expect(checkObject({ ...queue, create: create(false), runs: 100 })).resolves.toMatchObject({ runs: 100 });
  expect(await failureOf(checkObject({ ...queue, create: create(true) }))).toContain('is not linearizable');
});

test('a vacuous check is rejected', async () => {
  const create = () => ({ write: async (_value: number) => {}, read: () => 1 });
  expect(await failureOf(checkObject({ create, operations: { write: [nat(2)] }, runs: 20 }))).toMatch(
    /none of \d+ calls returned/,
  );
});
