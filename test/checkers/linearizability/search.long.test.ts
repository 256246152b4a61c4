import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import type { LinearizabilityOptions } from '../../../checkers/linearizability/options.ts';
import type { AnyModel } from '../../../checkers/models/model.ts';
import { models } from '../../../checkers/models/models.ts';
import { explainable } from './brute-force.ts';
import { generated } from './generated.ts';
import { objects } from './objects.ts';
import { Random } from './random.ts';
import { type Call, inOrder, record } from './recording.ts';

const check = (model: string, calls: readonly Call[], options?: LinearizabilityOptions) =>
  checkLinearizability(models.get(model)!, record(calls), { vacuous: 'pass', ...options });

const never = Number.POSITIVE_INFINITY;
const write = (value: number, invokedAt: number, returnedAt: number): Call => ({
  f: 'write',
  input: value,
  outcome: returnedAt === never ? 'unknown' : 'ok',
  invokedAt,
  returnedAt,
});
const read = (value: number | null, invokedAt: number, returnedAt: number): Call => ({
  f: 'read',
  output: value,
  outcome: 'ok',
  invokedAt,
  returnedAt,
});

/**
 * `count` concurrent increments followed by a read, on a separate key. The counter can reach every subset sum, so
 * reading a sum that no subset has makes the search visit all subsets with a smaller sum.
 */
const subsetSums = (count: number, sum: number, key: string): Call[] => [
  ...Array.from(
    { length: count },
    (_, i): Call => ({
      f: 'add',
      key,
      input: 2 ** (i + 1),
      outcome: 'ok',
      invokedAt: 1 + i / 1000,
      returnedAt: 9 + i / 1000,
    }),
  ),
  { f: 'read', key, output: sum, outcome: 'ok', invokedAt: 2, returnedAt: 8 },
];

describe('windows wider than one word', () => {
  test('a read that 70 concurrent writes explain, and one that none does', () => {
    const writes = Array.from({ length: 70 }, (_, i) => write(i, i / 100, 100 + i));
    expect(check('register', [...writes, read(69, 200, 201)]).verdict.kind).toBe('pass');
    expect(check('register', [...writes, read(70, 200, 201)], { stepLimit: 1e5 }).verdict.kind).not.toBe('pass');
    // Write 0 returns first and write 3 soon after; the others may have gone before, or may yet come.
    expect(check('register', [...writes, read(0, 100.5, 101.5), read(3, 103.5, 103.6)]).verdict.kind).toBe('pass');
  });

  test('100 writes of unknown outcome may take effect in any order, each at most once', () => {
    const writes = Array.from({ length: 100 }, (_, i) => write(i, i / 1000, never));
    const reads = Array.from({ length: 100 }, (_, i) => read((i * 37) % 100, 10 + 2 * i, 11 + 2 * i));
    expect(check('register', [...writes, ...reads]).verdict.kind).toBe('pass');
    expect(check('register', [...writes, ...reads, read(5, 500, 501)], { stepLimit: 1e6 }).verdict.kind).toBe(
      'violation',
    );
  });

  test('wide windows agree with narrow ones: 40 idle calls stay open around a short history', () => {
    for (const object of objects.filter(({ model }) => ['register', 'cas-register', 'counter'].includes(model))) {
      for (let seed = 1; seed <= 300; seed++) {
        const calls = generated(object, seed, 6);
        // Reads of the initial state occupy slots 0 to 39 until the end.
        const first = object.fresh;
        const idle = Array.from(
          { length: 40 },
          (_, i): Call => ({
            f: 'read',
            output: first,
            outcome: 'ok',
            invokedAt: -50 + i,
            returnedAt: 1000 + i,
          }),
        );
        const keyless = calls.map(({ key: _, ...call }) => call);
        const legal = explainable(object, keyless, { failedCas: 'ignore' });
        expect(check(object.model, [...idle, ...keyless]).verdict.kind, `seed ${seed}`).toBe(
          legal ? 'pass' : 'violation',
        );
      }
    }
  });
});

