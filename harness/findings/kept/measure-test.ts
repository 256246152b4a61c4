/** Measures the test of a finding for `keep`, within the time that shrinking has left. */

import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { isOwnFault } from '../../../nemesis/parse-nemesis.ts';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import { listedFaults } from '../../run/recipe.ts';
import { readRecipe, type StoredRecipe } from '../../store/recurrence.ts';
import { readReproduction } from '../../store/reproduction.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { counted } from '../../support/format.ts';
import { durationMs } from '../../support/units.ts';
import type { Replayer } from '../replay/attempts.ts';
import { baselineOf, type RunRecords } from '../replay/baseline.ts';
import { describePerMinute, describeRecipeRate, describeSeconds, perMinute } from '../replay/describe-rate.ts';
import type { Sought, Symptom } from '../replay/same-violation.ts';
import { Sampler } from '../replay/sampler.ts';
import { isMeasured, needsOf } from './keep.ts';
import type { KeptContent } from './kept-file.ts';
import { portable } from './project-paths.ts';
import { describeNeed, maxRecipeTest, replaysNeeded, replaysOfRare, secondsNeeded } from './replay-count.ts';

export interface FailedRun {
  readonly directory: string;
  readonly records: RunRecords;
  readonly schedule: Schedule;
}

export interface MeasuredTest {
  readonly content: Pick<KeptContent, 'version' | 'needs' | 'replay' | 'recipe'>;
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
}

/** Undefined if no replay has failed. */
export async function measureTest(shrunk: FailedRun, options: MeasureOptions): Promise<MeasuredTest | undefined> {
  const recipe = await readRecipe(shrunk.directory);
  return recipe === undefined ? measureReplay(shrunk, options) : measureRecipe(shrunk, recipe, options);
}

const leftOut = (requiredOptions: string[]): { requiredOptions?: string[] } =>
  requiredOptions.length > 0 ? { requiredOptions } : {};

async function measureReplay(shrunk: FailedRun, options: MeasureOptions): Promise<MeasuredTest | undefined> {
  const { replayer, sought, signal, isFresh } = options;
  const { schedule } = shrunk;
  const { at, environment, nemesis } = schedule.request;
  const stored = await readReproduction(shrunk.directory);
  const exact = Number(hasVirtualTime(environment) || at !== undefined);
  const sampler = new Sampler(schedule, { replayer, sought, before: stored ?? { failed: exact, replays: exact } });
  if (isFresh)
    await sampler.until(({ failed, replays }) => failed > 0 || isMeasured({ failed, replays }, schedule), signal);
  if (sampler.failed === 0) return undefined;
  // A fault whose replays do not fit into the time stays needed.
  const needs = at === undefined ? await needsOf(schedule, sought, stored?.cause, { replayer, signal }) : [nemesis];
  if (isFresh) await sampler.until((rate) => isMeasured(rate, schedule), signal);

  const { failed, replays } = sampler;
  const rate = { failed, replays };
  const { subject, requiredOptions } = portable(
    at === undefined ? schedule : { ...schedule, actions: [], operations: [] },
  );
  const replay = { rate, ...leftOut(requiredOptions), checked: baselineOf(shrunk.records), schedule: subject };
  const needed = replaysNeeded(replay);
  const isTimed = exact === 0 && sampler.seconds > 0 && (stored === undefined || stored.seconds !== undefined);
  const frequency = `It failed in ${failed} of ${counted(replays, 'replay')}${isTimed ? `: ${describePerMinute(perMinute(sampler))}` : ''}.`;
  const test =
    needed === undefined
      ? `That is too rare for a test to confirm a fix, which would take ${describeNeed(replay)}.`
      : `A test replays it up to ${counted(needed, 'time')}.`;
  return {
    content: { version: 3, needs, replay },
    seen: [...(stored?.cause?.seen ?? []), ...sampler.seen],
    sentence: `${frequency} ${test}`,
    isTooRare: needed === undefined && replaysOfRare(replay) === 0,
  };
}

const enoughFailures = 10;

async function measureRecipe(shrunk: FailedRun, stored: StoredRecipe, options: MeasureOptions): Promise<MeasuredTest> {
  const { replayer, sought, signal, isFresh } = options;
  const recipe = { request: stored.request, ...(stored.keepsSeed && { keepsSeed: stored.keepsSeed }) };
  // The user's flags may have changed the system file or its options.
  const { system, options: settings } = shrunk.schedule.request;
  const sampler = new Sampler(
    { ...recipe, request: { ...recipe.request, system, options: settings } },
    { replayer, sought, before: stored.rate },
  );
  if (isFresh) await sampler.until(({ failed }) => failed >= enoughFailures, signal);
  const rate = sampler.recurrence;
  const { subject, requiredOptions } = portable(sampler.subject);
  const used = [...new Set(shrunk.schedule.actions.map(basicFaultOf))];
  const listed = listedFaults(recipe).map(faultNameIn);
  // A scenario, or `all`, acts through other faults than it names.
  const needs = listed.every((fault) => used.includes(fault)) ? listed : [...used, ...listed.filter(isOwnFault)];
  const seconds = secondsNeeded(rate);
  const isLong = 1000 * seconds > durationMs(maxRecipeTest, '--for');
  const advice = isLong ? `, so it needs a higher limit than faultline test --for ${maxRecipeTest}, the default` : '';
  return {
    content: {
      version: 3,
      needs: [...new Set(needs)].sort(),
      recipe: { rate, ...leftOut(requiredOptions), checked: baselineOf(shrunk.records), ...subject },
    },
    seen: [...stored.seen, ...sampler.seen],
    sentence: `${describeRecipeRate(rate)} Confirming a fix takes about ${describeSeconds(seconds)}${advice}.`,
  };
}
