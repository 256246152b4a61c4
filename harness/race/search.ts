/**
 * Enumerates the orders of concurrent requests, fewest preemptions first (Musuvathi and Qadeer, PLDI 2007). A preemption
 * is a switch away from a request that could continue.
 *
 * An order is not executed if it only swaps independent events of an earlier execution. Its events are then known, so the
 * orders that branch from it are still enumerated. Sleep sets would prune those too, and miss outcomes within the bound.
 */
import type { Footprint } from './footprint.ts';

export interface Choice {
  readonly request: number;
  /** The requests that could have been chosen. */
  readonly enabled: readonly number[];
}

export interface RaceEvent extends Choice {
  footprint: Footprint;
  /** The lanes that it has added. */
  readonly causes?: number[];
}

export interface Trace {
  readonly events: readonly RaceEvent[];
  /** Requests have queued on one connection. Any event can then delay any other, so none are independent. */
  readonly sharesConnection: boolean;
}

export interface SearchOptions {
  readonly maxPreemptions: number;
  /** Orders with fewer preemptions are always executed. */
  readonly reducesFrom: number;
  /** The lanes from this one on are jobs. An order that chooses one is reduced too, unless `reducesFrom` is infinite. */
  readonly firstJob?: number;
  /** The requests are identical, so it does not matter which one starts. */
  readonly isSymmetric?: boolean | undefined;
  /** Follows `prefix`, and then `nextRequest`. */
  execute(prefix: readonly number[]): Promise<Trace>;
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
}

/** Continues with the same request if possible, and otherwise with the next one in turn. */
export const nextRequest = (enabled: readonly number[], previous = 0): number =>
  enabled.find((request) => request >= previous) ?? enabled[0]!;

const isPreemptive = (choices: readonly Choice[], at: number): boolean =>
  at > 0 && choices[at]!.enabled.includes(choices[at - 1]!.request);

export const preemptionsIn = (choices: readonly Choice[]): number =>
  choices.filter(({ request }, at) => isPreemptive(choices, at) && request !== choices[at - 1]!.request).length;

/** With more lanes, the orders without any preemption alone would be too many. */
export const maxFreeLanes = 4;

/** So only one switch out of turn is free at the start, and one after each preemption. */
function hasUsedFreeSwitch(choices: readonly Choice[]): boolean {
  const last = choices.findLastIndex(
    ({ request, enabled }, at) => at > 0 && request !== nextRequest(enabled, choices[at - 1]!.request),
  );
  return last > 0 && !isPreemptive(choices, last) && new Set(choices.map(({ request }) => request)).size > maxFreeLanes;
}

/** The first `length` requests of `parent`, and then `last`. Branches share their parent to save memory. */
interface Branch {
  readonly parent: readonly number[];
  readonly length: number;
  readonly last?: number;
  /** Its parent was not executed. */
  readonly isPredicted?: boolean;
}

export async function search(options: SearchOptions, counts: SearchCounts): Promise<void> {
  const { maxPreemptions, reducesFrom, firstJob = Infinity, execute, checkpoint } = options;
  const known: KnownTrace[] = [];
  const levels: Branch[][] = [[{ parent: [], length: 0 }]];
  for (const [preemptions, level] of levels.entries()) {
    for (const { parent, length, last, isPredicted } of level) {
      await checkpoint();
      const prefix = last === undefined ? [] : [...parent.slice(0, length), last];
      const follows = ({ events }: Trace): boolean => prefix.every((request, at) => events[at]?.request === request);
      const isReduced =
        preemptions >= reducesFrom || (reducesFrom < Infinity && prefix.some((lane) => lane >= firstJob));
      let choices = isReduced ? predict(known, prefix) : undefined;
      const isSkipped = choices !== undefined;
      if (choices === undefined) {
        let trace = await execute(prefix);
        if (!follows(trace)) trace = await execute(prefix);
        // A predicted order that cannot happen shows a dependency outside the database, such as a file lock.
        // With jobs, the cause is usually a timer, and all orders would be too many. It is reported as a divergence.
        const hasJobs = trace.events.some(({ request }) => request >= firstJob);
        const isMispredicted = !follows(trace) && isPredicted && !hasJobs;
        const reduces = reducesFrom <= maxPreemptions || (hasJobs && reducesFrom < Infinity);
        if ((trace.sharesConnection || isMispredicted) && reduces)
          return search({ ...options, reducesFrom: Infinity }, Object.assign(counts, new SearchCounts()));
        counts.executed++;
        if (!follows(trace)) counts.diverged++;
        else if (reduces) known.push(new KnownTrace(trace.events));
        choices = follows(trace) ? trace.events : [];
      } else counts.skipped++;
      const order = choices.map(({ request }) => request);
      const isCrowded = hasUsedFreeSwitch(choices);
      counts.wasCrowded ||= isCrowded;
      for (let at = Math.max(prefix.length, options.isSymmetric ? 1 : 0); at < choices.length; at++) {
        const cost = preemptions + Number(isCrowded || isPreemptive(choices, at));
        for (const last of cost > maxPreemptions ? [] : choices[at]!.enabled.filter((other) => other !== order[at])) {
          levels[cost] ??= [];
          levels[cost].push({ parent: order, length: at, last, isPredicted: isSkipped });
        }
      }
    }
    counts.completed = preemptions;
  }
  counts.completed = maxPreemptions;
}

