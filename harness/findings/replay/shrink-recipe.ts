/** Shrinks the recipe of a run, and measures the result. */

import { commandOf, plan } from '../../run/plan.ts';
import { listedFaults, type Recipe, stepsOf } from '../../run/recipe.ts';
import { writeRecipe } from '../../store/recurrence.ts';
import { defined } from '../../support/defined.ts';
import { counted, shellCommand } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import type { Choice } from './choose-method.ts';
import { perMinute } from './describe-rate.ts';
import type { Rate } from './luck.ts';
import { searchSmaller } from './reduce.ts';
import { Sampler } from './sampler.ts';
import { bestOf, maxMeasuringShare, type Result, until, type Work } from './shrink-work.ts';
import { shrinkableRecipe } from './shrinkable-recipe.ts';

/** A recipe's runs are long, so those that chose it count towards its rate, unless it shrinks. */
export async function shrinkRecipe(work: Work, chosen: NonNullable<Choice['chosen']>): Promise<Result> {
  const { sought, endMs, replayer, times, enoughFailures = times, signal, progress } = work;
  const whole: Recipe = chosen.subject;
  progress.log(
    `${chosen.name === 'recipe' ? 'fresh runs repeat' : 'the original run repeats'} it better than a replay`,
  );
  // Each failure of the measurement shortens every later test, and a smaller recipe does not.
  const measuringMs = ((1000 * chosen.sampler.seconds) / chosen.sampler.failed) * (times / 2);
  const searchEndMs = endMs - Math.max(measuringMs, maxMeasuringShare * (endMs - monotonicMs()));
  const isMinimal = listedFaults(whole).length + stepsOf(whole).length === 0;
  const search = await searchSmaller({
    parts: shrinkableRecipe(whole),
    known: chosen.sampler,
    alone: chosen.sampler,
    sought,
    momentsMs: [],
    momentsOf: async () => [],
    replayer,
    signal:
      searchEndMs > monotonicMs() && !whole.keepsSeed && !isMinimal ? until(searchEndMs, signal) : AbortSignal.abort(),
    onReplay: (count) => progress.show(`removing faults from the fresh runs: ${counted(count, 'run')}`),
    onBest: ({ subject }, count) =>
      progress.log(`shrinking: ${subject.request.nemesis} after ${counted(count, 'run')}`),
  });
  const isMeasured = ({ failed, replays }: Rate): boolean => {
    progress.show(`measuring: ${failed} of ${replays} failed`);
    return failed >= enoughFailures;
  };
  const smaller = search.best && new Sampler(search.best.subject, { replayer, sought });
  const before = chosen.sampler.recurrence;
  const sampler = smaller ?? new Sampler(whole, { replayer, sought, before });
  await sampler.until(isMeasured, until(endMs, signal));
  // A smaller recipe without a fresh failure may have been accepted by luck.
  const isConfirmed = sampler.failed > 0;
  if (!isConfirmed && search.best !== undefined) await replayer.discard(search.best.run);
  const run = isConfirmed ? await bestOf(search, chosen.example, work) : chosen.example.run;
  const [recipe, rate] = isConfirmed ? [sampler.subject, sampler.recurrence] : [whole, before];
  const seen = [...chosen.sampler.seen, ...sampler.seen];
  const stored = { version: 2, kind: sought.kind, ...recipe, rate, seen } as const;
  await writeRecipe(defined(run, 'a recipe that was chosen has failed').directory, stored);
  const command = shellCommand([...commandOf(plan(recipe.request)), '--stop-on-violation']);
  return {
    search: { ...search, isIncomplete: search.isIncomplete && !isMinimal },
    run,
    recipe: { command, rate },
    perMinute: perMinute(rate),
  };
}