describe('limits', () => {
  const hard = subsetSums(40, 2 ** 40 + 1, 'hard');

  test('steps: a hard key ends undecided, having used about as many steps as allowed, and reports its progress', () => {
    const { verdict, stats, perKey } = check('counter', hard, { stepLimit: 20_000 });
    expect(verdict.kind).toBe('undecided');
    expect(stats.configurations).toBeGreaterThan(100);
    expect(stats.configurations).toBeLessThanOrEqual(21_000);
    expect(perKey[0]).toMatchObject({ kind: 'undecided', why: 'out of steps', operations: 41, explained: 0 });
  });

  test('time: uses the supplied clock', () => {
    let now = 0;
    const { verdict, stats } = check('counter', hard, { now: () => now++, timeLimitMs: 10 });
    expect(verdict).toMatchObject({ kind: 'undecided', why: expect.stringContaining('out of time') });
    expect(stats.ms).toBeGreaterThanOrEqual(10);
  });

  test('memory: tables and states are counted', () => {
    const { verdict, stats } = check('counter', hard, { memoryLimitBytes: 1_000_000, stepLimit: 10_000_000 });
    expect(verdict).toMatchObject({ kind: 'undecided', why: expect.stringContaining('out of memory') });
    expect(stats.configurations).toBeLessThan(20_000);
  });

  test('cancelled from outside', () => {
    let asked = 0;
    const { verdict } = check('counter', hard, { cancelled: () => ++asked > 5 });
    expect(verdict).toMatchObject({ kind: 'undecided', why: expect.stringContaining('cancelled') });
    expect(asked).toBe(6);
  });

  test('a hard key hides neither the violation nor the results of other keys', () => {
    const calls = [
      ...subsetSums(30, 2 ** 30 + 1, 'hard'),
      ...subsetSums(3, 6, 'fine'),
      ...subsetSums(33, 2, 'easy, large'),
      ...subsetSums(4, 1, 'wrong'),
    ];
    const { verdict, perKey } = check('counter', calls, { stepLimit: 1_000_000 });
    expect(verdict.kind).toBe('violation');
    expect(Object.fromEntries(perKey.map(({ key, kind }) => [key, kind]))).toEqual({
      hard: 'undecided',
      fine: 'pass',
      'easy, large': 'pass',
      wrong: 'violation',
    });
  });

  test('memory that one hard key takes is released for the others', () => {
    const calls = [...hard, ...subsetSums(8, 1, 'wrong')];
    const { perKey } = check('counter', calls, { memoryLimitBytes: 1_000_000, stepLimit: 10_000_000 });
    expect(perKey.map(({ kind }) => kind).sort()).toEqual(['undecided', 'violation']);
  });
});

describe('work', () => {
  test('a sequential history needs one configuration for each write', () => {
    const calls = Array.from({ length: 1000 }, (_, i) =>
      i % 2 ? read(i - 1, 2 * i, 2 * i + 1) : write(i, 2 * i, 2 * i + 1),
    );
    const { verdict, stats } = check('register', calls, { searchOnly: true });
    expect(verdict.kind).toBe('pass');
    expect(stats.configurations).toBe(500);
  });

  test('twins (R5): 20 equal increments at once are tried once each, not in every subset', () => {
    const calls = Array.from(
      { length: 20 },
      (_, i): Call => ({ f: 'add', input: 1, outcome: 'ok', invokedAt: i / 100, returnedAt: 9 + i }),
    );
    const { verdict, stats } = check('counter', [
      ...calls,
      { f: 'read', output: 21, outcome: 'ok', invokedAt: 50, returnedAt: 51 },
    ]);
    expect(verdict.kind).toBe('violation');
    expect(stats.configurations).toBeLessThan(300);
  });

  test('dominance and absorption (R6): 300 unread indeterminate writes cause no blow-up', () => {
    const unknown = Array.from({ length: 300 }, (_, i) => write(1000 + i, i / 1000, never));
    const calls = [...unknown, write(1, 10, 20), write(2, 11, 21), write(3, 12, 22), read(4, 30, 31)];
    const { verdict, stats } = check('register', calls, { stepLimit: 10_000_000 });
    expect(verdict.kind).toBe('violation');
    expect(stats.configurations).toBeLessThan(20_000);
  });
});

describe('the explanation of a violation', () => {
  const calls = [write(1, 0, 1), write(2, 2, 3), write(3, 2.5, 9), read(1, 4, 5)];
  const { verdict, perKey } = check('register', calls);

  test('names the first operation that cannot be linearized, and why', () => {
    expect(verdict).toEqual({
      kind: 'violation',
      why:
        'not linearizable: no order explains read -> 1 by process 3 (index 5): ' +
        'stale read; 1 had been replaced by the time write 2 (index 2) returned',
      operations: [0, 2, 5],
    });
  });

  test('lists the possible states, and the result of each pending operation in them', () => {
    const [key] = perKey;
    if (key?.kind !== 'violation') throw new Error('expected a violation');
    const { operation, pending, prefix, states, attempts } = key.explanation;
    expect({ operation, pending, states }).toEqual({ operation: 3, pending: [2, 3], states: ['2', '3'] });
    expect(prefix?.slice(0, 1)).toEqual([0]);
    expect(attempts).toContainEqual({ operation: 3, state: '2', refusal: 'it read 1 while the value was 2' });
    expect(attempts).toContainEqual({ operation: 2, state: '2', refusal: undefined });
  });
});

