/** How far the quick check of a kept finding goes, and what it proves. */
import { hasVirtualTime } from '../../environments/catalogue.ts';
import { isValidRequest } from '../../run/plan.ts';
import type { Recipe } from '../../run/recipe.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { counted } from '../../support/format.ts';
import { durationMs } from '../../support/units.ts';
import { chanceAfterExposure, luckOf, type Rate } from '../replay/luck.ts';

/** The exact replay, and a few other seeds. */
const simulatedReplays = 5;
/** For the runs of one finding on real processes. */
export const quickSeconds = 20;
/** What is left for replays if a further run must prove the faults. */
export const quickSecondsBeforeProof = 8;
const recipeLoadMs = 15_000;

/** `secondsEach` is the time of a replay so far. */
export const quickReplays = ({ request }: Schedule, seconds: number, secondsEach: number): number =>
  hasVirtualTime(request.environment) ? simulatedReplays : Math.max(1, Math.floor(seconds / secondsEach));

/** The recipe itself if it is short, or if its faults do not fit into a short run. */
export function shortened(recipe: Recipe): Recipe {
  const request = { ...recipe.request, timeLimit: `${recipeLoadMs}ms` };
  const isLong = durationMs(recipe.request.timeLimit, 'timeLimit') > recipeLoadMs;
  return isLong && isValidRequest(request) ? { ...recipe, request } : recipe;
}

export function describeQuickReplays(clean: number, rate: Rate, { request }: Schedule): string {
  const exact = hasVirtualTime(request.environment) ? ', the first with its exact seed' : '';
  return `it did not recur in ${counted(clean, 'replay')}${exact}. ${describeChance(1 - luckOf(rate, clean))}, since ${rate.failed} of ${rate.replays} failed with it`;
}

/** `share` is that of the hits which confirm a fix. */
export function describeQuickRuns(runs: string, share: number, wasShortened: boolean): string {
  const limit = wasShortened ? `, unless it takes over ${recipeLoadMs / 1000} s to show` : '';
  return `it did not recur in ${runs}. ${describeChance(chanceAfterExposure(share))}${limit}`;
}

function describeChance(chance: number): string {
  const percent = Math.min(99, Math.floor(100 * chance));
  return `This quick check has a chance of ${percent < 1 ? 'under 1' : `about ${percent}`}% to catch the bug`;
}
