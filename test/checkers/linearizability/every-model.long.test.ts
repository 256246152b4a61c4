/** Rules that hold for every model of the catalogue, for linearizability and for sequential consistency. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { check } from '../../../checkers/check.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../checkers/models/models.ts';
import { checkSequential } from '../../../checkers/sequential/sequential.ts';
import { type ProcessCall, recordShared, sequentiallyExplainable, shared } from '../sequential/brute-force.ts';
import { sweep } from '../sweep.ts';
import { explainable } from './brute-force.ts';
import { generated } from './generated.ts';
import { havocCall, readOf, withHavocCall } from './havoc.ts';
import { objects, type SequentialObject } from './objects.ts';
import { Random } from './random.ts';
import { type Call, inOrder, record } from './recording.ts';

const runs = sweep(120);
const brief = { vacuous: 'pass', explain: 0 } as const;

function forSeeds(property: (seed: number, random: Random) => void | Promise<void>): Promise<void> {
  const ofSeed = fc.asyncProperty(fc.noBias(fc.integer()), async (seed) => await property(seed, new Random(~seed)));
  return fc.assert(ofSeed, { seed: 31, numRuns: runs, endOnFailure: true });
}

const onKey = (key: Value, calls: readonly Call[]): Call[] => calls.map((call) => ({ ...call, key }));

/** The calls on one key of a generated history. */
function oneKey(object: SequentialObject, seed: number, maxCalls: number): Call[] {
  const calls = generated(object, seed, maxCalls);
  return onKey(
    'k',
    calls.filter(({ key }) => key === calls[0]!.key),
  );
}

/** A call at a random time within the others. */
function somewhere(what: Omit<Call, 'invokedAt' | 'returnedAt'>, calls: readonly Call[], random: Random): Call {
  const invokedAt = random.fraction() * (Math.max(...calls.map((call) => call.invokedAt)) + 3);
  const lasts = what.outcome === 'unknown' ? Number.POSITIVE_INFINITY : random.fraction() * random.pick([0.1, 4]);
  return { ...what, invokedAt, returnedAt: invokedAt + lasts };
}

/** Adds unrecognized operations. `standIn` returns the operation that the brute force runs in their place. */
function withUnrecognized(object: SequentialObject, calls: readonly Call[], random: Random) {
  const standIns = new Map<Call, Call>();
  const read = readOf(object);
  for (let count = random.pick([1, 1, 2]); count > 0; count--) {
    if (read !== undefined && random.chance(0.2)) {
      const call = somewhere({ f: read, key: 'k', outcome: 'ok' }, calls, random);
      standIns.set(call, { ...call, f: 'nothing' });
      continue;
    }
    const outcome = random.pick(['ok', 'ok', 'ok', 'unknown', 'failed'] as const);
    const call = somewhere(
      { ...havocCall(object, random), ...(random.chance(0.7) && { key: 'k' }), outcome },
      calls,
      random,
    );
    standIns.set(call, { ...call, f: 'havoc', key: 'k' });
  }
  const standIn = (call: Call): Call => standIns.get(call) ?? call;
  return { all: inOrder([...calls, ...standIns.keys()]), standIn };
}

function oracleOf(object: SequentialObject): SequentialObject {
  const havoc = withHavocCall(object);
  return { ...havoc, outcomes: (state, call) => (call.f === 'nothing' ? [{ state }] : havoc.outcomes(state, call)) };
}

/** For these models, knowledge about an unknown state is tracked completely, so no violation is missed. */
const complete = ['register', 'mutex', 'counter', 'set', 'multi-register', 'unordered-queue'];

test('every model of the catalogue has an object here, and lists the operations that the object performs', () => {
  expect(objects.map(({ model }) => model).sort()).toEqual([...models.keys()].sort());
  for (const object of objects) {
    const random = new Random(1);
    const performed = new Set(Array.from({ length: 200 }, () => object.randomCall(random).f));
    const listed = models.get(object.model)!.operations!.filter((f) => f !== 'drain');
    expect(listed.sort()).toEqual([...performed].sort());
  }
});

