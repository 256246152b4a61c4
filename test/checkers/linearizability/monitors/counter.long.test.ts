import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { counterMonitor } from '../../../../checkers/linearizability/monitors/counter/counter.ts';
import { sweep } from '../../sweep.ts';
import { replays } from '../brute-force.ts';
import { generated } from '../generated.ts';
import { objects, type SequentialObject } from '../objects.ts';
import { Random } from '../random.ts';
import type { Call } from '../recording.ts';
import { agreesWithDefinition, agreesWithSearch, decide, expectReasons, noCounts } from './agreement.ts';

const small = sweep(7000);
const middle = sweep(400);
const monitor = counterMonitor;

/** The share of adds that return their total, and the amounts added. */
const kinds = [
  { withTotal: 0, deltas: [1] },
  { withTotal: 0, deltas: [2, 2, 0] },
  { withTotal: 0.5, deltas: [-1] },
  { withTotal: 1, deltas: [1, 2, 3, 0] },
  { withTotal: 1, deltas: [1] },
  { withTotal: 0.8, deltas: [1, 1, 1, 1, 2] },
  { withTotal: 1, deltas: [1, 2, 5] },
  { withTotal: 0, deltas: [1, 2, 3] },
];

function anyCounter(seed: number): { object: SequentialObject; initial?: Value } {
  const object = objects.find(({ model }) => model === 'counter')!;
  const random = new Random(seed);
  const fresh = random.pick([null, null, 0, 5]);
  const adds = random.pick([0.4, 0.6, 0.8]);
  const { deltas } = kinds[seed % kinds.length]!;
  return {
    object: {
      ...object,
      keyed: false,
      fresh,
      randomCall: (choice: Random) => (choice.chance(adds) ? { f: 'add', input: choice.pick(deltas) } : { f: 'read' }),
    },
    ...(fresh === null ? {} : { initial: fresh }),
  };
}

/** Removes the returned total from some adds. */
function dropSomeTotals(calls: readonly Call[], seed: number): Call[] {
  const random = new Random(seed);
  const share = kinds[seed % kinds.length]!.withTotal;
  return calls.map((call) => {
    if (call.f !== 'add' || random.chance(share)) return call;
    const { result: _, output: __, ...silent } = call;
    return silent;
  });
}

/** A legal history in which about eight calls overlap. Adds return no total, and a tenth of them time out. */
function withMixedAmounts(random: Random, length: number): Call[] {
  let total = 0;
  const calls = Array.from({ length }, (_, at): Call => {
    const invokedAt = at - random.below(8) - 0.25 + at / length / 10;
    const returnedAt = at + random.below(8) + 0.25 + at / length / 10;
    if (random.chance(0.4)) return { f: 'read', outcome: 'ok', output: total, invokedAt, returnedAt };
    const input = 1 + random.below(5);
    const isLost = random.chance(0.1);
    if (!isLost || random.chance(0.5)) total += input;
    return {
      f: 'add',
      input,
      invokedAt,
      outcome: isLost ? 'unknown' : 'ok',
      returnedAt: isLost ? Infinity : returnedAt,
    };
  });
  return calls.sort((a, b) => a.invokedAt - b.invokedAt);
}

describe('the monitor of a counter', () => {
  test('finds a valid order for long histories with mixed amounts and timeouts', () => {
    const { object } = anyCounter(0);
    for (let seed = 1; seed <= 20; seed++) {
      const calls = withMixedAmounts(new Random(seed), 2000);
      const decision = decide({ monitor, object, calls });
      const order = decision?.kind === 'linearizable' ? Array.from(decision.order()) : [];
      expect(replays({ ...object, fresh: 0 }, calls, undefined, order, { failedCas: 'ignore' }), `seed ${seed}`).toBe(
        true,
      );
    }
  });

  test('agrees with the definition', { timeout: 600_000 }, () => {
    const counts = noCounts();
    for (let seed = 1; seed <= small; seed++) {
      const { object, initial } = anyCounter(seed);
      const calls = dropSomeTotals(generated(object, seed, 8), seed);
      agreesWithDefinition({ monitor, object, calls, ...(initial === undefined ? {} : { initial }) }, counts);
    }
    expect(counts.legal).toBeGreaterThan(small / 5);
    expect(counts.illegal).toBeGreaterThan(small / 8);
    expect(counts.notApplicable).toBeLessThan(small / 4);
    const plain = [/shows less/, /shows more/, /shows a smaller total/, /contradict each other/];
    expectReasons(counts, [...plain, /no order of/]);
  });

  test('agrees with the definition on a key of kv that starts absent', { timeout: 600_000 }, () => {
    const counts = noCounts();
    const kv = objects.find(({ model }) => model === 'kv')!;
    for (let seed = 1; seed <= small / 3; seed++) {
      const object = { ...kv, keyed: false, randomCall: anyCounter(seed).object.randomCall };
      agreesWithDefinition({ monitor, object, calls: dropSomeTotals(generated(object, seed, 8), seed) }, counts);
    }
    expect(counts.legal).toBeGreaterThan(small / 20);
    expect(counts.illegal).toBeGreaterThan(small / 40);
  });

  test('agrees with the search on longer histories', { timeout: 600_000 }, () => {
    const counts = noCounts();
    for (let seed = 1; seed <= middle; seed++) {
      const { object, initial } = anyCounter(seed);
      const calls = dropSomeTotals(generated(object, seed, 70), seed);
      agreesWithSearch({ monitor, object, calls, ...(initial === undefined ? {} : { initial }) }, counts, 20_000);
    }
    expect(counts.legal).toBeGreaterThan(middle / 8);
    expect(counts.illegal).toBeGreaterThan(middle / 8);
  });
});
