import { expect, test } from 'vitest';
import type { Checker } from '../../../checkers/checker.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { listings } from '../../../checkers/properties/listings/listings.ts';
import { definiteHoldOverlap } from '../../../checkers/properties/locks/definite-hold.ts';
import { diagnose } from '../../../harness/diagnosis/diagnose.ts';
import { factsOf, type StoredRunInfo } from '../../../harness/diagnosis/run-facts.ts';
import { formatStory } from '../../../harness/diagnosis/story.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';

function diagnosisOf(checker: Checker, events: readonly object[], stored: Partial<StoredRunInfo> = {}) {
  const parsed = readHistory(events.map((event) => `${JSON.stringify(event)}\n`).join(''), { format: 'jsonl' });
  if (parsed.kind !== 'history') throw new Error(JSON.stringify(parsed.problems));
  const { history } = parsed;
  const facts = factsOf(history, { run: undefined, schedule: undefined, ...stored });
  const diagnosis = diagnose({ history, findings: [findingRecord(checker.check(history, unlimited))], facts })!;
  return { ...diagnosis, lines: formatStory(diagnosis.story) };
}

type Call = readonly [fromS: number, toS: number, request: object, response?: object];

const timed = (...calls: readonly Call[]) =>
  calls
    .flatMap(([fromS, toS, request, response], process) => [
      { process, node: 'n1', ...request, type: 'invoke', time: fromS * 1e9 },
      { process, node: 'n1', ...request, type: 'ok', ...response, time: toS * 1e9 },
    ])
    .sort((a, b) => a.time - b.time);

const untimed = (...calls: readonly (readonly [f: string, value: unknown])[]) =>
  calls.flatMap(([f, value]) => ['invoke', 'ok'].map((type) => ({ process: 0, type, f, value })));

const killedAt = (seconds: number): Partial<StoredRunInfo> => ({
  run: { nodes: ['n1'], phases: [], concurrency: 3 },
  schedule: { leaders: [], actions: [{ kind: 'kill', node: 'n1', atMs: seconds * 1e3, untilMs: seconds * 1e3 + 100 }] },
});

const conflict = timed(
  [1, 2, { f: 'cas', key: 'x', value: [null, 1] }, { result: true }],
  [1.5, 3, { f: 'cas', key: 'x', value: [null, 2] }, { type: 'info', error: 'HTTP 202' }],
  [8, 9, { f: 'read', key: 'x' }, { value: 2, result: { version: 'r2' } }],
);

test('a conflict before the first fault is shown with both swaps, and without the fault', () => {
  const { lines, sentence, association } = diagnosisOf(linearizable('kv'), conflict, killedAt(5));
  expect(lines.slice(1)).toEqual([
    '1.500 s  client 1 swaps null for 2 in x at n1: unknown (HTTP 202)',
    '2.000 s  client 0 swaps null for 1 in x at n1: true',
    '9.000 s  client 2 reads x at n1: 2 (version r2)',
  ]);
  expect(sentence).toBe('Seen at 9.000 s on n1. The writes that caused it had ended by 3.000 s, before any fault.');
  expect(association).not.toHaveProperty('fault');
});

test('a fault during the conflicting writes is shown', () => {
  const { lines, sentence } = diagnosisOf(linearizable('kv'), conflict, killedAt(2.5));
  expect(lines).toContain('2.500 s  n1 is killed');
  expect(sentence).toMatch(/ended by 3.000 s. Faults between 1.000 s and then: kill/);
});

test('a fault between a write and the read that misses it is shown', () => {
  const events = timed([1, 2, { f: 'write', key: 'x', value: 1 }], [8, 9, { f: 'read', key: 'x' }, { value: null }]);
  expect(diagnosisOf(linearizable('kv'), events, killedAt(5)).lines).toContain('5.000 s  n1 is killed');
});

const write = (value: unknown) => ({ f: 'write', key: 'x', value });
const swap = (from: unknown, to: unknown) => ({ f: 'cas', key: 'x', value: [from, to] });
const read = { f: 'read', key: 'x' };

test('a timed-out swap without a rival does not hide a later fault', () => {
  const events = timed(
    [1, 2, write(1)],
    [2.5, 3, swap(1, 2), { type: 'info' }],
    [4, 5, write(3)],
    [6, 7, read, { value: 3 }],
    [20, 21, read, { value: 2 }],
  );
  const { lines, sentence } = diagnosisOf(linearizable('kv'), events, killedAt(10));
  expect(lines).toContain('10.000 s  n1 is killed');
  expect(sentence).not.toContain('before any fault');
});

test.for<Call>([
  [1.5, 9, read, { value: 2 }],
  [8, 9, swap(2, 4), { type: 'info' }],
])('a write is not called lost if another operation may have seen it (%#)', (other) => {
  const events = timed([0, 1, write(1)], [2, 3, write(2)], [4, 5, read, { value: 1 }], [6, 7, swap(1, 3)], other);
  expect(diagnosisOf(linearizable('kv'), events).headline).not.toContain('lost');
});

