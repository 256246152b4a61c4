import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { formatCheckedFile } from '../../../harness/cli/check/print.ts';
import { fallbackDiagnosis } from '../../../harness/diagnosis/fallback.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { withAllFaults } from '../../../harness/diagnosis/story.ts';
import { runSummary } from '../../../harness/report/run-text.ts';
import { failuresIn } from '../../../harness/store/diagnosis.ts';
import { defined } from '../../../harness/support/defined.ts';
import { sampleRun, sampleVerdict } from '../store/sample-run.ts';

const broken = <Whole extends object>(whole: Whole, field: keyof Whole): Whole =>
  Object.defineProperty({ ...whole }, field, {
    get() {
      throw new TypeError(`broken ${String(field)}`);
    },
  });

const history = historyOf([{ index: 0, time: 0, process: 0, type: 'invoke', f: 'read' }]);
const line = { atNs: 1e9, text: 'client 0 reads' };

test('a fallback has a failure for each violated checker, and there is none without a violation', () => {
  const passed = { checker: 'a', verdict: 'pass', why: '' } as const;
  const violated = ['b', 'c'].map((checker) => ({ checker, verdict: 'violation', why: `${checker} fails` }) as const);
  expect(failuresIn(fallbackDiagnosis([passed, ...violated], 1e9, new Error('broken')))).toMatchObject([
    { kind: "violation of 'b'", headline: 'b fails; the explanation failed: broken' },
    { kind: "violation of 'c'", headline: 'c fails' },
  ]);
  expect(fallbackDiagnosis([passed], 1e9, new Error('broken'))).toBeUndefined();
});

test('the summary of a run has the verdict if its story throws', () => {
  const finding = { checker: 'mine', verdict: 'violation', why: 'it is wrong' } as const;
  const diagnosis = { ...defined(fallbackDiagnosis([finding], 1e9, ''), 'a violation'), story: [broken(line, 'text')] };
  const summary = runSummary({ run: sampleRun(), verdict: sampleVerdict({ verdict: 'violation', diagnosis }) });
  expect(summary).toMatch(/^violation: it is wrong.*\nThe story could not be shown: broken text\n.*\nrepeat /s);
});

test('check prints the verdict if its table of operations throws', () => {
  const verdict = broken({ kind: 'violation', why: 'it is wrong', operations: [0] } as const, 'operations');
  const checked = { file: 'a.edn', verdict, results: [], history, parseMs: 0, checkMs: 0 };
  expect(formatCheckedFile(checked, { json: false, perKey: false })).toBe(
    'violation  a.edn\n\n  The explanation could not be shown: broken operations\n\n',
  );
});

test('a shrunk run keeps its story if its other faults cannot be described', () => {
  const facts = broken(factsOf(history, { run: undefined, schedule: undefined }), 'schedule');
  expect(withAllFaults([line], facts).map(({ text }) => text)).toEqual([
    line.text,
    'the other faults could not be shown: broken schedule',
  ]);
});
