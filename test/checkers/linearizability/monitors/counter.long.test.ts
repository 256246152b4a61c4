import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { counterMonitor } from '../../../../checkers/linearizability/monitors/counter/counter.ts';
import { sweep } from '../../sweep.ts';
import { generated } from '../generated.ts';
import { objects, type SequentialObject } from '../objects.ts';
import { Random } from '../random.ts';
import type { Call } from '../recording.ts';
import { agreesWithDefinition, agreesWithSearch, expectReasons, noCounts } from './agreement.ts';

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
  const fresh = random.pick([0, 0, 5]);
  const adds = random.pick([0.4, 0.6, 0.8]);
  const { deltas } = kinds[seed % kinds.length]!;
  return {
    object: {
      ...object,
      keyed: false,
      fresh,
      randomCall: (choice: Random) => (choice.chance(adds) ? { f: 'add', input: choice.pick(deltas) } : { f: 'read' }),
      outcomes(state, { f, input }) {
        if (f === 'read') return [{ state, output: state }];
        const total = (state as number) + (input as number);
        return [{ state: total, result: total }];
      },
    },
    ...(fresh === 0 ? {} : { initial: fresh }),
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

describe('the monitor of a counter', () => {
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
