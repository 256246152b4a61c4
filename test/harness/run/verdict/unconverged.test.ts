import { expect, test } from 'vitest';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { unlessUnconverged } from '../../../../harness/run/verdict/unconverged.ts';
import { findingRecord } from '../../../../harness/store/run-record.ts';
import { workloadNamed } from '../../../../harness/workloads/catalogue.ts';
import { atReads } from '../../../../harness/workloads/weak-reads.ts';
import { eventsOf } from '../../../checkers/history/events.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';

/** The verdict on a write of 1, and final reads such as `n1 null, n2 fail`. A third word names another key. */
function verdictOn(finalReads: string, guarantees: object) {
  const write = ['invoke', 'ok'].map((type) => [0, type, 'write', { key: 'x', value: 1 }]);
  const reads = finalReads.split(', ').flatMap((read) => {
    const [node, result, key = 'x'] = read.split(' ');
    const fields = { key, node, phase: 'final' };
    const completion =
      result === 'fail' ? [1, 'fail', 'read', fields] : [1, 'ok', 'read', { ...fields, value: JSON.parse(result!) }];
    return [[1, 'invoke', 'read', fields], completion];
  });
  const history = historyOf(eventsOf([...write, ...reads] as never));
  const workload = atReads(workloadNamed('register'), 'eventual');
  const finding = findingRecord(workload.checkers()[0]!.check(history, unlimited));
  const run = { history, workload, run: { reads: 'eventual' }, observations: { guarantees, incidents: [] } };
  return unlessUnconverged(run as never, [finding])[0]!.verdict;
}

test.each([
  ['n1 1, n2 1', 'pass', 'pass'],
  ['n1 null, n2 null', 'violation', 'violation'],
  ['n1 null, n2 fail, n2 null', 'violation', 'violation'],
  ['n1 null, n2 1', 'undecided', 'violation'],
  ['n1 null, n2 fail', 'undecided', 'violation'],
  ['n1 null, n1 null y, n2 null y', 'undecided', 'violation'],
  // A key that has not converged does not excuse another one.
  ['n1 1 y, n2 null y, n1 null, n2 null', 'violation', 'violation'],
  // Both nodes redirect the reads of a key to its owner.
  ['n1 null, n1 null, n2 null y, n2 null y', 'violation', 'violation'],
])('the final reads %s are %s without a bound, and %s with one', (reads, withoutBound, withBound) => {
  expect(verdictOn(reads, {})).toBe(withoutBound);
  expect(verdictOn(reads, { progress: { withinMs: 5000 } })).toBe(withBound);
});

/** The verdicts that are left after a long wait for replicas that stayed apart. */
function afterWaiting(name: string, f: string, finalReads: unknown[]) {
  const writes = [1, 2].flatMap((value) => ['invoke', 'ok'].map((type) => [0, type, f, { key: 'x', value }]));
  const reads = finalReads.flatMap((value, at) => {
    const fields = { key: 'x', node: `n${at + 1}`, phase: 'final' };
    return [
      [1, 'invoke', 'read', fields],
      [1, 'ok', 'read', { ...fields, value }],
    ];
  });
  const history = historyOf(eventsOf([...writes, ...reads] as never));
  const workload = atReads(workloadNamed(name), 'eventual');
  const finding = findingRecord(workload.checkers()[0]!.check(history, unlimited));
  const observations = { guarantees: {}, incidents: [{ kind: 'unconverged', what: 'apart' }] };
  const run = { history, workload, run: { reads: 'eventual' }, observations };
  return unlessUnconverged(run as never, [finding]).map(({ verdict }) => verdict);
}

test.each([
  ['set', 'add', [[1], [2]], []],
  ['set', 'add', [[1], []], ['violation']],
  ['register', 'write', [1, 2], []],
  ['register', 'write', [1, null], ['violation']],
  ['counter', 'add', [1, 2], []],
])('in %s, after two calls of %s, replicas with %j leave %j', (name, f, finalReads, expected) => {
  expect(afterWaiting(name, f, finalReads)).toEqual(expected);
});
