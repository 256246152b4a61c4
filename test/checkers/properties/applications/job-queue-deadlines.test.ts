import { expect, test } from 'vitest';
import { jobQueue, readHistory } from '../../../../checkers/index.ts';
import { unlimited } from '../check-helpers.ts';

const call = (atMs: number, fields: object, completion: object = {}): object[] => [
  { process: 0, type: 'invoke', time: atMs * 1e6, key: 'j', ...fields },
  { process: 0, type: 'ok', time: (atMs + 10) * 1e6, key: 'j', ...fields, ...completion },
];
const submit = (atMs: number, withinMs: unknown = 1000, completion: object = {}) =>
  call(atMs, { f: 'job-submit', value: { effects: 'exactly-once', withinMs } }, completion);
const read = (atMs: number, finished: boolean, phase = 'final') =>
  call(atMs, { f: 'job-status', phase }, { value: { finished, effects: Number(finished) } });
const nemesis = (atMs: number, f: string) => [{ process: 'nemesis', type: 'info', time: atMs * 1e6, f }];

function verdictOf(events: readonly object[]) {
  const parsed = readHistory(events.map((event) => JSON.stringify(event)).join('\n'));
  if (parsed.kind !== 'history') throw new Error(JSON.stringify(parsed.problems));
  return jobQueue().check(parsed.history, unlimited).verdict;
}

const stuck = [...read(5000, false), ...read(6001, false)];

test('the proof of a stuck job is its submission and a read after the deadline', () => {
  expect(verdictOf([...submit(0), ...stuck])).toEqual({
    kind: 'violation',
    why: 'job j was accepted, but was still unfinished 1 s after the faults ended',
    operations: [0, 4],
  });
});

test.each<[string, string, object[][]]>([
  ['finishes in time', 'pass', [submit(0), read(5000, false), read(5900, true)]],
  ['finishes during the load', 'pass', [submit(0), read(100, true, 'load'), read(5000, true)]],
  ['finishes after a late read', 'violation', [submit(0), stuck, read(7000, true)]],
  ['is unfinished again', 'violation', [submit(0), read(100, true, 'load'), stuck]],
  ['has a read that spans the deadline', 'undecided', [submit(0), read(5000, false), read(5995, false)]],
  ['is first seen finished after the deadline', 'undecided', [submit(0), read(5000, false), read(7000, true)]],
  ['is read only during the load', 'undecided', [submit(0), read(100, false, 'load'), read(9000, false, 'load')]],
  ['is submitted in the final phase', 'undecided', [read(5000, false), submit(5500), read(6100, false)]],
  ['was rejected', 'undecided', [submit(0, 1000, { type: 'fail' }), stuck]],
  ['waits for a fault that was not healed', 'undecided', [submit(0), nemesis(4000, 'heal-failed'), stuck]],
  ['meets a new fault', 'undecided', [submit(0), read(5000, false), nemesis(5500, 'kill-start'), read(7000, false)]],
  ['has an invalid deadline', 'undecided', [submit(0, '1s'), read(5000, true)]],
])('a job that %s: %s', (_, kind, events) => {
  expect(verdictOf(events.flat()).kind).toBe(kind);
});

test('a deadline cannot be checked without times', () => {
  const events = [...submit(0), ...read(5000, true)].map((event) => ({ ...event, time: undefined }));
  expect(verdictOf(events)).toMatchObject({ kind: 'undecided', why: expect.stringContaining('events with times') });
});
