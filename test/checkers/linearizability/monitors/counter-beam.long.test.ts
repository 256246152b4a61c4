import { expect, test } from 'vitest';
import { counterBeam } from '../../../../checkers/linearizability/monitors/counter/beam.ts';
import { sweep } from '../../sweep.ts';
import { replays } from '../brute-force.ts';
import { objects } from '../objects.ts';
import { Random } from '../random.ts';
import type { Call } from '../recording.ts';
import { decide } from './agreement.ts';

const runs = sweep(60);
const counter = objects.find(({ model }) => model === 'counter')!;
const object = { ...counter, keyed: false };

/** A legal history of 150 operations, in which half of the adds time out. Those take effect at once, later or never. */
function withTimeouts(random: Random): Call[] {
  const late: number[] = [];
  let total = 0;
  const calls = Array.from({ length: 150 }, (_, at): Call => {
    if (late.length > 0 && random.chance(0.1)) total += late.splice(random.below(late.length), 1)[0]!;
    const invokedAt = 1000 * (at + 10 - random.below(5)) - 1 - at;
    const returnedAt = 1000 * (at + 10 + random.below(5)) + 1 + at;
    const input = random.chance(0.2) ? -1 : 1 + random.below(9);
    if (random.chance(0.25)) return { f: 'read', outcome: 'ok', output: total, invokedAt, returnedAt };
    if (random.chance(0.5)) {
      total += input;
      return { f: 'add', input, outcome: 'ok', result: total, invokedAt, returnedAt };
    }
    if (random.chance(0.5)) late.push(input);
    return { f: 'add', input, outcome: 'unknown', invokedAt, returnedAt: Number.POSITIVE_INFINITY };
  });
  return calls.sort((a, b) => a.invokedAt - b.invokedAt);
}

function findsOrder(calls: readonly Call[]): boolean {
  const decision = decide({ monitor: counterBeam, object, calls });
  if (decision === undefined) return false;
  if (decision.kind === 'illegal') throw new Error('the beam search cannot prove a violation');
  expect(replays(object, calls, undefined, Array.from(decision.order()), { failedCas: 'ignore' })).toBe(true);
  return true;
}

test('finds a valid order for nearly all legal histories with many timeouts', () => {
  let found = 0;
  for (let seed = 1; seed <= runs; seed++) found += Number(findsOrder(withTimeouts(new Random(seed))));
  expect(found).toBeGreaterThanOrEqual(0.95 * runs);
});

test('accepts null before the first addition, but not when the total has returned to 0', () => {
  const call = (f: string, at: number, fields: Partial<Call>): Call => ({
    f,
    outcome: 'ok',
    invokedAt: 2 * at,
    returnedAt: 2 * at + 1,
    ...fields,
  });
  const absent = (at: number) => call('read', at, { output: null });
  const upAndDown = [call('add', 1, { input: 1 }), call('add', 2, { input: -1 })];
  let found = 0;
  for (let seed = 1; seed <= runs / 3; seed++) {
    const rest = withTimeouts(new Random(seed));
    found += Number(findsOrder([absent(0), ...upAndDown, ...rest]));
    expect(findsOrder([...upAndDown, absent(3), ...rest])).toBe(false);
  }
  expect(found).toBeGreaterThan(runs / 4);
});

test('returns only valid orders for histories with a changed read', () => {
  const results = new Set<boolean>();
  for (let seed = 1; seed <= runs / 3; seed++) {
    const random = new Random(seed);
    const calls = withTimeouts(random);
    const read = random.pick(calls.filter(({ f }) => f === 'read'));
    const changed = { ...read, output: (read.output as number) + random.pick([-30, -2, 1, 5]) };
    results.add(findsOrder(calls.with(calls.indexOf(read), changed)));
  }
  expect(results).toEqual(new Set([true, false]));
});
