/** Determines which node was the leader when each action started. */
import type { Action } from '../../../nemesis/actions/action.ts';
import { toNanosecond } from '../../../nemesis/actions/recording.ts';
import type { Schedule } from './schedule.ts';

/** The result of one or more queries for the leader. */
export interface Sighting {
  /** Undefined if there was no leader. */
  readonly node: string | undefined;
  /** Absent for the leader of the whole cluster. */
  readonly group?: string;
  readonly atMs: number;
  readonly untilMs: number;
}

/** A fault queries the leader and may then prepare its measurements, which takes this long on a slow host. */
const maxAgeMs = 3000;
/** The actions of one injection, such as the kills of a majority, start within this time. */
const injectionMs = 250;

/**
 * Sets `leader` on each action that followed a sighting. The later steps of a fault that has not queried the leader
 * again get none: they concern the nodes of its earlier steps, whichever node leads by then.
 */
export function withSightedLeaders(actions: readonly Action[], sightings: readonly Sighting[]): Action[] {
  return actions.map((action) => {
    const sighting = sightings.findLast(
      ({ group, atMs }) => group === action.step?.group && toNanosecond(atMs) <= action.atMs,
    );
    if (sighting?.node === undefined || action.atMs - sighting.untilMs > maxAgeMs) return action;
    const seenMs = toNanosecond(sighting.untilMs);
    const isOutdated = actions.some(({ atMs }) => atMs >= seenMs && atMs < action.atMs - injectionMs);
    return isOutdated ? action : { ...action, leader: sighting.node };
  });
}

/**
 * Derives the leaders of the actions from `leaders`, unless the actions have theirs. Call this before removing actions
 * or moving times, which the derivation depends on.
 */
export function withActionLeaders(schedule: Schedule): Schedule {
  const { actions, leaders } = schedule;
  if (actions.some(({ leader }) => leader !== undefined)) return schedule;
  return { ...schedule, actions: withSightedLeaders(actions, leaders) };
}