describe('metamorphic laws: none turns valid into invalid', () => {
  // The models with leases are left out: here a time is a place in the history, which these laws change.
  const untimed = objects.filter(({ model }) => !models.get(model)!.timed);
  const legal = untimed.flatMap((object) =>
    Array.from({ length: 150 }, (_, i) => ({ object, seed: i + 1, calls: generated(object, i + 1, 14) })).filter(
      ({ calls }) => check(object.model, calls).verdict.kind === 'pass',
    ),
  );
  const stillPasses = (
    name: string,
    law: (calls: Call[], random: Random, object: (typeof objects)[number]) => Call[],
  ) =>
    test(name, () => {
      expect(legal.length).toBeGreaterThan(500);
      for (const { object, seed, calls } of legal) {
        const { verdict } = check(object.model, law(calls, new Random(seed), object));
        expect(verdict, `${object.model}, seed ${seed}: ${JSON.stringify(inOrder(calls))}`).toEqual({ kind: 'pass' });
      }
    });

  stillPasses('an interval is widened', (calls, random) =>
    calls.map((call) => ({
      ...call,
      invokedAt: call.invokedAt - 3 * random.fraction(),
      returnedAt: call.returnedAt + 3 * random.fraction(),
    })),
  );

  stillPasses('an outcome becomes unknown', (calls, random) =>
    calls.map((call) => {
      if (call.outcome !== 'ok' || random.chance(0.7)) return call;
      const { output: _, result: __, ...rest } = call;
      return { ...rest, outcome: 'unknown', returnedAt: never };
    }),
  );

  stillPasses('a read of unknown outcome is dropped', (calls) =>
    calls.filter(({ f, outcome }) => f !== 'read' || outcome !== 'unknown'),
  );

  stillPasses('a completed read is dropped', (calls, random) =>
    calls.filter(({ f }) => f !== 'read' || random.chance(0.5)),
  );

  stillPasses('keys are renamed', (calls) =>
    calls.map((call) => (call.key === undefined ? call : { ...call, key: { renamed: call.key } })),
  );

  stillPasses('the same calls on other keys are added', (calls, _, { keyed }) =>
    keyed ? [...calls, ...calls.map((call) => ({ ...call, key: ['elsewhere', call.key ?? null] }))] : calls,
  );

  test('values are renamed', () => {
    const renamed = (value: unknown): unknown =>
      typeof value === 'number' ? value + 100 : Array.isArray(value) ? value.map(renamed) : value;
    for (const { object, calls } of legal.filter(({ object: { model } }) =>
      /^(cas-)?register$|queue$|^set$/.test(model),
    )) {
      const named = calls.map((call) => ({
        ...call,
        ...('input' in call ? { input: renamed(call.input) as Call['input'] } : {}),
        ...('output' in call ? { output: renamed(call.output) as Call['output'] } : {}),
      })) as Call[];
      expect(check(object.model, named).verdict, JSON.stringify(inOrder(calls))).toEqual({ kind: 'pass' });
    }
  });
});

describe('a wrong search is caught by comparison with the definition', () => {
  const casRegister = models.get('cas-register')!;
  type Input = { readonly kind: string; readonly from?: unknown };

  /** Wrong declarations that a reader might think harmless. */
  const mutants: Record<string, Partial<AnyModel>> = {
    'writes are linearized eagerly, like observers': {
      observes: (input, seen) => (input as Input).kind === 'write' || casRegister.observes(input, seen),
    },
    'every compare-and-set is linearized eagerly': {
      observes: (input, seen) => (input as Input).kind === 'cas' || casRegister.observes(input, seen),
    },
    'states are distinguished by their type only': { key: (state) => typeof state },
    'a failed compare-and-set may find anything': {
      step: (state, input, seen) => casRegister.step(state, input, seen === false ? undefined : seen),
      effect: () => undefined,
    },
    'all keys are one': { partition: 'whole' },
  };

  /** The search may also notice by itself that it contradicts the model. */
  function kindOrError(mutant: AnyModel, calls: readonly Call[]): string {
    try {
      return checkLinearizability(mutant, record(calls), { failedCas: 'assert' }).verdict.kind;
    } catch (error) {
      return String(error);
    }
  }

  for (const [name, mutation] of Object.entries(mutants)) {
    test(name, () => {
      const mutant = { ...casRegister, ...mutation };
      const object = objects.find(({ model }) => model === 'cas-register')!;
      const isWrong = Array.from({ length: 3000 }, (_, i) => i + 1).some((seed) => {
        const calls = generated(object, seed, 7);
        const legal = explainable(object, calls, { failedCas: 'assert' });
        return kindOrError(mutant, calls) !== (legal ? 'pass' : 'violation');
      });
      expect(isWrong).toBe(true);
    });
  }
});

