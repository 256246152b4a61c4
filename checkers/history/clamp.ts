import type { Columns } from './columns.ts';
import { NO_OPERATION, timeline } from './timeline.ts';

/**
 * Threads that log concurrently can be a few microseconds out of order. A larger backward step means that the clock
 * jumped.
 */
export const maxBackwardStepNs = 1_000_000;

/**
 * Makes timestamps monotonic, in place, by clamping small backward steps. If a step exceeds the tolerance, changes
 * nothing and returns false: durations are then unreliable.
 */
export function clampTimes(history: Columns): boolean {
  const { invokedNs, completedNs, givenUp, named } = history;
  const moments = timeline(history);
  const rowsGivenUp = new Map(Array.from(givenUp.at, (at, row) => [at, row]));
  const others = new Map(named.map(({ position, time }) => [position, time]));
  for (const [at, row] of rowsGivenUp) others.set(at, givenUp.ns[row]!);
  const late = backwardSteps(history, moments, others);
  if (late === undefined) return false;
  for (let next = 0; next < late.length; next += 2) {
    const at = late[next]!;
    const time = late[next + 1]!;
    const moment = moments[at]!;
    if (moment < 0) completedNs[~moment] = time;
    else if (moment !== NO_OPERATION) invokedNs[moment] = time;
    else if (rowsGivenUp.has(at)) givenUp.ns[rowsGivenUp.get(at)!] = time;
  }
  return true;
}

/**
 * Pairs of a position whose time steps back, and the latest time before it. Undefined if a step exceeds the tolerance.
 * `others` has the times of events that neither invoke nor complete an operation.
 */
function backwardSteps(
  { invokedNs, completedNs }: Columns,
  moments: Int32Array,
  others: ReadonlyMap<number, number>,
): number[] | undefined {
  const late: number[] = [];
  let latest = Number.NEGATIVE_INFINITY;
  for (let at = 0; at < moments.length; at++) {
    const moment = moments[at]!;
    const time =
      moment === NO_OPERATION ? (others.get(at) ?? latest) : moment < 0 ? completedNs[~moment]! : invokedNs[moment]!;
    if (time >= latest) latest = time;
    else if (time < latest - maxBackwardStepNs) return undefined;
    else late.push(at, latest);
  }
  return late;
}
