/** Which nodes a system needs in order to serve, and how soon it must. */

import { smallestMajority } from '../../../nemesis/faults/targets.ts';
import type { Needs } from '../../../system-under-test/contract/health.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { clientNodes, type Role, servingRole, unmanagedNodes } from '../../../system-under-test/contract/topology.ts';
import type { StatusSample } from '../../store/observations.ts';
import { UsageError } from '../../support/errors.ts';
import { durationMs } from '../../support/units.ts';

/** The system with the value of `--progress-within`, if any, in place of its own bound. @throws UsageError */
export function withProgressBound(system: System, given: string | undefined): System {
  if (given === undefined) return system;
  const withinMs = durationMs(given, '--progress-within');
  const progress = { ...system.health.progress, withinMs: () => withinMs, isDeclared: true } as const;
  return { ...system, health: { ...system.health, progress } };
}

/** How long a fault on the leader must last, so that clients can fail repeatedly after the bound. */
export const failoverSeconds = (withinMs: number): number => Math.ceil(withinMs / 1000) + 5;

/** Nothing is known about how an application or a special role tolerates the loss of a node. */
function needsOf({ health, topology }: System): Needs {
  const { progress, servedBy = 'leader', hasLeader } = health;
  const mayNeedAll = servedBy !== 'leader' || (servingRole(topology) !== undefined && !hasLeader);
  return progress?.needs ?? (mayNeedAll ? 'all' : 'majority');
}

/** True if the system must serve whichever minority of its nodes is lost. */
export const toleratesAnyMinority = (system: System): boolean =>
  servingRole(system.topology) === undefined && (needsOf(system) === 'majority' || needsOf(system) === 'any');

/** Whether one of several roles may have a leader that its other nodes can replace. Only a run shows whether it does. */
export function hasElectingRole({ topology, health }: System): boolean {
  const { needs = 'majority' } = health.progress ?? {};
  if (servingRole(topology) === undefined || needs !== 'majority') return false;
  const mayLead = ({ name, status }: Role): boolean =>
    name === topology?.clientsUse ? health.hasLeader === true : status !== undefined;
  return topology?.roles.some((role) => role.nodes.length >= 3 && mayLead(role)) ?? false;
}

/** Whether the system must replace its leader. Only a running cluster shows for certain whether it has one. */
export const promisesFailover = (system: System, size: number): boolean =>
  size >= 3 && toleratesAnyMinority(system) && needsOf(system) === 'majority';

/** Whether a trial should wait for a failover. */
export const mayFailOver = (system: System, size: number): boolean =>
  promisesFailover(system, size) || hasElectingRole(system);

export interface Requirement {
  /** The nodes that clients use. */
  readonly serving: readonly string[];
  /** The nodes that must all be healthy and connected. */
  readonly required: readonly string[];
  /** What is needed among `serving`, in addition. */
  readonly quorum: 'majority' | 'leader' | 'any';
}

/** @throws UsageError if `progress.needs` lists an unknown name */
export function requirementOf(system: System, started: readonly string[]): Requirement {
  const { topology } = system;
  const needs = needsOf(system);
  const nodes = [...started, ...unmanagedNodes(topology)];
  const serving = clientNodes(topology, started);
  if (needs === 'all') return { serving, required: nodes, quorum: 'any' };
  if (typeof needs === 'string')
    return { serving, required: nodes.filter((node) => !serving.includes(node)), quorum: needs };
  const roles = topology?.roles ?? [];
  const required = needs.flatMap((name) => {
    const found = nodes.includes(name) ? [name] : roles.find((role) => role.name === name)?.nodes;
    if (found !== undefined) return found;
    const known = [...roles.map((role) => role.name), ...nodes].join(', ');
    throw new UsageError(`${system.source?.placeOf(['progress', 'needs'])}: expected one of ${known}, found '${name}'`);
  });
  return { serving, required, quorum: 'any' };
}

/** @throws UsageError if the system needs its leader, because no node would ever count as healthy */
export function rejectNeedOfLeader(system: System): void {
  if (needsOf(system) !== 'leader') return;
  const place = system.source?.placeOf(['progress', 'needs']);
  throw new UsageError(
    `${place}: no node reports that it leads; add 'leads' to the status, or list the nodes, as in [n1]`,
  );
}

export interface Impairment {
  readonly nodes: ReadonlySet<string>;
  /** Whether the link between two nodes has no fault in either direction. */
  areConnected(one: string, other: string): boolean;
  /** One for each group. */
  readonly leaders: readonly string[];
}

/** The nodes whose statuses have named the same group. */
export interface ReportedGroup {
  readonly nodes: readonly string[];
  readonly hasLeader: boolean;
}

export function groupsIn(samples: readonly StatusSample[]): ReportedGroup[] {
  const named = samples.filter(({ group }) => group !== undefined);
  return Array.from(Map.groupBy(named, ({ group }) => group).values(), (own) => ({
    nodes: [...new Set(own.map(({ node }) => node))],
    hasLeader: own.some(({ leads }) => leads),
  }));
}

/** The nodes that must serve clients despite the faults. Empty if the system lacks what it needs. */
export function healthyNodes(
  { serving, required: listed, quorum }: Requirement,
  { nodes: impaired, areConnected, leaders }: Impairment,
  groups: readonly ReportedGroup[] = [],
): readonly string[] {
  // Behind the nodes that clients use, only a group that elects a leader is known to tolerate a minority.
  const counted = groups.filter(({ nodes, hasLeader }) => hasLeader || nodes.some((node) => serving.includes(node)));
  const voters = quorum === 'majority' ? counted.flatMap(({ nodes }) => nodes) : [];
  const required = listed.filter((node) => !voters.includes(node));
  const isUsable = (node: string): boolean => !impaired.has(node) && required.every((one) => areConnected(node, one));
  if (!required.every(isUsable)) return [];
  const usable = [...new Set([...serving, ...voters])].filter(isUsable);
  if (quorum === 'any') return usable;
  if (quorum === 'leader')
    return leaders.every((node) => usable.includes(node)) ? usable.filter((node) => leaders.includes(node)) : [];
  const electorates = [serving.filter((node) => !voters.includes(node)), ...counted.map(({ nodes }) => nodes)];
  // The search is greedy, so it can miss a majority but never invents one.
  for (const first of usable) {
    const connected = [first];
    for (const node of usable)
      if (node !== first && connected.every((one) => areConnected(node, one))) connected.push(node);
    const hasMajority = (nodes: readonly string[]): boolean =>
      nodes.length === 0 || nodes.filter((node) => connected.includes(node)).length >= smallestMajority(nodes.length);
    if (electorates.every(hasMajority)) return serving.filter((node) => connected.includes(node));
  }
  return [];
}
