/** What the search for a smaller run needs to know about a schedule or a recipe. */
import { plan } from '../../run/plan.ts';
import type { Repeatable } from '../../run/recipe.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { minNodes, type Removed, RunParts, sliceMs } from './parts.ts';
import { type Removal, reductionsOf, windowsOf } from './removals.ts';

export interface Shrinkable<Subject extends Repeatable = Repeatable> {
  /** Undefined if the rest is no valid run. */
  without(removed: Removed): Subject | undefined;
  /** The length of the load. */
  lengthMs(removed: Removed): number;
  /** How much there is to explain. */
  faults(removed: Removed): number;
  /** A factor for what else makes a run large. */
  weight(removed: Removed): number;
  /** Translates a time of a smaller run into that of the whole. */
  wholeTimeOf(ms: number, removed: Removed): number;
  /** The removals that are cheap enough to try before any run has failed. */
  windows(removed: Removed, momentsMs: readonly number[]): Removal[];
  reductions(removed: Removed, momentsMs: readonly number[]): Removal[];
}

export function shrinkableSchedule(schedule: Schedule): Shrinkable<Schedule> {
  const run = new RunParts(schedule);
  const { failoverMs } = plan(run.whole.request);
  return {
    without: (removed) => run.without(removed),
    lengthMs: (removed) => run.slices(removed).length * sliceMs,
    faults(removed) {
      const actions = run.actions(removed).map(({ action }) => action);
      const has = (field: string): number => Number(actions.some((action) => field in action));
      // A power loss or a graceful stop is more to explain than a plain kill.
      return actions.length + (has('power') + has('graceMs')) / 2;
    },
    weight(removed) {
      const nodes = run.firstRemovedNode(removed) === undefined ? run.whole.request.nodes : minNodes;
      return nodes ** 0.3 * run.clients(removed) ** 0.05;
    },
    wholeTimeOf: (ms, removed) => run.wholeTimeOf(ms, removed),
    windows: (removed, momentsMs) => windowsOf({ run, removed, momentsMs }, failoverMs),
    reductions: (removed, momentsMs) => reductionsOf({ run, removed, momentsMs }),
  };
}