describe.each(objects)('$model', { timeout: 3_600_000 }, (object) => {
  const model = models.get(object.model)!;
  const oracle = oracleOf(object);
  const linearizable = (calls: readonly Call[]) => checkLinearizability(model, record(calls), brief).verdict.kind;
  const sequential = (calls: readonly ProcessCall[]) => checkSequential(model, recordShared(calls), brief).verdict.kind;

  test('renaming keys and processes, and reordering keys, keeps the verdict', () =>
    forSeeds((seed, random) => {
      const [first, second] = [seed, seed + 1].map((own) => {
        const calls = oneKey(object, own, 6);
        if (!random.chance(0.3)) return calls;
        const outcome = random.pick(['ok', 'unknown', 'failed'] as const);
        return [...calls, somewhere({ ...havocCall(object, random), key: 'k', outcome }, calls, random)];
      }) as [Call[], Call[]];
      // One key after the other, so that the time between the events of a key stays the same.
      const arranged = (early: Call[], late: Call[], keys: readonly Value[], rename: (process: number) => number) => {
        const own = (calls: Call[], at: number) =>
          shared(calls, new Random(seed)).map(({ call, process }) => ({
            call: {
              ...call,
              key: keys[at]!,
              invokedAt: call.invokedAt + 1000 * at,
              returnedAt: call.returnedAt + 1000 * at,
            },
            process: rename(2 * process + at),
          }));
        const history = recordShared([...own(early, 0), ...own(late, 1)]);
        return [checkLinearizability(model, history, brief), checkSequential(model, history, brief)].map(
          ({ verdict }) => verdict.kind,
        );
      };
      expect(arranged(second, first, [7, ['a']], (process) => 99 - process)).toEqual(
        arranged(first, second, ['a', 'b'], (process) => process),
      );
    }));

  test('a violation on one key is reported whatever happens on the others', async () => {
    let violations = 0;
    await forSeeds(async (seed, random) => {
      const own = oneKey(object, seed, 8);
      const others = [1, 2].flatMap((key) => {
        const calls = onKey(key, oneKey(object, seed + key, 6));
        const outcome = random.pick(['ok', 'unknown', 'failed'] as const);
        const offset = random.pick([-1000, 1000]) * key;
        return [...calls, somewhere({ ...havocCall(object, random), key, outcome }, calls, random)].map((call) => ({
          ...call,
          invokedAt: call.invokedAt + offset,
          returnedAt: call.returnedAt + offset,
        }));
      });
      if (explainable(object, own, { failedCas: 'ignore' })) return;
      violations++;
      const history = record([...own, ...others]);
      for (const { verdict, perKey } of [
        checkLinearizability(model, history, brief),
        await check(model, history, brief),
      ]) {
        expect(verdict.kind).toBe('violation');
        expect(perKey.find(({ key }) => key === 'k')?.kind).toBe('violation');
      }
      const processes = shared(own, random);
      if (model.timed || sequentiallyExplainable(object, processes, 'ignore')) return;
      const all = [...processes, ...others.map((call, at) => ({ call, process: 100 + at }))];
      expect(sequential(all)).toBe('violation');
    });
    expect(violations).toBeGreaterThan(runs / 20);
  });

  test('an unrecognized operation prevents a pass, and hides only what it could explain', async () => {
    const count = { provable: 0, found: 0 };
    await forSeeds(async (seed, random) => {
      const { all, standIn } = withUnrecognized(object, oneKey(object, seed, 8), random);
      const provable = !explainable(oracle, all.map(standIn), { failedCas: 'ignore' });
      const { verdict } = await check(model, record(all), { vacuous: 'pass' });
      const context = JSON.stringify(all);
      expect(linearizable(all), context).toBe(verdict.kind);
      expect(verdict.kind, context).not.toBe('pass');
      if (!provable || complete.includes(object.model))
        expect(verdict.kind, context).toBe(provable ? 'violation' : 'undecided');
      count.provable += Number(provable);
      count.found += Number(verdict.kind === 'violation');
    });
    if (process.env.FAULTLINE_SWEEP) console.log(object.model, count);
    expect(count.found).toBeGreaterThan(runs / 30);
    expect(count.found).toBeGreaterThan(count.provable / 2);
  });

  // Sequential consistency is not defined for models with times.
  if (model.timed) return;

  test('an unrecognized operation is handled likewise for sequential consistency', () =>
    forSeeds((seed, random) => {
      const { all, standIn } = withUnrecognized(object, oneKey(object, seed, 6), random);
      const calls = shared(all, random);
      const performed = calls.map(({ call, process }) => ({ call: standIn(call), process }));
      const provable = !sequentiallyExplainable(oracle, performed, 'ignore');
      const found = sequential(calls);
      const context = JSON.stringify(calls);
      expect(found, context).not.toBe('pass');
      if (!provable || complete.includes(object.model))
        expect(found, context).toBe(provable ? 'violation' : 'undecided');
    }));
});
