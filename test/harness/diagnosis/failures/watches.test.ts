import { expect, test } from 'vitest';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { watch } from '../../../../checkers/index.ts';
import { describeOperation } from '../../../../harness/diagnosis/describe-operation.ts';
import { failureOf } from '../../../../harness/diagnosis/failures/failure-of.ts';
import { opAt } from '../../../../harness/diagnosis/operation-index.ts';
import { findingRecord } from '../../../../harness/store/run-record.ts';
import { Random } from '../../../checkers/linearizability/random.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';
import { allGuarantees, type Call, eventsOf, mutatedFeed } from '../../../checkers/properties/simulated/watches.ts';

function explain(calls: readonly Call[]): string[] {
  const history = historyOf(eventsOf(calls).map((event) => ({ ...event, node: 'n1' })));
  const { headline, operations } = failureOf(findingRecord(watch().check(history, unlimited)), history)!;
  const story = operations.map(({ operation, answer }) =>
    describeOperation(history.operation(opAt(history, operation)), { answer }),
  );
  return [headline, ...story];
}

const afterCompaction = (...messages: readonly NonNullable<Call['result']>[]): Call[] =>
  [
    { f: 'delete', key: 'w/a', result: 42 },
    { f: 'compact', value: 42 },
    { f: 'put', key: 'w/b', value: 7, result: 43 },
    { f: 'subscribe', key: 'w/', value: { watcher: 3, after: 41 }, result: { after: 41 } },
    ...messages.map((message) => ({ f: 'watch', value: { watcher: 3 }, result: [message] })),
  ].map((call, at) => ({ ...call, type: 'ok', from: 2 * at, to: 2 * at + 1 }));

test('shows the write, the compaction, the subscription and the message that skipped an event', () => {
  expect(explain(afterCompaction({ events: [{ position: 43, key: 'w/b', value: 7 }] }))).toEqual([
    'A watcher missed an event',
    'client 0 deletes w/a at n1: position 42',
    'client 1 compacts before 42 at n1: ok',
    'watcher 3 subscribes to w/ after 41 at n1',
    'watcher 3 receives at n1: event 43; w/a at 42 is missing',
  ]);
});

test('shows the notification that overtook an event', () => {
  const calls = afterCompaction({ progress: 42 }, { events: [{ position: 42, key: 'w/a', value: null }] });
  expect(explain(calls).slice(-2)).toEqual([
    'watcher 3 receives at n1: progress 42',
    'watcher 3 receives at n1: event 42; w/a at 42 comes too late',
  ]);
});

test.each([
  ['repeat', 'again', 'is a repeat'],
  ['swap across keys', 'out of order', 'comes too late'],
  ['split', 'one message', 'is apart from its batch'],
  ['progress backwards', 'went backwards', 'the notification goes backwards'],
  ['unwritten value', 'matches no write', 'matches no write'],
  ['before the start', 'before its start', 'is before the start'],
  ['stall', 'did not reach', 'is overdue'],
])('explains "%s"', (mutation, headline, flaw) => {
  const lines = explain(mutatedFeed(new Random(1), allGuarantees[0]!, mutation));
  expect(lines[0]).toContain(headline);
  expect(lines.at(-1)).toContain(flaw);
});
