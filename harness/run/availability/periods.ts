/** Divides a run into periods in which no fault started or ended. */
import type { ActionKind } from '../../../nemesis/actions/action.ts';
import { clientsEnd } from '../../../nemesis/cluster.ts';
import type { Crash } from '../../cluster/environment.ts';
import { type FaultEpisode, faultEpisodesOf, unrecordedOf } from '../../diagnosis/fault-episodes.ts';
import type { RunFacts } from '../../diagnosis/run-facts.ts';
import { healthyNodes, type Requirement } from './needs.ts';
import type { LeaderSighting } from './status-log.ts';

export interface Interval {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface Period extends Interval {
  /** The names of the active faults. */
  readonly faults: readonly string[];
  /** The nodes that must serve. Empty if the system lacks the nodes that it needs, or if that is unknown. */
  readonly healthy: readonly string[];
  /** The nodes whose links to the clients have a fault, if any. */
  readonly withBadClientLinks?: readonly string[];
}

/** The effect of a fault or a crash. */
interface Disturbance extends Interval {
  readonly fault?: string;
  readonly nodes: readonly string[];
  readonly links: readonly (readonly string[])[];
}

/** These leave their node healthy. */
const harmlessKinds: readonly ActionKind[] = ['upgrade', 'add', 'hand-over', 'order', 'administer'];
/** Only the system knows whether a node has recovered from these. */
const damagingKinds: readonly ActionKind[] = [
  'flip-bit',
  'tear-log',
  'rot-data',
  'forge-data',
  'destroy-data',
  'damage-files',
];

export interface PeriodInput {
  readonly facts: RunFacts;
  readonly requirement: Requirement;
  readonly crashes: readonly Pick<Crash, 'node' | 'atNs'>[];
  readonly leaders: readonly LeaderSighting[];
}

/** The periods of the load, in order. */
export function periodsOf(load: Interval, { facts, requirement, crashes, leaders }: PeriodInput): Period[] {
  const episodes = faultEpisodesOf(facts);
  const never = Number.POSITIVE_INFINITY;
  const disturbances: Disturbance[] = [
    ...episodes.flatMap((episode) => disturbancesOf(episode, facts.nodes)),
    // A fault that leaves no record may have hit any node.
    ...unrecordedOf(facts, episodes).map(({ fault, fromNs, toNs = never }) => ({
      fault,
      fromNs,
      toNs,
      nodes: facts.nodes,
      links: [],
    })),
    ...crashes.map(({ node, atNs }) => ({ fromNs: atNs, toNs: never, nodes: [node], links: [] })),
  ];
  const changes = [...new Set(disturbances.flatMap(({ fromNs, toNs }) => [fromNs, toNs]))].sort((a, b) => a - b);
  const bounds = [load.fromNs, ...changes.filter((ns) => ns > load.fromNs && ns < load.toNs), load.toNs];
  return bounds.slice(1).map((toNs, at): Period => {
    const fromNs = bounds[at]!;
    const active = disturbances.filter((one) => one.fromNs <= fromNs && fromNs < one.toNs);
    const apart = new Set(active.flatMap(({ links }) => links.map((link) => link.join())));
    const healthy = healthyNodes(requirement, {
      nodes: new Set(active.flatMap(({ nodes }) => nodes)),
      areConnected: (one, other) => !apart.has(`${one},${other}`) && !apart.has(`${other},${one}`),
      leader: leaders.findLast(({ atNs }) => atNs <= fromNs)?.node,
    });
    const faults = [...new Set(active.flatMap(({ fault }) => fault ?? []))];
    const withBadClientLinks = endsOfClientLinks(active.flatMap(({ links }) => links));
    return { fromNs, toNs, faults, healthy, ...(withBadClientLinks.length > 0 && { withBadClientLinks }) };
  });
}

const endsOfClientLinks = (links: Disturbance['links']): string[] =>
  links.filter((link) => link.includes(clientsEnd)).flat();

function disturbancesOf({ fault, actions, firstNs, lastNs }: FaultEpisode, all: readonly string[]): Disturbance[] {
  const { kind } = actions[0]!;
  const links = actions.flatMap((action) => ('links' in action ? action.links : []));
  const targets = actions.flatMap((action) => ('node' in action ? action.node : []));
  const withBadClientLinks = endsOfClientLinks(links);
  // The failures of a paused client say nothing about any node.
  const nodes = kind === 'pause-client' ? all : harmlessKinds.includes(kind) ? [] : [...targets, ...withBadClientLinks];
  const damage = { fromNs: firstNs, toNs: Number.POSITIVE_INFINITY, nodes, links: [] };
  return [{ fault, fromNs: firstNs, toNs: lastNs, nodes, links }, ...(damagingKinds.includes(kind) ? [damage] : [])];
}