/** Neighbouring orders tend to be equivalent, so a trace that fits is tried first the next time. */
function predict(known: KnownTrace[], prefix: readonly number[]): readonly Choice[] | undefined {
  for (let at = known.length - 1; at >= 0; at--) {
    const choices = known[at]!.reordered(prefix);
    if (choices === undefined) continue;
    known.push(...known.splice(at, 1));
    return choices;
  }
  return undefined;
}

/** By request, a number of its events. */
type Progress = readonly number[];

class KnownTrace {
  /** By request, for each of its events: what must be done before it can be chosen, and before it does the same. */
  readonly #events: { readonly enabledAfter: Progress; readonly dependsOn: Progress }[][];

  constructor(events: readonly RaceEvent[]) {
    const requests = Array.from({ length: 1 + Math.max(...events.map(({ request }) => request)) }, (_, at) => at);
    // An event that starts or ends a wait depends on something that no footprint shows.
    const isBarrier = events.map(({ enabled, causes = [] }, at) =>
      events
        .slice(at + 1)
        .some(
          ({ request }) =>
            (enabled.includes(request) || causes.includes(request)) !== events[at + 1]!.enabled.includes(request),
        ),
    );
    this.#events = requests.map(() => []);
    const numbers: number[] = [];
    for (const [at, { request, footprint }] of events.entries()) {
      const [enabledAfter, dependsOn] = [requests.map(() => 0), requests.map(() => 0)];
      const causedAt = events.findIndex(({ causes }) => causes?.includes(request));
      for (const [before, other] of events.slice(0, at).entries()) {
        if (other.request === request) continue;
        if (before >= causedAt && !other.enabled.includes(request)) enabledAfter[other.request] = numbers[before]!;
        if (isBarrier[at] || isBarrier[before] || footprint.conflictsWith(other.footprint))
          dependsOn[other.request] = numbers[before]!;
      }
      numbers.push(this.#events[request]!.push({ enabledAfter, dependsOn }));
    }
  }

  /** The execution of `prefix`, if it keeps all dependent events of this one in their order. */
  reordered(prefix: readonly number[]): Choice[] | undefined {
    const requests = [...this.#events.keys()];
    const done = requests.map(() => 0);
    const isDone = (needed: Progress | undefined): boolean => needed?.every((count, at) => done[at]! >= count) ?? false;
    const nextOf = (request: number) => this.#events[request]![done[request]!];
    const choices: Choice[] = [];
    for (;;) {
      const enabled = requests.filter((request) => isDone(nextOf(request)?.enabledAfter));
      if (enabled.length === 0) return choices.length >= prefix.length ? choices : undefined;
      const request = prefix[choices.length] ?? nextRequest(enabled, choices.at(-1)?.request);
      if (!enabled.includes(request) || !isDone(nextOf(request)!.dependsOn)) return undefined;
      done[request]!++;
      choices.push({ request, enabled });
    }
  }
}
