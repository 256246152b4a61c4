/** What the serial executions contribute to a search: their own traces, and the interleaving to try first. */

import type { Plan } from '../execution/follower.ts';
import type { Executed } from './order-runner.ts';
import { isWrite, planOf, type RaceEvent, type Trace } from './trace.ts';

/** Empty if the search would schedule the same orders differently, or would find something in them. */
export function serialTraces(serial: readonly Executed[]): Trace[] {
  if (!serial.every(isPlain)) return [];
  return serial.map(({ execution: { events, lanes } }) => {
    const ends = lanes.map((lane) => events.findLastIndex(({ request }) => request === lane.request));
    const enabledAt = (at: number): number[] => [...lanes.keys()].filter((lane) => ends[lane]! >= at);
    return { events: events.map((event, at) => ({ ...event, enabled: enabledAt(at) })), sharesConnection: false };
  });
}

function isPlain({ execution: { allLanes, steps, events }, crash, failedAssertions }: Executed): boolean {
  // Before a Redis command, the search delivers the previous reply in a move of its own.
  const mixesProtocols = new Set(steps.map(({ exchange }) => exchange.connection.protocol === 'redis')).size > 1;
  const turns = events.filter(({ request }, at) => request !== events[at - 1]?.request);
  return (
    allLanes.every(({ origin, after }) => (origin ?? after) === undefined) &&
    turns.length === allLanes.length &&
    !mixesProtocols &&
    crash === undefined &&
    failedAssertions.length === 0
  );
}

/**
 * For a request and its copy: switches after the last check that the request's own later write makes outdated, so that
 * both pass it. Undefined if there is no such check.
 */
export function likeliestOrder({ events }: Trace): Plan | undefined {
  const own = events.filter(({ request }) => request === 0);
  const isCheck = (event: RaceEvent, at: number): boolean =>
    event.footprint.writes.size === 0 &&
    own.slice(at + 1).some((later) => isWrite(later) && later.footprint.dependsOn(event.footprint));
  const first = own.findIndex(isCheck);
  if (first < 0) return undefined;
  const write = own.findIndex((event, at) => at > first && isWrite(event));
  const last = own.findLastIndex((event, at) => at < write && isCheck(event, at));
  return planOf([...own.slice(0, last + 1), { request: 1 }]);
}
