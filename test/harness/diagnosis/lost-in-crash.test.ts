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
  const { headline, story } = diagnose({
    history,
    findings,
    facts: factsOf(history, { run: undefined, schedule: undefined }),
  })!;
  return { headline, story: story.map(({ text }) => text).join('\n') };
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

test('a value that is older after a crash is a lost write, although a later write hides it', () => {
  const before = [operation('write', 1), operation('write', 2), crash, operation('read', 1)];
  const after = [operation('write', 3), operation('read', 3, 'ok', 'final')];
  const { headline, story } = diagnosisOf('register', ...before, ...after);
  expect(headline).toBe('An acknowledged write of k was lost');
  expect(story).toContain('writes 2');
  expect(diagnosisOf('register', ...before, operation('read', 2), ...after).headline).toBe('Stale read at n1');
});

test('so is a write that overlapped a swap, whose expected value shows that the write came second', () => {
  const [swapStart, swapEnd] = operation('cas', [1, 2]).map((event) => ({ ...event, process: 1 }));
  const overlap = [swapStart!, ...operation('write', 3), swapEnd!];
  const after = [operation('read', 2), operation('write', 4), operation('read', 4, 'ok', 'final')];
  const { headline, story } = diagnosisOf('register', operation('write', 1), overlap, crash, ...after);
  expect(headline).toBe('An acknowledged write of k was lost');
  expect(story).toContain('writes 3');
});
