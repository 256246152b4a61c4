/** Selects faults by their time and their targets. That says nothing about the cause, which only replays can show. */

import { type Action, definitionOf } from '../../nemesis/actions/action.ts';
import { defined } from '../support/defined.ts';
import { nsPerMs } from '../support/time.ts';
import type { Proof } from './failure.ts';
import { type FaultEpisode, isPowerLoss } from './fault-episodes.ts';
import { simultaneousMs } from './fault-intervals.ts';

/** Damage can be older than the last correct observation, so a story also has this many earlier faults of its nodes. */
const maxEarlier = 2;
/**
 * Of the faults that ended longer ago, a story has only the last one that may have changed a node's files. That of a crash
 * has the last of each kind, since damage often shows only at a later restart.
 */
const maxAgeNs = 5000 * nsPerMs;
const lastingStates: readonly unknown[] = ['killed', 'bad disk', 'removed', 'upgraded', undefined];

/** One of each is enough, unless lines are left. */
const conditions = ['slow links', 'wrong clock', 'slow'];

const effectOf = ({ actions: [first] }: FaultEpisode): string =>
  definitionOf(defined(first, 'an episode has an action').kind).wording.state ??
  defined(first, 'an episode has an action').kind;

/** Omits the time in which a violation only waited to be read. */
export const untilCause = (proof: Proof): Proof => ({ ...proof, toNs: proof.causedByNs ?? proof.toNs });

/** The faults that were active between the last correct observation and the first wrong one. */
export const faultsDuring = ({ fromNs, toNs }: Proof, episodes: readonly FaultEpisode[]): FaultEpisode[] =>
  episodes.filter(({ firstNs, lastNs }) => firstNs <= toNs && lastNs >= fromNs);

/** The episode, and those that killed or paused other nodes at the same moment, but ended at other times. */
function withSimultaneous(episode: FaultEpisode, all: readonly FaultEpisode[]): FaultEpisode[] {
  const { kind } = defined(episode.actions[0], 'an episode has an action');
  const group = [episode];
  if (kind !== 'kill' && kind !== 'pause') return group;
  for (const other of all.filter((one) => one !== episode && startTogether(one, episode))) {
    const isAlike =
      defined(other.actions[0], 'an episode has an action').kind === kind &&
      other.followsCrash === episode.followsCrash &&
      isPowerLoss(other) === isPowerLoss(episode);
    if (isAlike && group.every((one) => startTogether(one, other))) group.push(other);
  }
  return group;
}

/** The episode with those that share its line: the simultaneous ones, or the repetitions of an admin action in a step. */
export function withSameLine(episode: FaultEpisode, all: readonly FaultEpisode[]): FaultEpisode[] {
  const keyOf = ({ actions: [first] }: FaultEpisode): string | undefined =>
    first?.kind === 'administer' && first.step ? `${first.step.number} ${first.order}` : undefined;
  const key = keyOf(episode);
  return key === undefined ? withSimultaneous(episode, all) : all.filter((other) => keyOf(other) === key);
}

const startTogether = (a: FaultEpisode, b: FaultEpisode): boolean =>
  Math.abs(a.fromNs - b.fromNs) <= simultaneousMs * nsPerMs && Math.max(a.fromNs, b.fromNs) < Math.min(a.toNs, b.toNs);

/**
 * The faults for a story, in the order in which they get its lines: one of each kind inside the proof, then the others
 * inside it, from its ends inward, and then earlier ones. Within a kind, those of a majority precede those of
 * the proof's nodes.
 */
export function nearbyFaults(proof: Proof, episodes: readonly FaultEpisode[], nodeCount: number): FaultEpisode[] {
  const hits = ({ nodes }: FaultEpisode): boolean =>
    nodes.length === 0 || nodes.some((node) => proof.nodes.includes(node));
  const priorityOf = (episode: FaultEpisode): number => {
    if (episode.isProgressTest) return 3;
    const victims = new Set(withSimultaneous(episode, episodes).flatMap(({ nodes }) => nodes));
    if (2 * victims.size > nodeCount) return 0;
    return hits(episode) ? 1 : 2;
  };
  const priorities = new Map(episodes.map((episode) => [episode, priorityOf(episode)]));
  const priority = (episode: FaultEpisode): number => defined(priorities.get(episode), 'each episode has a priority');
  const during = faultsDuring(proof, episodes).sort((a, b) => priority(a) - priority(b));
  const requested = during.filter(({ isProgressTest }) => !isProgressTest);
  const ended = episodes.filter((one) => one.lastNs < proof.fromNs && priority(one) <= 1);
  ended.sort((a, b) => b.lastNs - a.lastNs);
  // A crash or a stall has no last correct observation.
  const isInstant = proof.fromNs === proof.toNs;
  const lastOfEachKind = Map.groupBy(
    ended.filter(({ actions }) => actions.some(isLasting)),
    effectOf,
  ).values();
  const lasting = Array.from(lastOfEachKind, ([last]) => last).slice(0, isInstant ? undefined : 1);
  const earlier = ended.filter(
    (one, at) => proof.fromNs - one.lastNs <= maxAgeNs || lasting.includes(one) || (at === 0 && requested.length === 0),
  );
  // A node that fails at its start is explained by its own last crash, even if another node is still down.
  const representative = (alike: readonly FaultEpisode[]): FaultEpisode =>
    (isInstant ? alike.find((one) => priority(one) <= 1) : undefined) ?? defined(alike[0], 'no group is empty');
  const oneOfEach = (some: readonly FaultEpisode[]) => Array.from(Map.groupBy(some, effectOf).values(), representative);
  const maxKinds = isInstant ? Infinity : oneOfEach(requested).length + maxEarlier;
  const distinct = oneOfEach([...requested, ...earlier]).slice(0, maxKinds);
  const distanceOf = ({ firstNs, lastNs }: FaultEpisode): number =>
    Math.max(0, Math.min(firstNs - proof.fromNs, proof.toNs - lastNs));
  const others = during.filter((one) => !distinct.includes(one)).sort((a, b) => distanceOf(a) - distanceOf(b));
  // The faults of a walk's last steps may have prepared the failure together.
  const recent = episodes.filter(
    ({ actions, lastNs }) => actions[0]?.step && lastNs < proof.fromNs && proof.fromNs - lastNs <= maxAgeNs / 2,
  );
  const inside = distinct.filter((one) => during.includes(one));
  const before = distinct.filter((one) => !during.includes(one));
  const isCondition = (episode: FaultEpisode): boolean => conditions.includes(effectOf(episode));
  const rest = [...others, ...recent.reverse()];
  return [
    ...inside,
    ...others.filter((one) => !isCondition(one)),
    ...before,
    ...rest.filter((one) => !isCondition(one)),
    ...rest,
  ];
}

const isLasting = ({ kind }: Action): boolean => lastingStates.includes(definitionOf(kind).wording.state);
