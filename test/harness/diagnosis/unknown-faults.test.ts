import { expect, test } from 'vitest';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { diagnose } from '../../../harness/diagnosis/diagnose.ts';
import { factsOf, type StoredRunInfo } from '../../../harness/diagnosis/run-facts.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';

const second = 1e9;
const call = (process: number, f: string, value: unknown, atSeconds: number) =>
  ['invoke', 'ok'].map((type, at) => ({
    process,
    type,
    f,
    key: 'x',
    node: `n${process + 1}`,
    value: type === 'invoke' && f === 'read' ? null : value,
    time: (atSeconds + 0.1 * at) * second,
  }));
const note = (f: string, value: unknown, atSeconds: number) => [
  { process: 'nemesis', type: 'info', f, value, time: atSeconds * second },
];

/** A read at 9 s misses a write of 7 s. */
function sentenceWith(notes: readonly { time: number }[], run: StoredRunInfo['run'] = undefined): string {
  const stale = [...call(0, 'write', 1, 6), ...call(1, 'write', 2, 7), ...call(2, 'read', 1, 9)];
  const events = [...notes, ...stale]
    .sort((a, b) => a.time - b.time)
    .map((event, index) => ({ index, ...event }) as HistoryEvent);
  const history = historyOf(events);
  const findings = [findingRecord(linearizable('register').check(history, unlimited))];
  return diagnose({ history, findings, facts: factsOf(history, { run, schedule: undefined }) })!.sentence;
}

const recordedRun = { nodes: ['n1', 'n2', 'n3'], phases: [], concurrency: 3 };
const n1 = { target: { nodes: ['n1'] } };

test('claims that no fault was active only if that is known', () => {
  expect(sentenceWith([], recordedRun)).toBe('Seen at 9.100 s on n3. No fault was injected.');
  expect(sentenceWith([])).toBe('Seen at 9.100 s on n3.');
  expect(sentenceWith(note('start', 'isolated n1', 1))).toBe('Seen at 9.100 s on n3.');
  expect(sentenceWith([...note('figure-8-start', {}, 1), ...note('figure-8-stop', {}, 2)])).toBe(
    'Seen at 9.100 s on n3.',
  );
});

test('a fault that had already ended is not reported as active', () => {
  const killed = [...note('kill-start', n1, 1), ...note('kill-stop', n1, 2)];
  expect(sentenceWith(killed)).toBe('Seen at 9.100 s on n3. Faults between 7.000 s and then: none.');
});

test('a violation that precedes every fault says so', () => {
  const killed = [...note('kill-start', n1, 10), ...note('kill-stop', n1, 11)];
  expect(sentenceWith(killed)).toBe('Seen at 9.100 s on n3, before any fault.');
});
