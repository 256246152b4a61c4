import { expect, onTestFinished, test } from 'vitest';
import { checkLinearizability } from '../../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../../checkers/models/models.ts';
import { sweep } from '../../sweep.ts';
import { generated } from '../generated.ts';
import { objects } from '../objects.ts';
import { type Call, record } from '../recording.ts';

const object = { ...objects.find(({ model }) => model === 'cas-register')!, keyed: false };

/** Sequential writes before time 0. The last one restores the initial value. */
const earlierWrites = (count: number): Call[] =>
  Array.from({ length: count }, (_, at) => ({
    ...({ f: 'write', input: at === count - 1 ? null : 1000 + at, outcome: 'ok' } as const),
    invokedAt: 2 * (at - count) - 100,
    returnedAt: 2 * (at - count) - 99,
  }));

function statesOf(calls: readonly Call[]): string[] | undefined {
  const [key] = checkLinearizability(models.get('cas-register')!, record(calls)).perKey;
  return key?.kind === 'violation' ? key.explanation.states.toSorted() : undefined;
}

test('a long prefix that ends in the initial state does not change the possible states', () => {
  let ambiguous = 0;
  for (let seed = 1; seed <= sweep(400); seed++) {
    const calls = generated(object, seed, 9);
    const expected = statesOf(calls);
    if (expected === undefined) continue;
    expect(statesOf([...earlierWrites(210), ...calls]), `seed ${seed}`).toEqual(expected);
    ambiguous += Number(expected.length > 1);
  }
  expect(ambiguous).toBeGreaterThan(5);
});

test('an indeterminate write before the prefix remains possible', () => {
  const calls: Call[] = [
    { f: 'write', input: 7, outcome: 'unknown', invokedAt: -10_000, returnedAt: Infinity },
    ...earlierWrites(210),
    { f: 'read', output: 8, outcome: 'ok', invokedAt: 1, returnedAt: 2 },
  ];
  expect(statesOf(calls)).toEqual(['7', 'null']);
});

test('a long backlog is not replayed to the end for an example of its state', () => {
  const queue = models.get('fifo-queue')!;
  const length = 40_000;
  const calls = Array.from({ length }, (_, at): Call => {
    return { f: 'enqueue', input: at, outcome: 'ok', invokedAt: 2 * at, returnedAt: 2 * at + 1 };
  });
  calls.push({ f: 'dequeue', output: 5, outcome: 'ok', invokedAt: 2 * length, returnedAt: 2 * length + 1 });
  const { step } = queue;
  let steps = 0;
  // A spy would keep every state in memory.
  queue.step = (state, input, seen) => {
    steps++;
    return step(state, input, seen);
  };
  onTestFinished(() => {
    queue.step = step;
  });
  expect(checkLinearizability(queue, record(calls)).verdict.kind).toBe('violation');
  expect(steps).toBeGreaterThan(1000);
  expect(steps).toBeLessThan(length / 2);
});
