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
