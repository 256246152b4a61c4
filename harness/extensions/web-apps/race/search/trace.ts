/** The events of an execution, and the other orders in which they would do the same. */
import { ended, Follower, type Plan } from '../execution/follower.ts';
import type { Footprint } from '../traffic/footprint.ts';

export interface Choice {
  readonly request: number;
  /** The requests that could have been chosen. */
  readonly enabled: readonly number[];
  readonly label?: string | undefined;
}

export const planOf = (choices: readonly Pick<Choice, 'request' | 'label'>[]): Plan => ({
  requests: choices.map(({ request }) => request),
  labels: choices.map(({ label = '' }) => label),
});

/** A whole order that begins with a plan. */
export interface Continuation {
  readonly events: readonly Choice[];
  /** How many of them the plan took. Undefined if it could not be followed. */
  readonly followed: number | undefined;
}

export interface RaceEvent extends Choice {
  footprint: Footprint;
  /** The lanes that it has added. */
  readonly causes?: number[];
  /** Its statement waits for a lock in the database. */
  isBlocked?: boolean;
  /** Most requests send its statement, and the orders of two such events are explored in another race. */
  isRoutine?: boolean;
}

export const isWrite = ({ footprint, isRoutine }: RaceEvent): boolean => footprint.writes.size > 0 && !isRoutine;

export interface Trace {
  readonly events: readonly RaceEvent[];
  /** Requests have queued on one connection. Any event can then delay any other, so none are independent. */
  readonly sharesConnection: boolean;
}

/** Continues with the same request if possible, and otherwise with the next one in turn. */
export const nextRequest = (enabled: readonly number[], previous = 0): number =>
  enabled.find((request) => request >= previous) ?? enabled[0]!;

/** Whether the order of two events, given by their indexes, can matter. */
function dependenceIn(events: readonly RaceEvent[]): (a: number, b: number) => boolean {
  const observers = events.flatMap(({ footprint }) => footprint.rows);
  const shareRows = (a: RaceEvent, b: RaceEvent): boolean =>
    !(a.isRoutine && b.isRoutine) && a.footprint.dependsOn(b.footprint, observers);
  /** For each event, the lanes whose wait it starts or ends. */
  const toggled = events.map(({ enabled, causes = [] }, at) =>
    [...new Set(events.slice(at + 1).map(({ request }) => request))].filter(
      (lane) => (enabled.includes(lane) || causes.includes(lane)) !== events[at + 1]!.enabled.includes(lane),
    ),
  );
  // Only a wait for the lock of an earlier statement has a cause that the footprints show.
  const isBarrier = events.map((event, at) =>
    toggled[at]!.some(
      (lane) =>
        lane !== event.request ||
        !event.isBlocked ||
        !events.slice(0, at).some((other) => other.request !== lane && shareRows(event, other)),
    ),
  );
  return (a, b) =>
    isBarrier[a]! ||
    isBarrier[b]! ||
    (toggled[a]!.length > 0 && toggled[b]!.length > 0) ||
    shareRows(events[a]!, events[b]!);
}

/** Of each lane that writes, the dependent reads after its last write, except for the first `kept`. */
function trailingReads(
  events: readonly RaceEvent[],
  areDependent: (a: number, b: number) => boolean,
  kept: number,
): number[] {
  const all = [...events.keys()];
  return [...Map.groupBy(all, (at) => events[at]!.request)].flatMap(([lane, own]) => {
    const lastWrite = own.findLastIndex((at) => isWrite(events[at]!));
    const others = all.filter((at) => events[at]!.request !== lane);
    const reads = lastWrite < 0 ? [] : own.slice(lastWrite + 1);
    return reads.filter((at) => others.some((other) => areDependent(at, other))).slice(kept);
  });
}

/** By request, a number of its events. */
type Progress = readonly number[];

export class KnownTrace {
  /** It takes some reads for independent only because of `maxTrailingReads`. */
  readonly omitsReads: boolean;
  /** By request, for each of its events: what must be done before it can be chosen, and before it does the same. */
  readonly #events: { readonly enabledAfter: Progress; readonly dependsOn: Progress; readonly label: string }[][];

  constructor(events: readonly RaceEvent[], maxTrailingReads = Infinity) {
    const requests = Array.from({ length: 1 + Math.max(...events.map(({ request }) => request)) }, (_, at) => at);
    const areDependent = dependenceIn(events);
    const omitted = new Set(maxTrailingReads < Infinity ? trailingReads(events, areDependent, maxTrailingReads) : []);
    this.omitsReads = omitted.size > 0;
    this.#events = requests.map(() => []);
    const numbers: number[] = [];
    for (const [at, { request, label = '' }] of events.entries()) {
      const enabledAfter = requests.map(() => 0);
      const dependsOn = requests.map(() => 0);
      const causedAt = events.findIndex(({ causes }) => causes?.includes(request));
      for (const [before, other] of events.slice(0, at).entries()) {
        if (other.request === request) continue;
        if (before >= causedAt && !other.enabled.includes(request)) enabledAfter[other.request] = numbers[before]!;
        if (!omitted.has(at) && !omitted.has(before) && areDependent(at, before))
          dependsOn[other.request] = numbers[before]!;
      }
      numbers.push(this.#events[request]!.push({ enabledAfter, dependsOn, label }));
    }
  }

  /** The execution of `prefix`, if it keeps all dependent events of this one in their order. */
  reordered(prefix: Plan): Continuation | undefined {
    const requests = [...this.#events.keys()];
    const done = requests.map(() => 0);
    const isDone = (needed: Progress | undefined): boolean => needed?.every((count, at) => done[at]! >= count) ?? false;
    const nextOf = (request: number) => this.#events[request]?.[done[request]!];
    const follower = new Follower(prefix, (request) => nextOf(request)?.label ?? ended);
    const choices: Choice[] = [];
    for (;;) {
      const enabled = requests.filter((request) => isDone(nextOf(request)?.enabledAfter));
      if (enabled.length === 0)
        return follower.followed === undefined ? undefined : { events: choices, followed: follower.followed };
      const request = follower.wanted() ?? nextRequest(enabled, choices.at(-1)?.request);
      if (!enabled.includes(request) || !isDone(nextOf(request)!.dependsOn)) return undefined;
      follower.onMove(request);
      choices.push({ request, enabled, label: nextOf(request)!.label });
      done[request]!++;
    }
  }
}
