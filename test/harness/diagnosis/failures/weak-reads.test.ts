import { expect, test } from 'vitest';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { firstFailureOf } from '../../../../harness/diagnosis/found-failures.ts';
import { findingRecord } from '../../../../harness/store/run-record.ts';
import { workloadNamed } from '../../../../harness/workloads/catalogue.ts';
import { atReads } from '../../../../harness/workloads/weak-reads.ts';
import { eventsOf } from '../../../checkers/history/events.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';

test.each([
  ['set', 'add', []],
  ['register', 'write', null],
])('with eventual reads, the proof of a loss in %s is the final read', (workload, f, empty) => {
  const key = 'x';
  const history = historyOf(
    eventsOf([
      [0, 'invoke', f, { key, value: 1 }],
      [0, 'ok', f, { key, value: 1 }],
      [1, 'invoke', 'read', { key }],
      [1, 'ok', 'read', { key, value: empty }],
      [1, 'invoke', 'read', { key, phase: 'final' }],
      [1, 'ok', 'read', { key, value: empty, phase: 'final' }],
    ]),
  );
  const checkers = atReads(workloadNamed(workload), 'eventual').checkers();
  const findings = checkers.map((checker) => findingRecord(checker.check(history, unlimited)));
  const { kind, operations } = firstFailureOf(findings, history)!.failure;
  expect([kind, operations.find(({ role }) => role === 'culprit')?.operation]).toEqual(['lost write', 4]);
});

test.each([
  ['n1', 'lost write'],
  ['n3', 'stale read'],
])('if n3 lags, an element that the only final read, at %s, misses is a %s', (reader, kind) => {
  const add = (key: string) => ['invoke', 'ok'].map((type) => [0, type, 'add', { key, value: 1 }]);
  const read = (key: string, node: string, value: number[]) => [
    [1, 'invoke', 'read', { key, node, phase: 'final' }],
    [1, 'ok', 'read', { key, node, value, phase: 'final' }],
  ];
  const reads = [read('old', reader, []), read('new', 'n3', []), read('new', 'n1', [1]), read('new', 'n2', [1])];
  const history = historyOf(eventsOf([add('old'), add('new'), ...reads].flat() as never));
  const checkers = atReads(workloadNamed('set'), 'eventual').checkers();
  const findings = checkers.map((checker) => findingRecord(checker.check(history, unlimited)));
  expect(firstFailureOf(findings, history)!.failure.kind).toBe(kind);
});
