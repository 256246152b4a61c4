import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { firstFailureOf } from '../../../harness/diagnosis/found-failures.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import { workloadNamed } from '../../../harness/workloads/catalogue.ts';
import { eventsOf } from '../../checkers/history/events.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';

const add = (key: string, value: number) => ['invoke', 'ok'].map((type) => [0, type, 'add', { key, value }]);
const read = (key: string, value: number[], more = {}) => [
  [1, 'invoke', 'read', { key, ...more }],
  [1, 'ok', 'read', { key, value, ...more }],
];
const final = { phase: 'final' };

function kindsIn(operations: unknown[][]) {
  const history = historyOf(eventsOf(operations.flat() as never));
  const checkers = workloadNamed('set').checkers();
  const findings = checkers.map((checker) => findingRecord(checker.check(history, unlimited)));
  const { failure, others } = firstFailureOf(findings, history)!;
  return [failure.kind, ...others.map((one) => (one.isRestatement ? `(${one.failure.kind})` : one.failure.kind))];
}

test('stale reads do not hide a later lost write', () => {
  const stale = [add('a', 1), read('a', []), read('a', [1])];
  const lost = [add('b', 2), read('b', [2]), read('a', [1], final), read('b', [], final)];
  expect(kindsIn([...stale, ...lost])).toEqual(['stale read', 'lost write']);
});

test("another checker's words for the same read are marked", () => {
  const operations = [add('a', 1), add('a', 2), read('a', [2]), read('a', [1, 2], final)];
  expect(kindsIn(operations)).toEqual(['stale read', '(causal reverse)']);
});
