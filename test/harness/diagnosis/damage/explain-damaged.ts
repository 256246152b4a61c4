import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { readHistory } from '../../../../checkers/history/format.ts';
import type { History } from '../../../../checkers/history/history.ts';
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { monotonicMs } from '../../../../checkers/parallel/runtime.ts';
import { checkFile } from '../../../../harness/cli/check/check-file.ts';
import { diagnosisOf } from '../../../../harness/cli/check/diagnosis.ts';
import { formatCheckedFile } from '../../../../harness/cli/check/print.ts';
import { checksOfRun } from '../../../../harness/cli/check/run-checks.ts';
import { diagnoseOrThrow } from '../../../../harness/diagnosis/diagnose.ts';
import { opAt } from '../../../../harness/diagnosis/operation-index.ts';
import { factsOf } from '../../../../harness/diagnosis/run-facts.ts';
import { html } from '../../../../harness/report/html.ts';
import { issueMarkdown } from '../../../../harness/report/issue/issue.ts';
import { sceneOf } from '../../../../harness/report/page/first-screen/scene.ts';
import { subjectOf } from '../../../../harness/report/page/first-screen/subject.ts';
import { readRunFiles } from '../../../../harness/report/run-files.ts';
import { runSummary } from '../../../../harness/report/run-text.ts';
import type { RunOutcome } from '../../../../harness/run/check-run.ts';
import { conclude } from '../../../../harness/run/verdict/conclude.ts';
import { verdictOf } from '../../../../harness/run/verdict/verdict.ts';
import { type Diagnosis, diagnosisSchema } from '../../../../harness/store/diagnosis.ts';
import { writeRunRecord, writeSchedule } from '../../../../harness/store/layout.ts';
import { files } from '../../../../harness/store/names.ts';
import { writeObservations } from '../../../../harness/store/observations.ts';
import type { VerdictRecord } from '../../../../harness/store/run-record.ts';
import { defined } from '../../../../harness/support/defined.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import { workloadNamed } from '../../../../harness/workloads/catalogue.ts';
import { sweep } from '../../../checkers/sweep.ts';
import { nightlyOr } from '../../../support/nightly.ts';
import { findingsBy } from '../../store/sample-run.ts';
import { damaged } from './damage.ts';

export interface CorrectRun extends Pick<RunOutcome, 'record'>, Partial<Pick<RunOutcome, 'observations' | 'schedule'>> {
  readonly history: string;
}

const seeds = Array.from({ length: sweep(25) }, (_, at) => at + 1);
/** Further seeds run only until one gives a violation. */
const minSeeds = sweep(nightlyOr(25, 10));

/** The messages of the guards, which would otherwise hide an error from this test. */
const caughtError = /checker crashed|explanation failed|could not be shown/;

/** Damages the history once for each seed, and explains each violation in every way that a command does. */
export async function explainDamaged(correct: CorrectRun): Promise<void> {
  const { record, schedule, observations } = correct;
  const directory = mkdtempSync(join(tmpdir(), 'faultline-damage-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  // Reading a damaged file prints warnings.
  using _ = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  await writeRunRecord(directory, record);
  if (schedule !== undefined) await writeSchedule(directory, schedule);
  if (observations !== undefined) await writeObservations(directory, observations);
  expect(checked(correct, correct.history).verdict.verdict).not.toBe('violation');

  const lines = correct.history.trim().split('\n');
  const events = lines.map((line): HistoryEvent => JSON.parse(line));
  const errors = new Map<string, string>();
  let violations = 0;
  for (const seed of seeds) {
    if (seed > minSeeds && violations > 0) break;
    const changed = damaged(events, (label) => randomFrom(seed, `${record.workload} ${label}`));
    const text = changed.map((event) => `${JSON.stringify(event)}\n`).join('');
    try {
      const { history, verdict } = checked(correct, text);
      expect(verdict.findings.filter(({ why }) => caughtError.test(why))).toEqual([]);
      if (verdict.verdict !== 'violation') continue;
      violations++;
      writeFileSync(join(directory, files.history), text);
      await explain(correct, history, verdict, directory);
    } catch (error) {
      const { message, stack = '' } = error as Error;
      const place = stack.split('\n    at ', 3).slice(1).join();
      if (!errors.has(place)) errors.set(place, `seed ${seed}: ${stack || message}`);
    }
  }
  expect([...errors.values()].join('\n\n')).toBe('');
  expect(violations).toBeGreaterThan(0);
}

function checked({ record: run, observations, schedule }: CorrectRun, text: string) {
  const read = readHistory(text, { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  const { history } = read;
  const workload = workloadNamed(run.workload);
  const findings = findingsBy(workload.checkers(), history);
  const verdict = observations
    ? verdictOf({ history, run, observations, schedule, workload }, findings)
    : conclude(findings, []);
  return { history, verdict };
}

async function explain(correct: CorrectRun, history: History, plain: VerdictRecord, directory: string): Promise<void> {
  const { record: run, schedule, observations } = correct;
  const facts = factsOf(history, { run, schedule, observations });
  const diagnosis = defined(diagnoseOrThrow({ history, findings: plain.findings, facts }), 'a violation is diagnosed');
  expectWellFormed(diagnosis, history);
  const verdict = { ...plain, diagnosis };
  for (const isBrief of [true, false])
    expect(runSummary({ run, verdict, isBrief, reportPath: files.report })).not.toMatch(caughtError);

  writeFileSync(join(directory, files.verdict), JSON.stringify(verdict));
  const report = await readRunFiles(directory);
  expect(report.problems).toEqual([]);
  expect(html(report, { js: '', css: '' })).toContain('violation');
  expect(issueMarkdown(report, diagnosis)).not.toBe('');
  expect(sceneOf(subjectOf(report, diagnosis), 900).height).toBeGreaterThan(0);

  const path = join(directory, files.history);
  const { signal } = new AbortController();
  const limits = { timeMs: 1e6, sinceMs: monotonicMs(), memoryBytes: 2 ** 33, signal, onSigint: () => undefined };
  const file = await checkFile({ file: path, path, reading: {}, properties: await checksOfRun(path) }, limits);
  const options = { perKey: true, diagnosis: await diagnosisOf(file, path) };
  for (const json of [true, false]) expect(formatCheckedFile(file, { ...options, json })).not.toMatch(caughtError);
}

function expectWellFormed(diagnosis: Diagnosis, history: History): void {
  const { headline, sentence, story, operations, affected, window, otherFailures = [] } = diagnosis;
  expect(diagnosisSchema.parse(JSON.parse(JSON.stringify(diagnosis)))).toEqual(diagnosis);
  const lines = [story, ...otherFailures.map((other) => other.story ?? [])].flat();
  const texts = [headline, sentence, ...otherFailures.map((other) => other.headline), ...lines.map(({ text }) => text)];
  expect(texts.filter((text) => /^$|\bundefined\b|\bNaN\b|\[object /.test(text))).toEqual([]);
  expect(operations.filter(({ operation }) => opAt(history, operation) < 0)).toEqual([]);
  const times = story.map(({ atNs }) => atNs);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(affected.histogram.counts.reduce((sum, count) => sum + count, 0)).toBe(affected.count);
  expect(window.fromNs).toBeLessThan(window.toNs);
}