test('a failed write does not explain a read by its type', () => {
  const events = timed([1, 2, write('1'), { type: 'fail' }], [3, 4, read, { value: 1 }]);
  expect(diagnosisOf(linearizable('kv'), events).sentence).not.toContain('types');
});

test('a lease that waited counts from its grant', () => {
  const acquire = (owner: string) => ({
    f: 'acquire',
    key: 'l',
    value: { owner, ttlMs: 1000, waitMs: 500, startsAt: 'grant' },
  });
  const events = timed([1, 1.4, acquire('a'), { result: 1 }], [1.5, 1.6, acquire('b'), { result: 2 }]);
  expect(diagnosisOf(linearizable('fenced-mutex'), events).lines).toContain(
    '2.400 s  the lease of 1 s, granted at 1.400 s, is due to end',
  );
});

test('a scan in the order of UTF-8 is in order', () => {
  const keys = ['a\uff21', 'a\u{1f600}'];
  const events = timed(...keys.map((key, at): Call => [at, at + 0.5, { f: 'write', key, value: 1 }]), [
    3,
    4,
    { f: 'scan-prefix', value: { scan: 1, prefix: 'a', cursor: null } },
    { value: keys.map((key) => [key, 1]), result: { cursor: null } },
  ]);
  const parsed = readHistory(events.map((event) => JSON.stringify(event)).join('\n'));
  expect(parsed.kind === 'history' && listings().check(parsed.history, unlimited).verdict.kind).toBe('pass');
});

test('only the log events of the nodes involved are shown', () => {
  const logOf = (...timesNs: number[]) => ({ state: 'read', arrivals: [], eventsNs: { compacted: timesNs } }) as const;
  const observations = { logs: { matches: [], nodes: { n1: logOf(0.5e9, 4e9, 10e9), n2: logOf(5e9) } } };
  const { lines } = diagnosisOf(linearizable('kv'), conflict, { observations });
  expect(lines.filter((line) => line.includes('logs'))).toEqual(["4.000 s  n1 logs the event 'compacted'"]);
});

test.each([
  [{ result: true }, /releases x at n1: .* \(in progress since 3.000 s\)$/],
  [{ type: 'info' }, /releases x at n1: no response$/],
])("two grants are shown with the former holder's release, which ends with %o", (response, line) => {
  const request = (f: string, owner: string) => ({ f, key: 'x', value: { owner, ttlMs: 60_000 } });
  const events = timed(
    [1, 2, request('acquire', 'a'), { result: 1 }],
    [3, 8, request('release', 'a'), response],
    [4, 5, request('acquire', 'b'), { result: 2 }],
    [6, 7, request('acquire', 'c'), { result: 3 }],
  );
  expect(diagnosisOf(definiteHoldOverlap(), events).lines).toContainEqual(expect.stringMatching(line));
});

test('a scan that repeats one key and skips another is told twice, each time with its key', () => {
  const write = (at: number, key: string): Call => [at, at + 0.5, { f: 'write', key, value: at }];
  const page = (at: number, cursor: unknown, keys: string[], next: unknown): Call => [
    at,
    at + 0.5,
    { f: 'scan-prefix', value: { scan: 1, prefix: 'k', cursor } },
    { value: keys.map((key) => [key]), result: { cursor: next } },
  ];
  const pages = [page(4, null, ['k1'], 1), page(5, 1, ['k1'], 2), page(6, 2, ['k3'], null)];
  const { headline, otherFailures } = diagnosisOf(
    listings(),
    timed(write(1, 'k1'), write(2, 'k2'), write(3, 'k3'), ...pages),
  );
  expect(headline).toBe('A scan returned a key, k1, twice');
  expect(otherFailures).toMatchObject([{ headline: 'A scan missed k2, a key that existed throughout' }]);
  expect(formatStory(otherFailures![0]!.story!).join('\n')).toMatch(
    /writes 2 to k2.*k1 \(more.*k3 .*; k2 was skipped$/s,
  );
});

test('a history without keys is told without one, and with its own values', () => {
  const events = untimed(['write', 'Paris'], ['write', 'New York'], ['read', 'Paris']);
  expect(diagnosisOf(linearizable('register'), events).story.map(({ text }) => text)).toEqual([
    'client 0 writes Paris: ok',
    'client 0 writes New York: ok',
    'client 0 reads: Paris, already overwritten by New York',
  ]);
});

test('a value that was written with another type is shown with that write', () => {
  const { story, sentence } = diagnosisOf(linearizable('register'), untimed(['write', 1], ['read', '1']));
  expect(story.map(({ text }) => text)).toEqual(['client 0 writes 1: ok', 'client 0 reads: "1"']);
  expect(sentence).toContain('"1" was read and 1 was written, but values of different types are never equal.');
});
