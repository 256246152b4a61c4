/** Measures the test of a finding for `keep`, within the time that shrinking has left. */

import { join } from 'node:path';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import { files } from '../../store/names.ts';
import { type Recurrence, readRecipe, type StoredRecipe } from '../../store/recurrence.ts';
import { readReproduction } from '../../store/reproduction.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { readSchedule } from '../../store/schedule-file.ts';
import { defined } from '../../support/defined.ts';
import { counted } from '../../support/format.ts';
import { durationMs } from '../../support/units.ts';
import type { CheckedRun, Replayer } from '../replay/attempts.ts';
import { baselineOf, type RunRecords, readRunRecords } from '../replay/baseline.ts';
import { describeFrequency, describeRecipeRate, describeSeconds, perMinute } from '../replay/describe-rate.ts';
import type { Rate } from '../replay/luck.ts';
import type { Sought, Symptom } from '../replay/same-violation.ts';
import { Sampler } from '../replay/sampler.ts';
import { enoughFailures, isMeasured, type Needs, needsOf } from './keep.ts';
import type { KeptContent } from './kept-file.ts';
import { portable } from './project-paths.ts';
import { describeNeed, maxRecipeTest, replaysNeeded, replaysOfRare, secondsNeeded } from './replay-count.ts';
import { faultsOfTest } from './test-faults.ts';

export interface FailedRun {
  readonly directory: string;
  readonly records: RunRecords;
  readonly schedule: Schedule;
}

export interface MeasuredTest {
  readonly content: Pick<KeptContent, 'version' | 'needs' | 'replay' | 'recipe'>;
  /** The run that the test repeats. */
  readonly example: FailedRun;
  /** The faults of the test that may or may not be needed. */
  readonly unsettled: readonly string[];
  readonly seen: readonly Symptom[];
  /** How often it fails, and how long its test takes. */
  readonly sentence: string;
  /** No test would even show that it recurs. */
  readonly isTooRare?: boolean;
}

interface MeasureOptions {
  readonly replayer: Replayer;
  readonly sought: Sought;
  readonly signal: AbortSignal;
  /** After an earlier shrink, the bug may have been fixed already, so no replay is added to its rate. */
  readonly isFresh: boolean;
  /** The number of simulated replays at a time. On real processes, they would change each other's rate. */
  readonly jobs: number;
  readonly progress: { show(line: string): void };
}

/** Undefined if no replay has failed. */
export async function measureTest(shrunk: FailedRun, options: MeasureOptions): Promise<MeasuredTest | undefined> {
  const recipe = await readRecipe(shrunk.directory);
  return recipe === undefined ? measureReplay(shrunk, options) : measureRecipe(shrunk, recipe, options);
}

const failedRunOf = async ({ directory }: CheckedRun): Promise<FailedRun> => ({
  directory,
  records: defined(await readRunRecords(directory), 'a checked run has its records'),
  schedule: readSchedule(join(directory, files.schedule)),
});

const leftOut = (requiredOptions: string[]): { requiredOptions?: string[] } =>
  requiredOptions.length > 0 ? { requiredOptions } : {};

