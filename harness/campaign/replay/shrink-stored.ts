/** Shrinks a stored run within a time limit, measures how often the result fails, and keeps it in the store. */

import { join } from 'node:path';
import { factsOf } from '../../diagnosis/run-facts.ts';
import { formatStory, withAllFaults } from '../../diagnosis/story.ts';
import { readRunHistory } from '../../report/read-run-history.ts';
import { writeReport } from '../../report/write-report.ts';
import { publish, replayCommand } from '../../run/stored-run.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { readSchedule } from '../../schedule/schedule-file.ts';
import { limitMs as loadMsOf } from '../../schedule/times.ts';
import type { OtherFailure, StoryLine } from '../../store/diagnosis.ts';
import { readRunRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { observationsIn } from '../../store/observations.ts';
import { readActions } from '../../store/read-actions.ts';
import { type Cause, writeReproduction } from '../../store/reproduction.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { defined } from '../../support/defined.ts';
import { counted, shellCommand } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import { sizeOf } from '../simulate/shrink-failure.ts';
import { formatSize, type ShrinkStop, type ShrunkRun } from '../simulate/shrink-seed.ts';
import type { Replayer } from './attempts.ts';
import { conditionsOf } from './conditions.ts';
import type { Rate } from './luck.ts';
import { measure } from './measure.ts';
import { momentsOf, momentsOfReplay } from './moments.ts';
import { recurrenceIn, type Sought } from './same-violation.ts';
import { type SearchResult, searchSmaller } from './search.ts';

export interface FailedRun {
  readonly schedule: Schedule;
  readonly failure: OtherFailure;
  readonly ignores?: NonNullable<Sought['ignores']>;
  /** When the load began, on the clock of the diagnosis. */
  readonly loadNs: number;
}

export interface ShrinkStoredOptions {
  readonly replayer: Replayer;
  readonly store: string;
  /** For the search and the measurement together. */
  readonly limitMs: number;
  /** The number of replays that measure the rate. */
  readonly times: number;
  readonly signal: AbortSignal;
  readonly progress: { show(line: string): void; log(line: string): void };
}

export interface ShrinkOutcome extends Pick<SearchResult, 'replays' | 'failed' | 'error'> {
  /** See `SearchResult.best`. */
  readonly shrunk?: ShrunkRun & { readonly dir: string; readonly report: string };
  readonly stoppedEarly?: ShrinkStop;
  /** Measured on fresh replays of the result. Absent if none finished. */
  readonly rate?: Rate;
  readonly cause?: Cause;
  /** Only if the result lacks the original's kind of violation. */
  readonly changedKind?: { readonly from: string; readonly to: string };
  /** The duration of the load in the original run and in the result. */
  readonly loadMs?: { readonly from: number; readonly to: number };
  /** Runs that showed another kind of violation. */
  readonly others: readonly { readonly dir: string; readonly headline: string }[];
}

/** A replay may be slower than the one that the estimate comes from. */
const slack = 1.1;
const maxMeasuringShare = 0.4;
const maxToldFaults = 12;

export async function shrinkStored(run: FailedRun, options: ShrinkStoredOptions): Promise<ShrinkOutcome> {
  const { replayer, store, limitMs, times, signal, progress } = options;
  const endMs = monotonicMs() + limitMs;
  const { kind } = run.failure;
  const sought: Sought = { kind, ...(run.ignores && { ignores: run.ignores }) };
  const searchOver = new AbortController();
  let timer = setTimeout(() => searchOver.abort(), limitMs);
  let size = 'no smaller run yet';
  const { best, replays, failed, others, error, estimatedRate, isIncomplete } = await searchSmaller({
    // After a crash, a replay would only wait in vain for the node to recover.
    schedule: kind === 'node crashed' && !run.ignores ? { ...run.schedule, stopsAtCrash: true } : run.schedule,
    sought,
    momentsMs: momentsOf(run.failure, run.schedule, run.loadNs),
    momentsOf: momentsOfReplay,
    replayer,
    signal: AbortSignal.any([signal, searchOver.signal]),
    onReplay: (count) =>
      progress.show(
        `shrinking: ${size}, ${counted(count, 'run')}, ${Math.round((endMs - monotonicMs()) / 1000)} s left`,
      ),
    onBest({ schedule, wallMs }, count) {
      size = formatSize(sizeOf(schedule));
      progress.log(`shrinking: ${size} after ${counted(count, 'run')}`);
      // A run that is not shrunk yet needs the time more than its rate does.
      const isSmaller =
        loadMsOf(schedule) < loadMsOf(run.schedule) || schedule.actions.length < run.schedule.actions.length;
      const reservedMs = Math.min(maxMeasuringShare * limitMs, (isSmaller ? times : 0) * wallMs * slack);
      clearTimeout(timer);
      timer = setTimeout(() => searchOver.abort(), Math.max(0, endMs - reservedMs - monotonicMs()));
    },
  }).finally(() => clearTimeout(timer));
  const stop: ShrinkStop = error === undefined ? (signal.aborted ? 'interrupted' : 'time-limit') : 'error';
  const stoppedEarly = isIncomplete && { stoppedEarly: stop };
  for (const { directory } of others) await writeReport(directory);
  const outcome = {
    replays,
    failed,
    others: others.map(({ directory, verdict }) => ({ dir: directory, headline: headlineOf(verdict) })),
    ...stoppedEarly,
    ...(error !== undefined && { error }),
  };
  if (best === undefined) return outcome;

  // The user replays the stored schedule, which differs a little from the one that the run was given.
  const { directory, verdict } = best.run;
  const schedule = readSchedule(join(directory, files.schedule));
  const over = AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(Math.max(0, endMs - monotonicMs())))]);
  const subject = { original: run.schedule, schedule, sought, estimatedRate };
  const measured = error === undefined ? await measure(subject, { ...options, signal: over }) : undefined;
  if (measured !== undefined) {
    const { rate, cause } = measured;
    await writeReproduction(directory, { version: 1, ...rate, ...conditionsOf(schedule.request), cause });
  }
  const { diagnosis } = verdict;
  const failure = defined(recurrenceIn(verdict, sought), 'the best run shows the violation');
  const { story = [] } = failure;
  const shrunk = {
    why: verdict.why,
    headline: failure.headline,
    sentence: failure === diagnosis ? diagnosis.sentence : '',
    from: sizeOf(run.schedule),
    to: sizeOf(schedule),
    runs: replays,
    ...stoppedEarly,
    story: schedule.actions.length > maxToldFaults ? formatStory(story) : await storyWithAllFaults(directory, story),
    replay: shellCommand(replayCommand(directory)),
    dir: directory,
    report: await publish(store, directory),
  };
  const changed = failure.kind !== kind && { changedKind: { from: kind, to: failure.kind } };
  return {
    ...outcome,
    shrunk,
    ...measured,
    ...changed,
    loadMs: { from: loadMsOf(run.schedule), to: loadMsOf(schedule) },
  };
}

/** A story has only the faults around the violation, but shrinking has kept the others for a reason. */
async function storyWithAllFaults(directory: string, story: readonly StoryLine[]): Promise<string[]> {
  const [run, { history }, schedule, observations] = await Promise.all([
    readRunRecord(directory),
    readRunHistory(join(directory, files.history)),
    readActions(directory),
    observationsIn(directory),
  ]);
  const facts = factsOf(history, { run: run.ok ? run.record : undefined, schedule, observations });
  return formatStory(withAllFaults(story, facts));
}

const headlineOf = ({ diagnosis, why }: VerdictRecord): string => diagnosis?.headline ?? why;
