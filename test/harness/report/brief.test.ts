import { expect, test } from 'vitest';
import { briefLine } from '../../../harness/report/brief.ts';
import { runSummary } from '../../../harness/report/run-text.ts';
import { sampleRun, sampleVerdict } from '../store/sample-run.ts';

const filler = 'and so on '.repeat(15).trim();

test.each([
  ['a short note', 'a short note'],
  ['two\n  lines', 'two lines'],
  [`n1 writes a.db; it may hold data; ${filler}`, 'n1 writes a.db; it may hold data (see the report)'],
  [`role 'db': ${filler}`, `role 'db': ${'and so on '.repeat(8)}and… (see the report)`],
  ['x'.repeat(200), `${'x'.repeat(96)}… (see the report)`],
])('%s becomes one line', (text, expected) => {
  expect(briefLine('note  ', text, 'report')).toBe(`note  ${expected}`);
});

const skippedFaults = Array.from({ length: 14 }, (_, at) => ({ name: `fault-${at}`, reason: 'no', remedy: 'do this' }));
const parts = {
  run: sampleRun({ skippedFaults }),
  verdict: sampleVerdict({ verdict: 'pass', notes: [`first; ${filler}`, `second; ${filler}`] }),
};

test('a summary has one line for each note, and one for the skipped faults', () => {
  const text = runSummary({ ...parts, reportPath: 'report.html' });
  expect(text).toContain('\n\nnote       first (see the report)\nnote       second (see the report)\n\n');
  expect(text).toMatch(/\n\nskipped +fault-0, .* and \d+ more \(reasons in the report\)\n\n/);
});

test('without a report, a summary has the details', () => {
  const text = runSummary(parts);
  expect(text).toContain(`first; ${filler}\n`);
  expect(text).toContain('remedy: do this');
});
