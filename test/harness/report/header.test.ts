import { expect, test } from 'vitest';
import { runSummary } from '../../../harness/report/run-text.ts';
import type { RunRecord } from '../../../harness/store/run-record.ts';
import type { VerdictChanges } from '../store/sample-run.ts';
import { sampleRun, sampleVerdict } from '../store/sample-run.ts';

const passed = (checker: string, details?: object) =>
  ({ checker, verdict: 'pass', why: '', operations: [] as number[], details }) as const;

const summary = (run: Partial<RunRecord>, verdict: VerdictChanges = {}): string =>
  runSummary({ run: sampleRun(run), verdict: sampleVerdict({ verdict: 'pass', ...verdict }) }).replaceAll(/\s+/g, ' ');

test('the header has the options and the number of successes', () => {
  const operations = { load: { read: { ok: 3, failed: 1200, unknown: 4 } } };
  expect(summary({ system: 'db', options: { w: '1' }, operations })).toMatch(
    /db w=1 · .* 3 of 1,207 operations succeeded/,
  );
});

test.each(['pass', 'violation'] as const)('a %s of transactions names both levels', (verdict) => {
  const findings = [passed('list-append', { isolation: 'read-committed', strongest: ['snapshot-isolation'] })];
  expect(summary({}, { verdict, findings })).toMatch(/checked: read-committed.*held: snapshot-isolation/);
});

test('replicas are reported to agree only if two of them were compared', () => {
  const findings = [passed('bank'), passed('replicas agree')];
  const status = { applied: 4, digest: 'ab' };
  expect(summary({ nodeInfo: { n1: status, n2: status } }, { findings })).toContain('by bank, replicas agree.');
  expect(summary({ nodeInfo: { n1: status, n2: { id: 'n2' } } }, { findings })).toContain('by bank.');
});

test('oversized responses are reported for every verdict', () => {
  const coverage = [{ name: 'response size', ok: true, what: '63 operations ended with too-large' }];
  expect(summary({}, { verdict: 'undecided', coverage })).toContain('63 operations ended with too-large');
});

test("no control character of the user's text reaches the terminal", () => {
  const text = 'a\u001b[2Jb';
  const run = {
    system: text,
    workload: text,
    nemesis: text,
    bugs: [text],
    options: { [text]: text },
    command: [text],
    operations: { load: { [text]: { ok: 1, failed: 0, unknown: 0 } } },
    faults: [{ name: text, injections: 0, proven: 0, evidence: [] }],
  };
  const findings = [passed(text), { ...passed(text), verdict: 'undecided', why: text } as const];
  expect(summary(run, { findings })).not.toContain('\u001b');
});
