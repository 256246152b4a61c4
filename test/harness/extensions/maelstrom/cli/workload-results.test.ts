import { expect, test } from 'vitest';
import type { Checker } from '../../../../../checkers/checker.ts';
import { readHistory } from '../../../../../checkers/history/format.ts';
import { maelstromKafka } from '../../../../../checkers/properties/queues/kafka.ts';
import { broadcast, gSet } from '../../../../../checkers/properties/sets/set-full.ts';
import { isolated } from '../../../../../checkers/transactions/checker.ts';
import { prettyEdn } from '../../../../../harness/extensions/maelstrom/cli/edn.ts';
import { workloadFields } from '../../../../../harness/extensions/maelstrom/cli/workload-results.ts';
import { findingRecord } from '../../../../../harness/store/run-record.ts';

type Step = readonly [f: string, request: unknown, reply?: unknown, more?: object];

/** The printed fields for operations that succeed one after another, each by its own client. */
function fieldsOf(checker: Checker, ...steps: Step[]): Record<string, string> {
  const events = steps.flatMap(([f, request, reply = request, more], process) => [
    { process, time: 1e7 * process, type: 'invoke', f, value: request, ...more },
    { process, time: 1e7 * process + 1, type: 'ok', f, value: reply, ...more },
  ]);
  const read = readHistory(events.map((event) => JSON.stringify(event)).join('\n'));
  if (read.kind !== 'history') throw new Error('malformed history');
  const finding = checker.check(read.history, { timeMs: 1, memoryBytes: 2 ** 30, now: () => 0 });
  // Without the message, which must not be needed.
  const fields = workloadFields({ ...findingRecord(finding), why: '' });
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, prettyEdn(value)]));
}

test.each([
  ['broadcast', broadcast()],
  ['add', gSet()],
])('a set with %s lists its lost and stale elements in order', (f, checker) => {
  const adds = [10, 9, 3, 4].map((element): Step => [f, element]);
  expect(fieldsOf(checker, ...adds, ['read', null, [3]], ['read', null, [3, 4], { phase: 'final' }])).toEqual({
    ':attempt-count': '4',
    ':stable-count': '2',
    ':lost-count': '2',
    ':lost': '(9 10)',
    ':stale-count': '1',
    ':stale': '(4)',
    ':never-read-count': '0',
    ':never-read': '()',
    ':stable-latencies': '{0 0, 0.5 10, 0.95 10, 0.99 10, 1 10}',
  });
});

test('transactions list only the anomalies that their level forbids', () => {
  const staleRead: Step[] = [
    ['txn', [['append', 1, 5]]],
    ['txn', [['r', 1, null]], [['r', 1, []]]],
    ['txn', [['r', 1, null]], [['r', 1, [5]]]],
  ];
  expect(fieldsOf(isolated('list-append'), ...staleRead)).toEqual({
    ':anomaly-types': '(:G-single-realtime)',
    ':anomalies': expect.stringMatching(/^\{:G-single-realtime \[\{:type :G-single-realtime,\s+:explanation "T1 /),
    ':not': '#{:strong-snapshot-isolation}',
  });
  expect(fieldsOf(isolated('list-append', 'serializable'), ...staleRead)).toEqual({});
  expect(fieldsOf(isolated('rw-register'), ['txn', [['w', 1, 5]]])).toEqual({
    ':anomaly-types': '()',
    ':anomalies': 'nil',
  });
});

test("Kafka's errors have Jepsen's names", () => {
  const send = (element: number, offset: number): Step => [
    'send',
    [['send', 'k', element]],
    [['send', 'k', [offset, element]]],
  ];
  expect(fieldsOf(maelstromKafka(), send(7, 0), send(8, 1))[':error-types']).toBe('()');
  expect(fieldsOf(maelstromKafka(), send(7, 0), send(8, 0))).toEqual({
    ':error-types': '(:inconsistent-offsets)',
    ':bad-error-types': '(:inconsistent-offsets)',
    ':inconsistent-offsets': '{:count 1}',
  });
});
