/** Divides a run into periods in which no fault started or ended. */

import { definitionOf } from '../../../nemesis/actions/action.ts';
import { clientsEnd } from '../../../nemesis/cluster.ts';
import { type FaultEpisode, faultEpisodesOf, unrecordedOf } from '../../diagnosis/fault-episodes.ts';
import type { RunFacts } from '../../diagnosis/run-facts.ts';
import type { Crash } from '../../environments/cluster/environment.ts';
import type { NodeSighting, ProcessEvent, StatusSample } from '../../store/observations.ts';
import { defined } from '../../support/defined.ts';
import { nsPerMs } from '../../support/time.ts';
import { healthyNodes, type Impairment, type ReportedGroup, type Requirement } from './needs.ts';

export interface Interval {
  readonly fromNs: number;
  readonly toNs: number;
}

export const lengthOf = ({ fromNs, toNs }: Interval): number => toNs - fromNs;

const never = Number.POSITIVE_INFINITY;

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

export interface PeriodInput {
  readonly facts: RunFacts;
  readonly requirement: Requirement;
  readonly groups?: readonly ReportedGroup[];
  readonly crashes: readonly Pick<Crash, 'node' | 'atNs'>[];
  readonly leaders: readonly NodeSighting[];
  readonly processes: readonly ProcessEvent[];
  /** Absent unless they were sampled during the load. */
  readonly statuses?: readonly StatusSample[] | undefined;
}

/** The periods of a phase with load, in order. */
export function periodsOf(load: Interval, input: PeriodInput): Period[] {
  const { facts, requirement, groups, crashes, leaders } = input;
  const episodes = faultEpisodesOf(facts);
  const disturbances: Disturbance[] = [
    ...episodes.flatMap((episode) => disturbancesOf(episode, input)),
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
  const faultChanges = endsOf(disturbances);
  disturbances.push(...timesUntilRepaired(disturbances, facts), ...timesWithoutProcess(input));
  const changes = [...endsOf(disturbances)].sort((a, b) => a - b);
  const bounds = [load.fromNs, ...changes.filter((ns) => ns > load.fromNs && ns < load.toNs), load.toNs];
  const periods = bounds.slice(1).map((toNs, at): Period => {
    const fromNs = defined(bounds[at], 'each period has a start');
    const active = disturbances.filter((one) => one.fromNs <= fromNs && fromNs < one.toNs);
    const apart = new Set(active.flatMap(({ links }) => links.map((link) => link.join())));
    const leaderByGroup = new Map(leaders.filter(({ atNs }) => atNs <= fromNs).map(({ group, node }) => [group, node]));
    const impairment: Impairment = {
      nodes: new Set(active.flatMap(({ nodes }) => nodes)),
      areConnected: (one, other) => !apart.has(`${one},${other}`) && !apart.has(`${other},${one}`),
      leaders: [...leaderByGroup.values()],
    };
    const healthy = healthyNodes(requirement, impairment, groups);
    const faults = [...new Set(active.flatMap(({ fault }) => fault ?? []))];
    const withBadClientLinks = endsOfClientLinks(active.flatMap(({ links }) => links));
    return { fromNs, toNs, faults, healthy, ...(withBadClientLinks.length > 0 && { withBadClientLinks }) };
  });
  return withoutIdleBounds(periods, faultChanges);
}

const endsOf = (intervals: readonly Interval[]): Set<number> =>
  new Set(intervals.flatMap(({ fromNs, toNs }) => [fromNs, toNs]));

/** The exit or start of a node that is unhealthy anyway must not divide an outage. */
function withoutIdleBounds(periods: readonly Period[], faultChanges: ReadonlySet<number>): Period[] {
  const kept: Period[] = [];
  for (const period of periods) {
    const last = kept.at(-1);
    if (last === undefined || faultChanges.has(period.fromNs) || last.healthy.join() !== period.healthy.join())
      kept.push(period);
    else kept[kept.length - 1] = { ...last, toNs: period.toNs };
  }
  return kept;
}

/** The effect of a fault lasts until the system's `repair` has succeeded on all nodes. */
function timesUntilRepaired(disturbances: readonly Disturbance[], { repairs }: RunFacts): Disturbance[] {
  if (repairs === undefined) return [];
  const ends = repairs
    .filter((all) => all.every(({ succeeded }) => succeeded))
    .map((all) => Math.max(...all.map(({ toNs }) => toNs)));
  return disturbances.map(({ toNs, nodes, links }) => ({
    fromNs: toNs,
    toNs: ends.find((ns) => ns > toNs) ?? never,
    nodes,
    links,
  }));
}

/** An exit before the load belongs to a service that runs once. The starts of some services are not recorded. */
function timesWithoutProcess({ processes, facts }: PeriodInput): Disturbance[] {
  return [...Map.groupBy(processes, ({ node }) => node).values()]
    .filter((events) => events.some(({ event }) => event === 'start'))
    .flatMap((events) =>
      events.flatMap(({ node, event, atNs }, at) =>
        event === 'exit' && atNs >= facts.beganNs
          ? [{ fromNs: atNs, toNs: events[at + 1]?.atNs ?? never, nodes: [node], links: [] }]
          : [],
      ),
    );
}

/** The first time from `fromNs` on at which the node reported that it was ready. */
function readyNs(statuses: readonly StatusSample[], node: string, fromNs: number): number {
  const ready = statuses.find((one) => one.node === node && !one.isSilent && one.toNs >= fromNs);
  return Math.max(fromNs, ready?.fromNs ?? never);
}

const endsOfClientLinks = (links: Disturbance['links']): string[] =>
  links.filter((link) => link.includes(clientsEnd)).flat();

function disturbancesOf(episode: FaultEpisode, { facts, processes, statuses }: PeriodInput): Disturbance[] {
  const { fault, actions, firstNs, lastNs } = episode;
  const links = actions.flatMap((action) => ('links' in action ? action.links : []));
  const targets = [...actions.flatMap((action) => ('node' in action ? action.node : [])), ...endsOfClientLinks(links)];
  const whileActive = (nodes: readonly string[]): Disturbance => ({
    fault,
    fromNs: firstNs,
    toNs: lastNs,
    nodes,
    links,
  });
  const restartAt = (node: string, ms: number): Disturbance => {
    const fromNs = facts.beganNs + ms * nsPerMs;
    const start = processes.find((one) => one.node === node && one.event === 'start' && one.atNs >= fromNs);
    return { fault, fromNs, toNs: start?.atNs ?? never, nodes: [node], links: [] };
  };
  const { impairs = 'targets' } = definitionOf(defined(actions[0], 'no group is empty').kind);
  switch (impairs) {
    case 'nothing':
      return [whileActive([])];
    case 'targets':
      return [whileActive(targets)];
    case 'all nodes':
      return [whileActive(facts.nodes)];
    case 'permanently':
      return [whileActive(targets), { fromNs: firstNs, toNs: never, nodes: targets, links: [] }];
    case 'until ready':
      return [
        whileActive(targets),
        ...targets.map((node) => {
          const toNs = statuses === undefined ? lastNs : readyNs(statuses, node, lastNs);
          return { fromNs: lastNs, toNs, nodes: [node], links: [] };
        }),
      ];
    case 'until restarted':
      return [
        whileActive([]),
        ...actions.flatMap((one) =>
          'node' in one ? [one.atMs, one.untilMs].map((ms) => restartAt(one.node, ms)) : [],
        ),
      ];
    default:
      return impairs satisfies never;
  }
}