describe('a history that cannot be checked is refused', () => {
  test('an unrecognized operation is reported with its name and index', () => {
    const { verdict, refusal } = check('register', [
      write(1, 0, 1),
      { f: 'pop', outcome: 'ok', invokedAt: 2, returnedAt: 3 },
    ]);
    expect(verdict.kind).toBe('undecided');
    expect(refusal).toMatch(/model register .*read and write.*index 2 is "pop" by process 1$/);
  });

  test('an unrecognized operation is refused even if it failed', () => {
    const { refusal } = check('register', [{ f: 'pop', outcome: 'failed', invokedAt: 2, returnedAt: 3 }]);
    expect(refusal).toContain('"pop"');
  });

  test('an initial value that is not a state of the model', () => {
    expect(check('counter', [], { initial: 'many' }).refusal).toMatch(/initial value of a counter.* a number/);
  });
});

describe('indeterminate operations that must not be used too early', () => {
  const cas = (from: number, to: number, invokedAt: number): Call => ({
    f: 'cas',
    input: [from, to],
    outcome: 'unknown',
    invokedAt,
    returnedAt: never,
  });

  test('two of them explain the same read, but only one is of use later: in whichever order they came', () => {
    for (const [first, second] of [
      [1, 2],
      [2, 1],
    ] as const) {
      // The value 1 may come from the cas or from the write; after 2 was written, only from the write.
      const spare = [write(1, first, never), cas(0, 1, second)];
      const calls = [write(0, -1, 0), ...spare, read(1, 10, 11), write(2, 12, 13), read(1, 14, 15)];
      expect(check('cas-register', calls).verdict.kind).toBe('pass');
      expect(check('cas-register', [...calls, write(3, 16, 17), read(1, 18, 19)]).verdict.kind).toBe('violation');
    }
  });

  test('an indeterminate dequeue may have taken any element, but only one', () => {
    const queue = (f: string, at: number, value: number | null): Call => ({
      f,
      outcome: 'ok',
      invokedAt: at,
      returnedAt: at + 1,
      ...(f === 'enqueue' ? { input: value } : { output: value }),
    });
    const unseen: Call = { f: 'dequeue', outcome: 'unknown', invokedAt: 1, returnedAt: never };
    const full = [queue('enqueue', 2, 1), queue('enqueue', 4, 2), queue('enqueue', 6, 3), unseen];
    for (const taken of [1, 2, 3]) {
      const others = [1, 2, 3].filter((element) => element !== taken);
      const rest = others.map((element, i) => queue('dequeue', 10 + 2 * i, element));
      expect(check('unordered-queue', [...full, ...rest, queue('dequeue', 20, null)]).verdict.kind).toBe('pass');
      expect(check('unordered-queue', [...full, rest[0]!, queue('dequeue', 20, null)]).verdict.kind).toBe('violation');
    }
  });
});

describe('leases in a history without times', () => {
  const acquire = (owner: string): Call => ({
    f: 'acquire',
    input: { owner, ttlMs: 1000 },
    result: true,
    outcome: 'ok',
    invokedAt: owner === 'a' ? 0 : 2,
    returnedAt: owner === 'a' ? 1 : 3,
  });

  test('cannot be checked; with times they can', () => {
    const calls = [acquire('a'), acquire('b')];
    const kind = (timed: boolean) =>
      checkLinearizability(models.get('owner-mutex')!, record(calls, timed)).verdict.kind;
    expect(kind(false)).toBe('undecided');
    expect(kind(true)).toBe('violation');
  });

  test('but a lock without a time to live never expires', () => {
    const calls = [{ ...acquire('a'), input: { owner: 'a' } }, acquire('b')];
    const { verdict } = checkLinearizability(models.get('owner-mutex')!, record(calls, false));
    expect(verdict.kind).toBe('violation');
  });
});

test('an empty history passes', () => {
  expect(check('kv', []).verdict).toEqual({ kind: 'pass' });
});
