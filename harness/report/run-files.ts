import { existsSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import type { History } from '../../checkers/history/history.ts';
import { progressTestFault } from '../../nemesis/minority.ts';
import { currentDiagnosis } from '../diagnosis/diagnose.ts';
import { factsOf } from '../diagnosis/run-facts.ts';
import type { Diagnosis } from '../store/diagnosis.ts';
import { readRunRecord, readVerdictRecord } from '../store/layout.ts';
import { files } from '../store/names.ts';
import { observationsIn, readObservations } from '../store/observations.ts';
import { readActions } from '../store/read-actions.ts';
import type { ReadResult, RunRecord, VerdictRecord } from '../store/run-record.ts';
import { readRequests } from '../store/violation-record.ts';
import { type CollectOptions, collectHistoryData, type HistoryData } from './collect.ts';
import { bandsOf } from './data/bands.ts';
import { type FeedView, linkedOperations } from './data/feed.ts';
import type { Report } from './data/report.ts';
import { withDiagnosis } from './diagnosed.ts';
import { untimedNote, withDrawnTimes } from './drawn-times.ts';
import { explainerOf } from './explainer.ts';
import { feedViewsOf } from './feed/views.ts';
import { readIssueFacts } from './issue/read-facts.ts';
import { describeIsolationLevels } from './levels.ts';
import { linearizationsOf } from './linearizations.ts';
import { inspectionOfHistory, readInspection } from './read-inspection.ts';
import { readRunHistory } from './read-run-history.ts';
import { similarFailures } from './similar-failures.ts';

const leftOut = 'this run has no timeline: its history was pruned, or its worker did not send it';

/** Reads a run directory. A missing or corrupt file never throws; unreadable files are listed in `problems`. */
export async function readRunFiles(directory: string): Promise<Report> {
  const problems: string[] = [];
  const run = recordOf(files.run, await readRunRecord(directory), problems);
  const storedVerdict = recordOf(files.verdict, await readVerdictRecord(directory), problems);
  const observations = recordOf(files.observations, await readObservations(directory), problems);
  const requests = recordOf(files.requests, await readRequests(directory), problems);
  const read = await readRunHistory(join(directory, files.history));
  const isLeftOut = run?.leftOut?.includes(files.history) === true;
  problems.push(...(isLeftOut ? [leftOut] : read.problems));
  const { verdict, ...more } = withDiagnosis(read.history, storedVerdict, {
    explain: await explainerOf(run),
    run,
    observations,
    schedule: await readActions(directory),
  });
  const feeds = feedViewsOf(withDrawnTimes(read.history), verdict?.findings ?? [], verdict?.diagnosis?.operations);
  const collected = collectHistoryData(read.history, collectOptions(run, verdict, feeds));
  const diagnosis = verdict?.diagnosis;
  const issue = more.issue && { ...more.issue, ...(await readIssueFacts(directory, run?.nodes ?? [], problems)) };
  return assemble({
    ...more,
    ...(issue && { issue }),
    feeds,
    orders: linearizationsOf(read.history, verdict, collected.operations),
    similar: diagnosis === undefined ? [] : await similarFailures(directory, diagnosis.kind),
    ...(existsSync(join(directory, files.schedule)) ? { replay: replayCommand(directory) } : {}),
    title: run === undefined ? basename(directory) : `${run.system} · ${run.workload} · ${run.nemesis}`,
    run,
    verdict,
    problems,
    collected: isLeftOut ? { ...collected, counts: run.operations } : collected,
    ...(await readInspection(directory, { run, verdict, history: read.history, observations, requests })),
  });
}

/** The run and its current diagnosis, without the rest of the report, in which an error must not stop the caller. */
export async function readDiagnosedRun(
  directory: string,
): Promise<{ readonly run: RunRecord | undefined; readonly diagnosis: Diagnosis | undefined }> {
  const run = recordOf(files.run, await readRunRecord(directory), []);
  const verdict = recordOf(files.verdict, await readVerdictRecord(directory), []);
  if (verdict?.verdict !== 'violation') return { run, diagnosis: undefined };
  const { history } = await readRunHistory(join(directory, files.history));
  const stored = { run, schedule: await readActions(directory), observations: await observationsIn(directory) };
  const failed = {
    history,
    findings: verdict.findings,
    facts: factsOf(history, { ...stored, explain: await explainerOf(run) }),
  };
  return { run, diagnosis: currentDiagnosis(verdict.diagnosis, failed) };
}

/** Builds the report of an imported history, for `faultline check`. */
export function reportOfHistory(imported: History, title: string, storedVerdict: VerdictRecord): Report {
  const history = withDrawnTimes(imported);
  const { verdict, ...more } = withDiagnosis(history, storedVerdict, { run: undefined, schedule: undefined });
  const feeds = feedViewsOf(history, storedVerdict.findings, verdict?.diagnosis?.operations);
  const collected = collectHistoryData(history, collectOptions(undefined, verdict, feeds));
  const problems = history.timed ? [] : [untimedNote];
  return assemble({
    title,
    run: undefined,
    verdict,
    problems,
    collected,
    ...more,
    feeds,
    orders: linearizationsOf(history, verdict, collected.operations),
    logs: [],
    inspection: inspectionOfHistory(history, verdict),
    similar: [],
  });
}

interface Parts
  extends Pick<
    Report,
    | 'title'
    | 'run'
    | 'verdict'
    | 'isolation'
    | 'spans'
    | 'feeds'
    | 'orders'
    | 'logs'
    | 'inspection'
    | 'similar'
    | 'replay'
    | 'issue'
  > {
  readonly problems: string[];
  readonly collected: HistoryData;
}

function assemble({ collected, problems, ...parts }: Parts): Report {
  const { operations, total, counts, notes } = collected;
  const endNs = Math.max(collected.endNs, ...(parts.run?.phases ?? []).map((phase) => phase.endNs ?? 0));
  if (total > operations.length) {
    problems.push(`${operations.length} of ${total} operations are in this page; the history file has them all`);
  }
  const levels = describeIsolationLevels([
    ...(parts.verdict?.findings ?? []),
    ...(parts.isolation ? [parts.isolation] : []),
  ]);
  const bands = bandsOf(notes, endNs);
  const progressTest = parts.run && bands.find(({ fault }) => fault === progressTestFault);
  const report = { ...parts, levels, problems, operations, total, counts, bands, endNs };
  return progressTest === undefined ? report : { ...report, progressTestNs: progressTest.startNs };
}

function collectOptions(
  run: RunRecord | undefined,
  verdict: VerdictRecord | undefined,
  feeds: readonly FeedView[],
): CollectOptions {
  const involved = new Set([
    ...linkedOperations(feeds),
    ...(verdict?.findings ?? []).flatMap((finding) => finding.operations),
    ...(verdict?.diagnosis?.operations ?? []).map(({ operation }) => operation),
  ]);
  const phases = run?.phases ?? [];
  const phaseAt = (atNs: number): string | undefined =>
    phases.findLast((phase) => phase.startNs <= atNs && atNs <= (phase.endNs ?? Number.POSITIVE_INFINITY))?.name;
  return { involved, phaseAt };
}

function recordOf<T>(name: string, read: ReadResult<T>, problems: string[]): T | undefined {
  if (read.ok) return read.record;
  if (!read.missing) problems.push(`${name} cannot be read: ${read.problem}`);
  return undefined;
}

const replayCommand = (directory: string): string[] => ['npx', 'faultline', 'replay', relative('', directory)];
