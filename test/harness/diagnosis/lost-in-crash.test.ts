import { expect, test } from 'vitest';
import { judge } from '../../../checkers/checker.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import { diagnose } from '../../../harness/diagnosis/diagnose.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import { workloadNamed } from '../../../harness/workloads/catalogue.ts';

const crash = ['power-start', 'power-stop'].map((f) => ({
  process: 'nemesis',
  type: 'info',
  f,
  value: { target: { nodes: ['n1'] } },
}));

function operation(f: string, value: unknown, type = 'ok', phase = 'load') {
  const common = { process: 0, f, key: 'k', node: 'n1', phase };
  return [
    { ...common, type: 'invoke', ...(f !== 'read' && { value }) },
    { ...common, type, value },
  ];
}

function diagnosisOf(workload: string, ...events: object[][]) {
  const lines = events.flat().map((event, at) => `${JSON.stringify({ ...event, time: at * 1e8 })}\n`);
  const read = readHistory(lines.join(''), { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  const { history } = read;
  const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => 0 };
  const findings = judge(workloadNamed(workload).checkers(), history, limits).map(findingRecord);
  const { headline, kind, story } = diagnose({
    history,
    findings,
    facts: factsOf(history, { run: undefined, schedule: undefined }),
  })!;
  return { headline, kind, story: story.map(({ text }) => text).join('\n') };
}

test('an element that is missing after a crash was lost, also without final reads', () => {
  const { headline, story } = diagnosisOf(
    'set',
    operation('add', 1),
    crash,
    operation('add', 2, 'fail'),
    operation('read', []),
  );
  expect(headline).toBe('An acknowledged write of k was lost');
  expect(story).toContain('1 is missing');
});

test('the example of a stale read is never a failed addition', () => {
  const { headline, story } = diagnosisOf(
    'set',
    operation('add', 1),
    operation('add', 2, 'fail'),
    operation('read', []),
  );
  expect(headline).toBe('Stale read at n1');
  expect(story).toContain('1 is missing');
});

test('a write that no read returns after a crash is called lost', () => {
  const before = [operation('write', 1), operation('write', 2), crash, operation('read', 1)];
  const hidden = diagnosisOf('register', ...before, operation('write', 3), operation('read', 3, 'ok', 'final'));
  expect(hidden).toMatchObject({ headline: 'A write of k was lost', kind: 'stale read' });
  expect(hidden.story).toMatch(/writes 2.*\nn1 is killed/);
  const late = diagnosisOf('register', ...before, operation('read', 2));
  expect(late.headline).toBe('Stale read at n1');
  const proven = diagnosisOf('register', ...before, operation('read', 1, 'ok', 'final'));
  expect(proven.headline).toBe('An acknowledged write of k was lost');
});

test('the story of a lost element has the crash after its last sighting, and not an earlier one', () => {
  const others = [2, 3, 4, 5, 6, 7].flatMap((element) => operation('add', element, 'fail'));
  const events = [
    operation('add', 1),
    crash,
    others,
    operation('read', [1]),
    crash,
    operation('read', [], 'ok', 'final'),
  ];
  expect(diagnosisOf('set', ...events).story).toMatch(
    /adds 1.*\n.*contains 1\nn1 is killed.*\n.*restarted\n.*1 is missing$/,
  );
});

test('a grant of a free lock with an old token is not called a second holder', () => {
  const grant = (owner: string, token: number) => [
    ...operation('acquire', { owner, ttlMs: 60_000 }).map((event, at) => ({ ...event, ...(at && { result: token }) })),
    ...operation('release', { owner, token }).map((event, at) => ({ ...event, ...(at && { result: true }) })),
  ];
  const { headline, story } = diagnosisOf('lock', grant('a', 1), grant('b', 2), crash, grant('c', 1));
  expect(headline).toBe('Fencing tokens of k went backwards');
  expect(story).toMatch(/token 2.*killed.*token 1/s);
});
