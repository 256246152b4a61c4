/** Compares the replays of a run with the rate at which it is known to fail, or stores that rate. */

import { join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { baselineOf, type RunRecords, readRunRecords } from '../findings/replay/baseline.ts';
import { conditionsOf } from '../findings/replay/conditions.ts';
import { doubtsOfReplay, judgeReplays } from '../findings/replay/judge-replays.ts';
import { cleanReplaysNeeded, luckOf } from '../findings/replay/luck.ts';
import { recurs } from '../findings/replay/same-violation.ts';
import { weakerChecks } from '../findings/replay/weaker-checks.ts';
import { writeReport } from '../report/write-report.ts';
import type { RunRequest } from '../run/plan.ts';
import { doubt, isSuspect, mostSeriousFirst } from '../store/doubts.ts';
import { files } from '../store/names.ts';
import { type Reproduction, writeReproduction } from '../store/reproduction.ts';
import type { RunRecord } from '../store/run-record.ts';
import { readSchedule } from '../store/schedule-file.ts';
import { defined } from '../support/defined.ts';
import { counted } from '../support/format.ts';
import { oneLine } from '../support/terminal.ts';

export interface ReplayedRun extends RunRecords {
  readonly infrastructureError?: string | undefined;
}

interface Replays {
  /** The directory of the run that was replayed. */
  readonly directory: string;
  readonly stored: Reproduction | undefined;
  /** The recorded request, as changed by the flags. */
  readonly request: RunRequest;
  /** Without those that were interrupted before a violation. */
  readonly runs: readonly ReplayedRun[];
}

export interface RateComparison {
  readonly lines: readonly string[];
  /** Part of `replay --json`. */
  readonly fix?: {
    readonly confirmed: boolean;
    readonly before: Pick<Reproduction, 'failed' | 'replays'>;
    readonly clean: number;
    readonly luck: number;
    readonly moreNeeded: number;
  };
}

export async function compareWithRate(replays: Replays): Promise<RateComparison> {
  const { directory, stored, request, runs } = replays;
  const original = await failedRunIn(directory);
  if (original === undefined || runs.length === 0) return { lines: [] };
  const rate = stored?.environment === request.environment && stored.failed > 0 ? stored : undefined;
  if (runs.some((run) => run.verdict.verdict === 'violation'))
    return { lines: rate === undefined ? await storeRate(replays, original) : [describeRate(rate)] };
  const weaker = weakerCheckLines(runs, original);
  if (weaker.length > 0) return { lines: weaker };
  if (rate !== undefined) return judgeFix(replays, rate, original);
  return {
    lines: [
      'This may be luck: it is not known how often this run fails here.',
      `To measure that before a fix, replay ${relative('', directory)} with --times 10.`,
    ],
  };
}

/** A simulated replay needs no rate, but it may check less too. */
export async function compareChecks(directory: string, run: ReplayedRun): Promise<RateComparison> {
  const original = run.verdict.verdict === 'violation' ? undefined : await failedRunIn(directory);
  return { lines: original === undefined ? [] : weakerCheckLines([run], original) };
}

async function failedRunIn(directory: string): Promise<RunRecords | undefined> {
  const run = await readRunRecords(directory);
  return run?.verdict.verdict === 'violation' || run?.verdict.suspect !== undefined ? run : undefined;
}

/** Empty unless every replay checked less. */
function weakerCheckLines(runs: readonly ReplayedRun[], original: RunRecords): string[] {
  const reasons = runs.map((run) => weakerChecks(run, baselineOf(original))[0]);
  return reasons.includes(undefined) ? [] : [oneLine(`This says nothing about a fix, because ${reasons[0]}.`)];
}

const describeRate = ({ failed, replays }: Reproduction): string =>
  `Before, ${failed} of ${counted(replays, 'replay')} failed.`;

function judgeFix(replays: Replays, rate: Reproduction, original: ReplayedRun): RateComparison {
  const { directory, request, runs } = replays;
  const baseline = baselineOf(original);
  const all = runs.map((run) =>
    run.infrastructureError === undefined
      ? doubtsOfReplay(run, baseline)
      : [doubt('incomplete', run.infrastructureError)],
  );
  const doubts = mostSeriousFirst(all.flatMap((own) => own.slice(0, 1)));
  const clean = runs.length - doubts.length;
  const luck = luckOf(rate, clean);
  const needed = defined(cleanReplaysNeeded(rate), 'some replay has failed');
  const moreNeeded = Math.max(0, needed - clean);
  const isSameSetup = !hasOtherSettings(replays) && conditionsOf(request).definitions === rate.definitions;
  const isSameProgram = runs.some(({ record }) => testsSame(record, original.record));
  const isUnchanged = isSameSetup && isSameProgram;
  const confirmed = judgeReplays(all, needed) === 'pass' && !isUnchanged;
  const chance = clean === 0 ? '' : ` The chance of ${counted(clean, 'clean replay')} by luck is ${percent(luck)}.`;
  const lines = [describeRate(rate) + chance];
  if (doubts.length > 0) lines.push(oneLine(`${counted(doubts.length, 'replay')} did not count: ${doubts[0]?.what}`));
  if (confirmed && isSameProgram) lines.push('The program is unchanged; only its definition or its settings differ.');
  if (isUnchanged)
    lines.push('No fix is confirmed: the program and its settings are those that failed. Is the build current?');
  else if (doubts.some(isSuspect)) lines.push('No fix is confirmed: the system looked wrong in a replay.');
  else if (confirmed) lines.push('The fix is confirmed for this run.');
  else if (clean === 0 && doubts.some((one) => one.class === 'blind'))
    lines.push('No fix is confirmed: remove that cause, and replay again.');
  else
    lines.push(
      `To confirm a fix, one command needs more clean replays: replay ${relative('', directory)} with --times ${needed}.`,
    );
  const before = { failed: rate.failed, replays: rate.replays };
  return { lines, fix: { confirmed, before, clean, luck, moreNeeded } };
}

const percent = (probability: number): string =>
  probability < 0.0001 ? 'below 0.01%' : `${Number((100 * probability).toPrecision(2))}%`;

const recordedRequest = (directory: string): RunRequest => readSchedule(join(directory, files.schedule)).request;

/** The environment is stored with the rate, and no flag changes the faults or the time limit of a stored run. */
function hasOtherSettings({ directory, request }: Replays): boolean {
  const { environment, nemesis, timeLimit } = request;
  return !isDeepStrictEqual({ ...recordedRequest(directory), environment, nemesis, timeLimit }, request);
}

/** False if the runs do not record their programs. */
const testsSame = ({ tested = [] }: RunRecord, original: RunRecord): boolean =>
  tested.length > 0 && isDeepStrictEqual(tested, original.tested);

/** One replay is no measurement. A stored rate stays, because later replays may follow half of a fix. */
async function storeRate(replays: Replays, original: ReplayedRun): Promise<string[]> {
  const { directory, stored, request, runs } = replays;
  const kind = (original.verdict.diagnosis ?? original.verdict.suspect)?.kind;
  const checked = runs.filter(({ infrastructureError }) => infrastructureError === undefined);
  const failed = checked.filter(({ verdict }) => kind !== undefined && recurs(verdict, { kind })).length;
  if ((stored?.failed ?? 0) > 0 || hasOtherSettings(replays) || checked.length < 2 || failed === 0) return [];
  const rate = { failed, replays: checked.length };
  try {
    await writeReproduction(directory, { version: 2, ...rate, ...conditionsOf(request) });
    await writeReport(directory);
  } catch (error) {
    // The run may be in another user's store.
    return [oneLine(`The rate could not be stored with the run: ${(error as Error).message}`)];
  }
  return [`To confirm a fix, replay ${relative('', directory)} with --times ${cleanReplaysNeeded(rate)}.`];
}