/** `known` is the rate of the replays that found the run. */
async function measureReplay(
  shrunk: FailedRun,
  options: MeasureOptions,
  known?: Rate,
): Promise<MeasuredTest | undefined> {
  const { replayer, sought, signal, isFresh, progress } = options;
  const { schedule } = shrunk;
  const { at, environment, nemesis } = schedule.request;
  const jobs = hasVirtualTime(environment) ? options.jobs : 1;
  const stored = await readReproduction(shrunk.directory);
  const exact = Number(hasVirtualTime(environment) || at !== undefined);
  const before = stored ?? known ?? { failed: exact, replays: exact };
  const sampler = new Sampler(schedule, { replayer, sought, before });
  function isEnough(rate: Rate): boolean {
    progress.show(`measuring: ${rate.failed} of ${rate.replays} failed`);
    return isMeasured(rate, schedule);
  }
  if (isFresh) await sampler.until(isEnough, signal, jobs);
  if (sampler.failed === 0) return undefined;

  progress.show('finding out which faults it needs');
  const { needs, unsettled, withoutFaults }: Needs =
    at === undefined
      ? await needsOf({ schedule, rate: sampler, cause: stored?.cause }, sought, { replayer, signal, jobs })
      : { needs: [nemesis], unsettled: [] };
  if (withoutFaults !== undefined) {
    const { run, rate } = withoutFaults;
    const simpler = await measureReplay(await failedRunOf(run), { ...options, isFresh: true }, rate);
    if (simpler?.content.replay !== undefined && replaysNeeded(simpler.content.replay) !== undefined) return simpler;
    await replayer.discard(run);
  }

  const { failed, replays } = sampler;
  const rate = { failed, replays };
  const { subject, requiredOptions } = portable(
    at === undefined ? schedule : { ...schedule, actions: [], operations: [] },
  );
  const replay = { rate, ...leftOut(requiredOptions), checked: baselineOf(shrunk.records), schedule: subject };
  const needed = replaysNeeded(replay);
  const isTimed = exact === 0 && sampler.seconds > 0 && (before.replays === 0 || stored?.seconds !== undefined);
  const frequency = `It failed in ${failed} of ${counted(replays, 'replay')}${isTimed ? describeFrequency(perMinute(sampler)) : ''}.`;
  const test =
    needed === undefined
      ? `That is too rare for a test to confirm a fix, which would take ${describeNeed(replay)}.`
      : `Confirming a fix takes ${counted(needed, 'replay')}.`;
  return {
    content: { version: 3, needs, replay },
    example: shrunk,
    unsettled,
    seen: [...(stored?.cause?.seen ?? []), ...sampler.seen],
    sentence: `${frequency} ${test}`,
    isTooRare: needed === undefined && replaysOfRare(replay) === 0,
  };
}

const maxRecipeFailures = 10;
/** A confirmation of this length is not worth a longer measurement. */
const usualConfirmationSeconds = 300;

async function measureRecipe(shrunk: FailedRun, stored: StoredRecipe, options: MeasureOptions): Promise<MeasuredTest> {
  const { replayer, sought, signal, isFresh, progress } = options;
  const recipe = { request: stored.request, ...(stored.keepsSeed && { keepsSeed: stored.keepsSeed }) };
  // The user's flags may have changed the system file or its options.
  const { system, options: settings } = shrunk.schedule.request;
  const sampler = new Sampler(
    { ...recipe, request: { ...recipe.request, system, options: settings } },
    { replayer, sought, before: stored.rate },
  );
  function isEnough(rate: Recurrence): boolean {
    progress.show(`measuring: ${rate.failed} of ${rate.replays} failed`);
    return rate.failed >= (secondsNeeded(rate) > usualConfirmationSeconds ? maxRecipeFailures : enoughFailures);
  }
  if (isFresh) await sampler.until(isEnough, signal);
  const rate = sampler.recurrence;
  const { subject, requiredOptions } = portable(sampler.subject);
  // Shrinking a recipe shows which faults are enough, but not that any is needed.
  const test = {
    needs: [],
    recipe: { rate, ...leftOut(requiredOptions), checked: baselineOf(shrunk.records), ...subject },
  };
  const seconds = secondsNeeded(rate);
  const isLong = 1000 * seconds > durationMs(maxRecipeTest, '--for');
  const advice = isLong
    ? `, so it needs a higher limit than faultline test --confirm --for ${maxRecipeTest}, the default`
    : '';
  return {
    content: { version: 3, ...test },
    example: shrunk,
    unsettled: faultsOfTest(test),
    seen: [...stored.seen, ...sampler.seen],
    sentence: `${describeRecipeRate(rate)} Confirming a fix takes about ${describeSeconds(seconds)}${advice}.`,
  };
}
