import { expect, test } from 'vitest';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { multiRegister } from '../../../checkers/models/multi-register.ts';
import { explainable } from './brute-force.ts';
import { objects } from './objects.ts';
import { Random } from './random.ts';
import { type Call, record } from './recording.ts';

const verdictOf = (calls: readonly Call[]) =>
  checkLinearizability(multiRegister, record(calls), { vacuous: 'pass' }).verdict.kind;

function transaction(steps: (string | number | null)[][], invokedAt: number, isKnown: boolean): Call {
  const input = steps.map(([f, register, value]) => [f!, register!, f === 'r' ? null : value!]);
  return isKnown
    ? { f: 'txn', input, output: steps, outcome: 'ok', invokedAt, returnedAt: invokedAt + 0.5 }
    : { f: 'txn', input, outcome: 'unknown', invokedAt, returnedAt: Infinity };
}

test('histories with mostly indeterminate transactions get the verdict of brute force', () => {
  const object = objects.find(({ model }) => model === 'multi-register')!;
  const verdicts = Array.from({ length: 500 }, (_, seed) => {
    const random = new Random(seed);
    const step = (f: string) => [f, random.pick(['a', 'b']), random.pick([null, 1, 2, 3])];
    const calls = Array.from({ length: 7 }, (_, at) => {
      const isKnown = at > 2 && random.chance(0.6);
      return transaction([step(isKnown ? 'r' : 'w'), step(random.pick(['r', 'w', 'w']))], at, isKnown);
    });
    const verdict = verdictOf(calls);
    expect(verdict, `seed ${seed}`).toBe(explainable(object, calls, { failedCas: 'ignore' }) ? 'pass' : 'violation');
    return verdict;
  });
  expect(new Set(verdicts)).toEqual(new Set(['pass', 'violation']));
});

test('a stale read is found among hundreds of unobserved indeterminate transactions', () => {
  const unread = Array.from({ length: 300 }, (_, at) => transaction([['w', at % 10, at]], at, false));
  const known = [transaction([['w', 0, 'new']], 300, true), transaction([['r', 0, null]], 301, true)];
  expect(verdictOf([...unread, ...known])).toBe('violation');
});
