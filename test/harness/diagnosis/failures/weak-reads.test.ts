import { expect, test } from 'vitest';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { firstFailureOf } from '../../../../harness/diagnosis/diagnose.ts';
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
