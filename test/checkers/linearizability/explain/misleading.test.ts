import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { checkLinearizability } from '../../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../../checkers/models/models.ts';
import { sweep } from '../../sweep.ts';
import { Random } from '../random.ts';
import { type Call, record } from '../recording.ts';

type Step = readonly [f: string, value: Value | undefined, outcome?: 'failed'];

const sequence = (steps: readonly Step[]): Call[] =>
  steps.map(([f, value, outcome], at) => ({
    f,
    ...(value === undefined ? {} : f === 'read' || f === 'dequeue' ? { output: value } : { input: value }),
    outcome: outcome ?? 'ok',
    invokedAt: 2 * at,
    returnedAt: 2 * at + 1,
  }));

function explained(model: string, calls: readonly Call[], failedCas: 'ignore' | 'assert' = 'ignore') {
  const [key] = checkLinearizability(models.get(model)!, record(calls, false), { failedCas }).perKey;
  if (key?.kind !== 'violation') throw new Error('expected a violation');
  return key.explanation;
}

describe('a failure is suggested as misreported', () => {
  const write = (value: number): Step => ['write', value];
  test.each<[string, string, Step[], number[]]>([
    [
      'not if it would rewrite a common value much later',
      'cas-register',
      [['cas', [8, 7], 'failed'], write(7), write(8), ['read', 7]],
      [],
    ],
    [
      'not if it is an old write of a common value',
      'register',
      [['write', 7, 'failed'], write(7), write(8), ['read', 7]],
      [],
    ],
    [
      'if it explains the read in its own interval',
      'cas-register',
      [write(7), write(8), ['cas', [8, 7], 'failed'], ['read', 7]],
      [2],
    ],
    ['if nothing else wrote the value', 'register', [['write', 7, 'failed'], write(8), ['read', 7]], [0]],
    [
      'not for a dequeue before the element existed',
      'fifo-queue',
      [
        ['dequeue', undefined, 'failed'],
        ['enqueue', 1],
        ['dequeue', null],
      ],
      [],
    ],
    [
      'for a dequeue that may have taken the element',
      'fifo-queue',
      [
        ['enqueue', 1],
        ['dequeue', undefined, 'failed'],
        ['dequeue', null],
      ],
      [1],
    ],
    [
      'not for a release before the lock was held',
      'mutex',
      [
        ['release', undefined, 'failed'],
        ['acquire', undefined],
        ['acquire', undefined],
      ],
      [],
    ],
  ])('%s', (_, model, steps, expected) => {
    const { misreported, why } = explained(model, sequence(steps));
    expect(misreported).toEqual(expected);
    expect(why.includes('alternatively')).toBe(expected.length > 0);
  });
});

test('a value that resembles null and was never written gets a hint', () => {
  const why = (read: Value) =>
    explained(
      'register',
      sequence([
        ['write', 1],
        ['read', read],
      ]),
    ).why;
  expect(why('(nil)')).toContain('if "(nil)" means "no value"');
  expect(why('blue')).not.toContain('no value');
});

test('among many overlapping calls, only the value that the register certainly had is stated', () => {
  for (let seed = 1; seed <= sweep(40); seed++) {
    const random = new Random(seed);
    // These overlap the write of 2 and the first read. Some are still pending when the second read returns.
    const idle = Array.from({ length: random.below(12) }, (_, at): Call => {
      const span = { invokedAt: 2 + random.fraction(), returnedAt: 6 + 6 * random.fraction() };
      if (random.chance(0.3)) return { f: 'write', input: 10 + at, outcome: 'failed', ...span };
      const outcome = random.chance(0.5)
        ? ({ outcome: 'failed' } as const)
        : ({ outcome: 'ok', result: false } as const);
      return { f: 'cas', input: [1 + random.below(4), 10 + at], ...outcome, ...span };
    });
    const calls: Call[] = [
      { f: 'write', input: 1, outcome: 'ok', invokedAt: 0, returnedAt: 1 },
      { f: 'read', output: 1, outcome: 'ok', invokedAt: 3.5, returnedAt: 7 },
      { f: 'write', input: 2, outcome: 'ok', invokedAt: 4, returnedAt: 5 },
      { f: 'read', output: null, outcome: 'ok', invokedAt: 8, returnedAt: 9 },
      ...idle,
    ];
    for (const failedCas of ['ignore', 'assert'] as const)
      expect(explained('cas-register', calls, failedCas).states, `seed ${seed}`).toEqual(['2']);
  }
});
