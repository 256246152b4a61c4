/** The simplest explanations of a violation: that it needs no fault, or only one kind. */
import type { Action } from '../../../nemesis/actions/action.ts';
import { withCompanions } from '../../run/companions/plans.ts';
import { isValidRequest, plan, type RunRequest } from '../../run/plan.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { faultsIn, withOnly } from '../kept/fault-subsets.ts';
import type { Method } from './choose-method.ts';
import { causesAmong } from './moments.ts';
import { RunParts } from './parts.ts';
import { aroundCauses } from './removals.ts';

/** A race may need a timing that no replay repeats, but that a few seconds of ordinary load soon reach. */
const freshRuns = { tries: 3, timeLimit: '5s' };

/** In the order in which they are tried. `original` is the request of the run before it stopped early. */
export function simpleMethodsOf(schedule: Schedule, original: RunRequest, momentsMs: readonly number[]): Method[] {
  if (original.nemesis === 'none') return [];
  const { whole } = new RunParts(withCompanions(schedule));
  const { failoverMs } = plan(whole.request);
  const causesMs = causesAmong(momentsMs, schedule);

  function replayWith(faults: readonly string[], closest: readonly Action[]): Method[] {
    const run = new RunParts(withOnly(faults, whole));
    const removed = aroundCauses({ run, removed: new Set(), momentsMs: causesMs }, closest, failoverMs);
    const subject = run.without(new Set(removed));
    return subject === undefined ? [] : [{ name: 'replay', subject, guess: 0.5, simple: { faults, tries: 1 } }];
  }

  const fresh = withCompanions({ request: { ...original, nemesis: 'none', timeLimit: freshRuns.timeLimit } });
  const freshMethod: Method = {
    name: 'recipe',
    subject: fresh,
    guess: 0.5,
    simple: { faults: [], tries: freshRuns.tries },
  };
  const lastCauseMs = Math.max(0, ...causesMs);
  const distanceOf = ({ atMs, untilMs }: Action): number => Math.max(0, atMs - lastCauseMs, lastCauseMs - untilMs);
  const actions = whole.actions
    .filter(({ atMs }) => momentsMs.some((ms) => atMs <= ms))
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  // With a single kind, the ordinary replays have only that one.
  const kinds = faultsIn(whole).length > 1 ? faultsIn({ actions }) : [];
  return [
    ...replayWith([], []),
    ...(isValidRequest(fresh.request) ? [freshMethod] : []),
    ...kinds.flatMap((kind) => replayWith([kind], withOnly([kind], { ...whole, actions }).actions.slice(0, 1))),
  ];
}
