import { count, counted, describeNemesis } from '../../support/format.ts';
import type { RunDot } from './overview.ts';

/** Includes errors, where the run could not be executed. */
export const isFailure = ({ verdict }: Pick<RunDot, 'verdict'>): boolean =>
  verdict === 'violation' || verdict === 'error';

/** Distinguishes runs of one configuration: `seed 42`, or the first names of races. */
export function seedOrRaces({ seed, races }: Pick<RunDot, 'seed' | 'races'>): string {
  if (races === undefined) return `seed ${seed}`;
  const names = races.slice(0, 2).map(({ race }) => race);
  return (races.length > names.length ? [...names, '…'] : names).join(', ') || 'no results';
}

/** `set with kill, seed 42`. */
export const describeConfiguration = (run: RunDot): string =>
  `${run.workload} with ${describeNemesis(run.nemesis)}, ${seedOrRaces(run)}`;

/** `2026-12-22 15:26`, in UTC like the names of run directories. */
export const formatMinute = (iso: string): string => iso.slice(0, 16).replace('T', ' ');

export const failedOf = (runs: readonly RunDot[]): string =>
  `${count(runs.filter(isFailure).length)} of ${count(runs.length)} failed`;

/** `10 passed, 1 running`. */
export function summarizeCell(runs: readonly RunDot[]): string {
  const ended = runs.filter(({ isRunning }) => !isRunning);
  if (ended.length === runs.length) return summarizeEnded(runs);
  const running = `${count(runs.length - ended.length)} running`;
  return ended.length === 0 ? running : `${summarizeEnded(ended)}, ${running}`;
}

/** Reports only the most severe outcome: `1 of 10 failed`, else `3 of 10 undecided`, else `10 passed`. */
function summarizeEnded(runs: readonly RunDot[]): string {
  if (runs.some(isFailure)) return failedOf(runs);
  const undecided = runs.filter(({ verdict }) => verdict !== 'pass').length;
  return undecided > 0 ? `${count(undecided)} of ${count(runs.length)} undecided` : `${count(runs.length)} passed`;
}

/** `3 of 30 runs failed`, with `so far` for a campaign in progress. */
export function summarizeRuns(runs: readonly RunDot[], isFinished = true): string {
  if (runs.length === 0) return 'No runs yet';
  if (!isFinished) return `${failedSoFar(runs)} so far`;
  const failed = runs.filter(isFailure).length;
  if (failed > 0) return `${count(failed)} of ${counted(runs.length, 'run')} failed`;
  const passed = runs.filter(({ verdict }) => verdict === 'pass').length;
  if (passed === runs.length) return runs.length === 1 ? 'The run passed' : `All ${counted(runs.length, 'run')} passed`;
  return `No run failed, ${count(runs.length - passed)} of ${count(runs.length)} undecided`;
}

function failedSoFar(runs: readonly RunDot[]): string {
  const failed = runs.filter(isFailure).length;
  return failed === 0 ? 'No failure' : `${count(failed)} of ${counted(runs.length, 'run')} failed`;
}

/** The kinds of failure, most frequent first: `lost write in 2 runs, stale read in 1`. */
export function summarizeFailureKinds(runs: readonly RunDot[]): string {
  const byKind = Map.groupBy(runs.filter(isFailure), ({ kind }) => kind);
  const kinds = [...byKind].sort(([, a], [, b]) => b.length - a.length);
  return kinds
    .map(([kind, { length }], i) => `${kind} in ${i === 0 ? counted(length, 'run') : count(length)}`)
    .join(', ');
}

export const describeRestated = (kinds: readonly string[]): string =>
  `The same operations also show as: ${kinds.join(', ')}.`;

/** `lost-write in 3 runs`, for each accepted finding that a run showed. */
export function summarizeAccepted(runs: readonly RunDot[]): string[] {
  const names = Map.groupBy(
    runs.flatMap(({ accepted = [] }) => accepted),
    (name) => name,
  );
  return [...names].map(([name, { length }]) => `${name} in ${counted(length, 'run')}`);
}

/** The runs, and the kept findings that did not pass. */
export function summarizeCampaign(
  runs: readonly RunDot[],
  campaign: { readonly endedAt?: string; readonly kept?: readonly Pick<RunDot, 'verdict'>[] } | undefined,
): string {
  const { kept = [] } = campaign ?? {};
  const open = kept.filter(({ verdict }) => verdict !== 'pass');
  const outcome = open.some(isFailure) ? 'failed' : 'undecided';
  const { length } = outcome === 'failed' ? open.filter(isFailure) : open;
  const ofRuns = summarizeRuns(runs, campaign === undefined || campaign.endedAt !== undefined);
  return length === 0 ? ofRuns : `${counted(length, 'kept finding')} ${outcome}. ${ofRuns}`;
}
