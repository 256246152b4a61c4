/** Shrinks a stored run within a time limit, measures how often the result fails, and keeps it in the store. */

import { join } from 'node:path';
import { factsOf } from '../../diagnosis/run-facts.ts';
import { formatStory, withAllFaults } from '../../diagnosis/story.ts';
import { readRunHistory } from '../../report/read-run-history.ts';
import { writeReport } from '../../report/write-report.ts';
import { replayCommand } from '../../run/attempts/attempt.ts';
import { companionsIn, withCompanions } from '../../run/companions/plans.ts';
import { isSchedule } from '../../run/recipe.ts';
import { publish } from '../../run/stored-run.ts';
import type { StoryLine } from '../../store/diagnosis.ts';
import { isSuspectKind } from '../../store/doubts.ts';
import { readRunRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { observationsIn } from '../../store/observations.ts';
import { readActions } from '../../store/read-actions.ts';
import type { Recurrence } from '../../store/recurrence.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { limitMs as loadMsOf } from '../../store/schedule/times.ts';
import { readSchedule } from '../../store/schedule-file.ts';
import { defined } from '../../support/defined.ts';
import { counted, shellCommand } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import type { CheckedRun } from './attempts.ts';
import {
  aloneFirst,
  type Choice,
  chooseMethod,
  type Method,
  type MethodName,
  methodsOf,
  type Tried,
} from './choose-method.ts';
import { momentsOf, momentsOfReplay } from './moments.ts';
import type { SearchResult } from './reduce.ts';
import { recurrenceIn } from './same-violation.ts';
import { shrinkRecipe } from './shrink-recipe.ts';
import { type Start, shrinkSchedule } from './shrink-schedule.ts';
import {
  type FailedRun,
  type Measurement,
  type Result,
  type ShrinkStoredOptions,
  until,
  type Work,
} from './shrink-work.ts';
import type { ShrinkStop, ShrunkRun } from './shrunk-run.ts';
import { sizeOf } from './shrunk-run.ts';
import { simpleMethodsOf } from './simple-methods.ts';

export interface ShrinkOutcome extends Pick<SearchResult, 'replays' | 'failed' | 'error'>, Measurement {
  /** See `SearchResult.best`. */
  readonly shrunk?: ShrunkRun & { readonly dir: string; readonly report: string };
  readonly stoppedEarly?: ShrinkStop;
  /** What was tried before shrinking, one run at a time. */
  readonly methods: readonly ({ readonly method: MethodName } & Omit<Recurrence, 'hits'>)[];
  /** Only if the result lacks the original's kind of violation. */
  readonly changedKind?: { readonly from: string; readonly to: string };
  /** The duration of the load in the original run and in the result. */
  readonly loadMs?: { readonly from: number; readonly to: number };
  /** Runs that showed another kind of violation. */
  readonly others: readonly { readonly dir: string; readonly headline: string }[];
}

/** After this share of the time, any method that has failed is good enough. */
const choosingShare = 0.35;
/** For the simple methods. */
const simpleShare = 0.2;
/** To stop the last cluster and write the report. */
const maxClosingMs = 5000;
const maxStoryFaults = 12;
const runNames = { replay: 'replay', recipe: 'fresh run', original: 'original run' } as const;

export async function shrinkStored(run: FailedRun, options: ShrinkStoredOptions): Promise<ShrinkOutcome> {
  const { limitMs, signal } = options;
  const work: Work = {
    ...options,
    // After a crash, a replay would only wait in vain for the node to recover.
    run:
      run.failure.kind === 'node crashed' && !run.ignores
        ? { ...run, schedule: { ...run.schedule, stopsAtCrash: true } }
        : run,
    sought: { kind: run.failure.kind, ...(run.ignores && { ignores: run.ignores }) },
    momentsMs: momentsOf(run.failure, run.schedule, run.loadNs),
    endMs: monotonicMs() + limitMs - Math.min(maxClosingMs, limitMs / 20),
  };
  const { schedule } = work.run;
  const original = { ...schedule.request, ...run.requested };
  // Each replay of a suspect waits for the system in vain, which leaves no time to compare it with a recipe.
  const candidates = aloneFirst(
    isSuspectKind(run.failure.kind)
      ? [{ name: 'replay', subject: schedule, guess: 1 }]
      : methodsOf(schedule, original, work.momentsMs),
  );
  const simple = isSuspectKind(run.failure.kind) ? [] : simpleMethodsOf(schedule, original, work.momentsMs);
  const choice =
    isSuspectKind(run.failure.kind) && candidates.length === 1
      ? undefined
      : await choose(work, [...simple, ...candidates]);
  const chosen = choice?.chosen;
  let result: Result | undefined;
  if (chosen !== undefined && !isSchedule(chosen.subject)) result = await shrinkRecipe(work, chosen);
  else if (chosen !== undefined || choice === undefined)
    result = await shrinkSchedule(work, chosen, await startOf(work, chosen));

  const { search, run: example, ...measured } = result ?? {};
  const error = search?.error ?? choice?.error;
  const stop: ShrinkStop = error === undefined ? (signal.aborted ? 'interrupted' : 'time-limit') : 'error';
  const stoppedEarly = (search?.isIncomplete ?? true) && { stoppedEarly: stop };
  const others = await firstOfEachKind([...(choice?.others ?? []), ...(search?.others ?? [])], work);
  for (const { directory } of others) await writeReport(directory);
  const methods = methodsIn(choice?.tried ?? []);
  const total = (field: 'failed' | 'replays'): number =>
    methods.reduce((sum, method) => sum + method[field], search?.[field] ?? 0);
  const outcome = {
    replays: total('replays'),
    failed: total('failed'),
    methods,
    others: others.map(({ directory, verdict }) => ({ dir: directory, headline: headlineOf(verdict) })),
    ...stoppedEarly,
    ...(error !== undefined && { error }),
  };
  return example === undefined ? outcome : withExample({ ...outcome, ...measured }, example, work);
}

/** Shrinking goes on without the faults and the companions that the chosen replay could do without. */
async function startOf({ run: { schedule }, momentsMs, sought }: Work, chosen: Choice['chosen']): Promise<Start> {
  if (chosen?.simple !== undefined && isSchedule(chosen.subject))
    return { schedule: chosen.subject, momentsMs: await momentsOfReplay(chosen.example.run, chosen.subject, sought) };
  const isAlone =
    companionsIn(chosen?.subject.request ?? schedule.request).length < companionsIn(schedule.request).length;
  return { schedule: isAlone ? withCompanions(schedule) : schedule, momentsMs };
}

function choose(work: Work, methods: readonly Method[]): Promise<Choice> {
  const { replayer, sought, endMs, limitMs, signal, progress } = work;
  progress.show('looking for the simplest way to repeat it');
  return chooseMethod(methods, {
    replayer,
    sought,
    signal: until(endMs, signal),
    simpleSignal: until(monotonicMs() + simpleShare * limitMs, signal),
    isLate: () => monotonicMs() > endMs - (1 - choosingShare) * limitMs,
    onRun(tried) {
      const counts = methodsIn(tried).map(
        ({ method, failed, replays }) => `${failed} of ${counted(replays, runNames[method])}`,
      );
      progress.show(`failures so far: ${counts.join(', ')}`);
    },
  });
}

const methodsIn = (tried: readonly Tried[]): ShrinkOutcome['methods'] =>
  [...Map.groupBy(tried, ({ name }) => name)]
    .map(([method, own]) => {
      const sum = (field: 'failed' | 'replays' | 'seconds'): number =>
        Math.round(own.reduce((total, { sampler }) => total + sampler.recurrence[field], 0));
      return { method, failed: sum('failed'), replays: sum('replays'), seconds: sum('seconds') };
    })
    .filter(({ seconds, replays }) => seconds + replays > 0);

async function firstOfEachKind(runs: readonly CheckedRun[], { replayer }: Work): Promise<CheckedRun[]> {
  const groups = [...Map.groupBy(runs, ({ verdict }) => verdict.diagnosis?.kind).values()];
  for (const run of groups.flatMap((group) => group.slice(1))) await replayer.discard(run);
  return groups.flatMap((group) => group.slice(0, 1));
}

async function withExample(
  outcome: ShrinkOutcome,
  { directory, verdict }: CheckedRun,
  { run, sought, store }: Work,
): Promise<ShrinkOutcome> {
  const { recipe, replays, stoppedEarly } = outcome;
  const schedule = readSchedule(join(directory, files.schedule));
  const { diagnosis } = verdict;
  const failure = defined(recurrenceIn(verdict, sought), 'the best run shows the violation');
  const { story = [] } = failure;
  const hasFewFaults = recipe === undefined && schedule.actions.length <= maxStoryFaults;
  const shrunk = {
    why: verdict.why,
    headline: failure.headline,
    sentence: failure === diagnosis ? diagnosis.sentence : '',
    from: sizeOf(run.schedule),
    to: sizeOf(schedule),
    runs: replays,
    ...(stoppedEarly && { stoppedEarly }),
    story: hasFewFaults ? await storyWithAllFaults(directory, story) : formatStory(story),
    replay: recipe?.command ?? shellCommand(replayCommand(directory)),
    dir: directory,
    report: await publish(store, directory),
  };
  const changed = failure.kind !== sought.kind && { changedKind: { from: sought.kind, to: failure.kind } };
  return { ...outcome, shrunk, ...changed, loadMs: { from: loadMsOf(run.schedule), to: loadMsOf(schedule) } };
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
