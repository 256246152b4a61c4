/**
 * Enumerates the orders of concurrent requests, fewest preemptions first (Musuvathi and Qadeer, PLDI 2007). A preemption
 * is a switch away from a request that could continue.
 *
 * An order is not executed if it only swaps independent events of an earlier execution. Its events are then known, so the
 * orders that branch from it are still enumerated. Sleep sets would prune those too, and miss outcomes within the bound.
 */
import type { Plan } from '../execution/follower.ts';
import { type Choice, type Continuation, KnownTrace, nextRequest, planOf, type Trace } from './trace.ts';

export interface SearchOptions {
  readonly maxPreemptions: number;
  /** Orders with fewer preemptions are always executed. */
  readonly reducesFrom: number;
  /** The lanes from this one on are jobs. An order that chooses one is reduced too, unless `reducesFrom` is infinite. */
  readonly firstJob?: number;
  /** The requests are identical, so it does not matter which one starts. */
  readonly isSymmetric?: boolean | undefined;
  /** If one request then waits for another outside the database, all orders with one preemption are executed. */
  readonly mayShareMemory?: boolean;
  /** A heuristic: after its last write, only this many dependent reads of a request are reordered. */
  readonly maxTrailingReads?: number | undefined;
  /** The orders that have already been executed and checked. */
  readonly executed?: readonly Trace[];
  /** Follows `prefix`, and then `nextRequest`. */
  execute(prefix: Plan): Promise<Trace & Continuation>;
  /** Called before each order. Rejects to end the search. */
  checkpoint(): Promise<void>;
}

export class SearchCounts {
  executed = 0;
  skipped = 0;
  /** Executions that could not follow their prefix, because the application's statements vary. */
  diverged = 0;
  /** All orders with this many preemptions are done. */
  completed = -1;
  /** A choice among many lanes was counted as a preemption. */
  wasCrowded = false;
  hasOmittedReads = false;
}

const isPreemptive = (choices: readonly Choice[], at: number): boolean =>
  at > 0 && choices[at]!.enabled.includes(choices[at - 1]!.request);

export const preemptionsIn = (choices: readonly Choice[]): number =>
  choices.filter(({ request }, at) => isPreemptive(choices, at) && request !== choices[at - 1]!.request).length;

const isContinuation = ({ events }: Trace, prefix: Plan): boolean =>
  events.length >= prefix.requests.length &&
  events.every(
    ({ request, enabled, label }, at) =>
      request === (prefix.requests[at] ?? nextRequest(enabled, events[at - 1]?.request)) &&
      label === (prefix.labels?.[at] || label),
  );

/** With more lanes, the orders without any preemption alone would be too many. */
export const maxFreeLanes = 4;

/** So only one switch out of turn is free at the start, and one after each preemption. */
function hasUsedFreeSwitch(choices: readonly Choice[]): boolean {
  const last = choices.findLastIndex(
    ({ request, enabled }, at) => at > 0 && request !== nextRequest(enabled, choices[at - 1]!.request),
  );
  return last > 0 && !isPreemptive(choices, last) && new Set(choices.map(({ request }) => request)).size > maxFreeLanes;
}

/** The first `length` choices of `parent`, and then `last`. Branches share their parent to save memory. */
interface Branch {
  readonly parent: readonly Choice[];
  readonly length: number;
  readonly last?: number;
  /** Its parent was not executed. */
  readonly isPredicted?: boolean;
}

export async function search(options: SearchOptions, counts: SearchCounts): Promise<void> {
  const { maxPreemptions, reducesFrom, firstJob = Infinity, executed = [], execute, checkpoint } = options;
  const showsSharing = (trace: Trace): boolean =>
    options.mayShareMemory === true && reducesFrom < 2 && waitsOutside(trace, firstJob);
  const again = (from: number): Promise<void> =>
    search({ ...options, reducesFrom: from }, Object.assign(counts, new SearchCounts()));
  if (executed.some(showsSharing)) return again(2);
  const known = executed.flatMap(({ events, sharesConnection }) =>
    sharesConnection ? [] : new KnownTrace(events, options.maxTrailingReads),
  );
  const levels: Branch[][] = [[{ parent: [], length: 0 }]];
  for (const [preemptions, level] of levels.entries()) {
    for (const { parent, length, last, isPredicted } of level) {
      await checkpoint();
      const prefix = planOf(last === undefined ? [] : [...parent.slice(0, length), { request: last }]);
      const isReduced =
        preemptions >= reducesFrom || (reducesFrom < Infinity && prefix.requests.some((lane) => lane >= firstJob));
      const earlier = executed.find((trace) => !trace.sharesConnection && isContinuation(trace, prefix));
      const predicted = isReduced && earlier === undefined ? predict(known, prefix) : undefined;
      let order: Continuation | undefined = earlier
        ? { events: earlier.events, followed: prefix.requests.length }
        : predicted;
      if (order === undefined) {
        let trace = await execute(prefix);
        if (trace.followed === undefined) trace = await execute(prefix);
        // A predicted order that cannot happen shows a dependency outside the database, such as a file lock.
        // With jobs, the cause is usually a timer, and all orders would be too many. It is reported as a divergence.
        const hasJobs = trace.events.some(({ request }) => request >= firstJob);
        const isMispredicted = trace.followed === undefined && isPredicted && !hasJobs;
        const reduces = reducesFrom <= maxPreemptions || (hasJobs && reducesFrom < Infinity);
        if ((trace.sharesConnection || isMispredicted) && reduces) return again(Infinity);
        if (showsSharing(trace)) return again(2);
        if (trace.followed === undefined) counts.diverged++;
        else if (reduces) known.push(new KnownTrace(trace.events, options.maxTrailingReads));
        order = trace;
      }
      counts[predicted ? 'skipped' : 'executed']++;
      if (order.followed === undefined) continue;
      // An event holds on to the statements of its execution.
      const choices = order.events.map(({ request, enabled, label }) => ({ request, enabled, label }));
      const isCrowded = hasUsedFreeSwitch(choices);
      counts.wasCrowded ||= isCrowded;
      for (let at = Math.max(order.followed, options.isSymmetric ? 1 : 0); at < choices.length; at++) {
        const { request, enabled } = choices[at]!;
        const cost = preemptions + Number(isCrowded || isPreemptive(choices, at));
        for (const last of cost > maxPreemptions ? [] : enabled.filter((other) => other !== request)) {
          levels[cost] ??= [];
          levels[cost].push({ parent: choices, length: at, last, isPredicted: predicted !== undefined });
        }
      }
    }
    counts.completed = preemptions;
  }
  counts.completed = maxPreemptions;
  counts.hasOmittedReads = counts.skipped > 0 && known.some(({ omitsReads }) => omitsReads);
}

/** As for the only connection of a pool. The start of a request then decides its place in the queue. */
const waitsOutside = ({ events }: Trace, firstJob: number): boolean =>
  events.some(
    ({ request, isBlocked }, at) =>
      request < firstJob &&
      !isBlocked &&
      !events[at + 1]?.enabled.includes(request) &&
      events.slice(at + 1).some((later) => later.request === request),
  );

/** Neighbouring orders tend to be equivalent, so a trace that fits is tried first the next time. */
function predict(known: KnownTrace[], prefix: Plan): Continuation | undefined {
  for (let at = known.length - 1; at >= 0; at--) {
    const choices = known[at]!.reordered(prefix);
    if (choices === undefined) continue;
    known.push(...known.splice(at, 1));
    return choices;
  }
  return undefined;
}
