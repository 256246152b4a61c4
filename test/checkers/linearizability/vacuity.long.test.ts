import { describe, expect, test } from 'vitest';
import { check } from '../../../checkers/check.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import type { AnyModel } from '../../../checkers/models/model.ts';
import { models } from '../../../checkers/models/models.ts';
import { checkSequential } from '../../../checkers/sequential/sequential.ts';
import { generated } from './generated.ts';
import { objects, type SequentialObject } from './objects.ts';
import { type Call, record } from './recording.ts';

const call = (f: string, more: Partial<Call> = {}, at = 0): Call => ({
  f,
  outcome: 'ok',
  invokedAt: at,
  returnedAt: more.outcome === 'unknown' ? Number.POSITIVE_INFINITY : at + 1,
  ...more,
});
const verdict = (model: string, calls: readonly Call[]) =>
  checkLinearizability(models.get(model)!, record(calls)).verdict;

describe('a history in which nothing could contradict the object is undecided', () => {
  const unread = call('read', { outcome: 'unknown' }, 9);
  test.each([
    ['register', [call('write', { input: 1 }), unread], 'only write succeeded'],
    [
      'kv',
      [call('write', { input: 1 }), call('append', { input: 2, key: 'k' }), unread],
      'only write, append succeeded',
    ],
    ['counter', [call('add', { input: 1 }), unread], 'only add succeeded'],
    ['set', [call('add', { input: 1 }), call('add', { input: 2 }, 2), unread], 'only add succeeded'],
    ['fifo-queue', [call('enqueue', { input: 1 }), call('enqueue', { input: 2 }, 2)], 'only enqueue succeeded'],
    ['register', [call('write', { input: 1, outcome: 'failed' }), unread], 'no operation succeeded'],
    ['mutex', [call('acquire', { outcome: 'unknown' })], 'no operation succeeded'],
    ['register', [], 'the history has no operation'],
  ] as const)('%s: %#', async (model, calls, why) => {
    const undecided = { kind: 'undecided', why: expect.stringContaining(why) };
    expect(verdict(model, calls)).toEqual(undecided);
    const { verdict: same, perKey } = await check(models.get(model)!, record(calls));
    expect(same).toEqual(undecided);
    expect(perKey.every(({ kind }) => kind === 'undecided')).toBe(true);
  });

  test.each([
    [
      'one key that was read is enough',
      'kv',
      [call('write', { input: 1, key: 'x' }), call('read', { output: null, key: 'y' })],
    ],
    ['a lock that was granted was free', 'mutex', [call('acquire')]],
    ['a queue that was empty', 'fifo-queue', [call('dequeue', { output: null })]],
    ['an addition that returned the total', 'counter', [call('add', { input: 1, result: 1 })]],
  ] as const)('%s', (_, model, calls) => {
    expect(verdict(model, calls)).toEqual({ kind: 'pass' });
  });

  test('for every model, when no result could have differed', () => {
    const count = { pass: 0, undecided: 0 };
    for (const object of objects) {
      for (let seed = 1; seed <= 300; seed++) {
        const calls = generated(object, seed, 3);
        const found = verdict(object.model, calls).kind;
        if (found === 'violation') continue;
        const silent = calls.every((one) => one.outcome !== 'ok' || !revealsState(object, one));
        expect(found, `${object.model}, seed ${seed}: ${JSON.stringify(calls)}`).toBe(silent ? 'undecided' : 'pass');
        count[found]++;
      }
    }
    expect(count.undecided).toBeGreaterThan(300);
    expect(count.pass).toBeGreaterThan(300);
  });
});

/** Whether the call's result depends on the object's state. */
function revealsState({ model }: SequentialObject, { f, output, result, input }: Call): boolean {
  if (model !== 'multi-register') return output !== undefined || result !== undefined;
  return f === 'txn' && (input as readonly (readonly [string])[]).some(([kind]) => kind === 'r');
}

describe('a user model that rejects operations which have no result', () => {
  const semaphore = {
    ...models.get('counter')!,
    name: 'semaphore',
    understand: ({ f }: { f: string }) => ({ kind: 'operation', input: f, seen: undefined }),
    step: (taken: number, f: string) => {
      if (f === 'take')
        return taken === 1 ? { legal: false, why: () => 'none is left' } : { legal: true, state: taken + 1 };
      return { legal: true, state: f === 'count' ? taken : Math.max(0, taken - 1) };
    },
    observes: () => false,
  } as unknown as AnyModel;

  test('is checked by these rejections', async () => {
    expect((await check(semaphore, record([call('take')]))).verdict).toEqual({ kind: 'pass' });
    expect((await check(semaphore, record([call('give'), call('give', {}, 2)]))).verdict.kind).toBe('undecided');
    expect((await check(semaphore, record([call('take'), call('take', {}, 2)]))).verdict.kind).toBe('violation');
  });
});

describe('a history with only completions', () => {
  const completionsOf = (reads: readonly number[]) =>
    historyOf([
      ...[1, 2].map((value) => ({ process: 0, type: 'ok' as const, f: 'write', value })),
      ...reads.map((value) => ({ process: 1, type: 'ok' as const, f: 'read', value })),
    ]);
  const register = models.get('register')!;

  test('linearizability is undecided', () => {
    const { verdict } = checkLinearizability(register, completionsOf([2, 1]));
    expect(verdict).toEqual({ kind: 'undecided', why: expect.stringContaining('only completions') });
  });

  test('sequential consistency needs no more than the order of each process', () => {
    expect(checkSequential(register, completionsOf([1, 2])).verdict.kind).toBe('pass');
    expect(checkSequential(register, completionsOf([2, 1])).verdict.kind).toBe('violation');
  });
});
