import type { CiCase, CiResults } from '../../report/ci/results.ts';
import { invariantDetails } from '../../report/story-text.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import { invariantsIn } from '../../store/invariants.ts';
import type { CheckedFile } from './check-file.ts';

const group = 'faultline.check';

export const caseOfFile = (
  { file, verdict, results, parseMs, checkMs }: CheckedFile,
  diagnosis?: Diagnosis,
): CiCase => ({
  group,
  name: file,
  verdict: verdict.kind,
  seconds: (parseMs + checkMs) / 1000,
  headline: verdict.kind === 'pass' ? '' : verdict.why,
  explanation: invariantDetails(invariantsIn(results), diagnosis),
  details: results.map((answer) => `${answer.checker}: ${answer.verdict.kind}`),
});

export const caseOfInvalidFile = (file: string): CiCase => ({
  group,
  name: file,
  seconds: 0,
  details: [],
  verdict: 'error',
  headline: 'the file cannot be read; see standard error for details',
});

/** Each file that did not pass is a problem. */
export const resultsOfFiles = (cases: readonly CiCase[], startedAt: Date): CiResults => ({
  title: 'faultline check',
  startedAt,
  cases,
  problems: cases.flatMap(({ name, verdict, headline }) =>
    verdict === 'pass' ? [] : [{ verdict, title: `${verdict}: ${name}`, text: headline }],
  ),
});
