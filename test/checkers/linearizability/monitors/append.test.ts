import { expect, test } from 'vitest';
import { appendMonitor } from '../../../../checkers/linearizability/monitors/append/append.ts';
import { objects } from '../objects.ts';
import type { Call } from '../recording.ts';
import { decide } from './agreement.ts';

const object = objects.find(({ model }) => model === 'kv')!;

/** `+a` appends, `=a` writes and `?a` reads. Steps run one after another; the calls of a step (`+a|+b`) overlap. */
function decisionOn(steps: string) {
  const calls = steps.split(' ').flatMap((step, at) =>
    step.split('|').map((call, i): Call => {
      const value = call.slice(1);
      const update = { f: call.startsWith('+') ? 'append' : 'write', input: value };
      const request = call.startsWith('?') ? { f: 'read', output: value } : update;
      return { ...request, outcome: 'ok', invokedAt: 10 * at + i, returnedAt: 10 * at + i + 5 };
    }),
  );
  return decide({ monitor: appendMonitor, object, calls, initial: '' });
}

test.each([
  ['+a +b ?a', 'stale read', [1, 2]],
  ['+a =b ?a', 'stale read', [1, 2]],
  ['+a +b +c ?ac', 'lost append', [1, 2, 3]],
  ['+a =b +c ?ac', 'lost write', [1, 2, 3]],
  ['+a +b ?ba', 'reordered appends', [0, 1, 2]],
  ['+a|+b ?ab ?ba', 'reordered appends', [2, 3]],
  ['+a =b ?ba', 'resurrected append', [0, 1, 2]],
  ['+a ?aa', 'duplicated append', [1]],
  ['+a|+b|?a|?b', 'divergent reads', [2, 3]],
  ['?a +a', 'read from the future', [0]],
  ['+a ?ax', 'unwritten value', [1]],
])('%s: %s', (steps, anomaly, core) => {
  expect(decisionOn(steps)).toMatchObject({ anomaly, core, why: expect.stringMatching(`^${anomaly}: `) });
});

test.each(['+a ?a +a ?aa', '+a =b +a ?ba', '=a +b ?ab =c =a ?a', '+a ?a =b =a ?a'])(
  'real time distinguishes the repeated values of %s',
  (steps) => expect(decisionOn(steps)?.kind).toBe('linearizable'),
);

test.each(['+a|+a ?aa', '+a|+b|+ab ?ab', '+a|=a|?a', '+a + ?a', '=a ?a'])('%s is left to others', (steps) =>
  expect(decisionOn(steps)).toBeUndefined(),
);

test('a slow read of a replaced value is blamed, not a correct read that overlaps it', () => {
  const at = (invokedAt: number, returnedAt: number) => ({ outcome: 'ok', invokedAt, returnedAt }) as const;
  const calls: Call[] = [
    { f: 'append', input: 'a', ...at(0, 1) },
    { f: 'write', input: 'b', ...at(2, 3) },
    { f: 'read', output: 'a', ...at(4, 9) },
    { f: 'append', input: 'c', ...at(5, 6) },
    { f: 'read', output: 'bc', ...at(7, 8) },
  ];
  expect(decide({ monitor: appendMonitor, object, calls, initial: '' })).toMatchObject({
    anomaly: 'stale read',
    core: [1, 2],
  });
});

test('the reason mentions repeated values and a missing initial value', () => {
  expect(decisionOn('+b +c +b ?cb')).toMatchObject({ why: expect.stringContaining('appended more than once') });
  const calls: Call[] = [
    { f: 'append', input: 'a', outcome: 'ok', invokedAt: 0, returnedAt: 1 },
    { f: 'read', output: 'a', outcome: 'ok', invokedAt: 2, returnedAt: 3 },
  ];
  expect(decide({ monitor: appendMonitor, object, calls })).toMatchObject({
    why: expect.stringContaining(`--initial '""'`),
  });
});
