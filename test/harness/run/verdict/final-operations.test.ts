import { expect, test } from 'vitest';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { failedFinalOperations } from '../../../../harness/run/verdict/final-operations.ts';
import { frequentErrors, listedErrors } from '../../../../harness/run/verdict/frequent-errors.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import { workloadNamed } from '../../../../harness/workloads/catalogue.ts';
import { eventsOf, type Short } from '../../../checkers/history/events.ts';

type Call = readonly [type: 'ok' | 'fail' | 'info', f: string, fields?: object];

/** Final operations that do not overlap. */
const historyFrom = (calls: readonly Call[]) =>
  historyOf(
    eventsOf(
      calls.flatMap(([type, f, fields], process): Short[] => [
        [process, 'invoke', f, { phase: 'final', ...fields }],
        [process, type, f, { phase: 'final', ...(type !== 'ok' && { error: 'refused' }), ...fields }],
      ]),
    ),
  );

test('a failure stands unless the same operation later succeeds on the same node', () => {
  const random = randomFrom(1, 'final');
  const pick = <T>(...values: T[]): T => values[Math.floor(random() * values.length)]!;
  const seen = new Set<boolean>();
  for (let round = 0; round < 300; round++) {
    const calls = Array.from({ length: pick(1, 3, 6) }, () => ({
      type: pick<Call[0]>('ok', 'ok', 'ok', 'fail', 'info'),
      key: pick('x', 'y'),
      node: pick('n1', 'n2'),
    }));
    const stands = calls.some(
      ({ type, key, node }, at) =>
        type !== 'ok' &&
        !calls.slice(at).some((later) => later.type === 'ok' && later.key === key && later.node === node),
    );
    const history = historyFrom(calls.map(({ type, key }) => [type, 'read', { key }]));
    const targets = new Map(calls.map(({ node }, at) => [2 * at, node]));
    expect(failedFinalOperations(history, workloadNamed('register'), targets) !== undefined).toBe(stands);
    seen.add(stands);
  }
  expect(seen.size).toBe(2);
});

test.each<[string, boolean, ...Call[]]>([
  ['register', false, ['ok', 'cas', { value: [1, 2], result: false }]],
  ['register', false, ['fail', 'read', { phase: 'load' }]],
  ['lock', false, ['info', 'release']],
  ['lock', true, ['info', 'audit']],
  ['queue', false, ['info', 'acknowledge'], ['ok', 'dequeue', { value: null }]],
  ['queue', true, ['ok', 'dequeue', { value: null }], ['fail', 'dequeue']],
  ['log', false, ['fail', 'fetch', { value: 0 }], ['ok', 'fetch', { value: 9 }]],
  ['watch', false, ['info', 'put', { value: 'a' }], ['ok', 'put', { value: 'b' }]],
  ['watch', true, ['info', 'put', { value: 'a' }]],
  ['lin-kv', false, ['fail', 'read']],
  ['txn-list-append', false, ['fail', 'txn']],
  ['broadcast', true, ['fail', 'read']],
])('in the workload %s, a final failure counts: %s, for %j', (workload, counts, ...calls) => {
  expect(failedFinalOperations(historyFrom(calls), workloadNamed(workload)) !== undefined).toBe(counts);
});

test('errors that differ only in ids are counted together, and status codes are kept apart', () => {
  const errors = ['status 404: no row A1', 'status 500: no row A2', 'status 500: no row B31', 'timeout'];
  const history = historyFrom([...errors.map((error): Call => ['info', 'book', { error }]), ['ok', 'book']]);
  expect(frequentErrors(history).map(({ count, example }) => [count, example])).toEqual([
    [2, errors[1]],
    [1, errors[0]],
    [1, 'timeout'],
  ]);
});

test('the only error of a rare operation is listed beside frequent ones', () => {
  const reads = [...'abcdefg'].map((example) => ({ f: 'read', outcome: 'unknown', count: 9, example }) as const);
  const listed = listedErrors([...reads, { f: 'audit', outcome: 'failed', count: 1, example: 'z' }]);
  expect(listed.map(({ example }) => example).join('')).toBe('abcdz');
});

test('an application may refuse a final request, also in a stored run, whose workload lacks their names', () => {
  expect(failedFinalOperations(historyFrom([['fail', 'book']]), workloadNamed('requests'))).toBeUndefined();
});
