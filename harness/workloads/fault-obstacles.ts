/** The part of `exclusionOf` that predicts, before a cluster exists, which faults it cannot have. */

import { faultKindNamed } from '../../nemesis/faults/catalogue.ts';
import type { FaultKind } from '../../nemesis/faults/kind.ts';
import { firstSizeOf } from '../../nemesis/faults/resize.ts';
import { withParts } from '../../nemesis/parse-nemesis.ts';
import { clusterSizes } from '../../system-under-test/contract/nodes.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { mockRoles, unmanagedNodes } from '../../system-under-test/contract/topology.ts';
import { setting } from '../support/settings.ts';
import type { Workload } from './workload.ts';

export interface PlannedCluster {
  readonly hosting: 'processes' | 'containers' | 'virtual' | 'existing';
  readonly size: number;
  /** How many nodes have a link to another. */
  readonly linkEnds: number;
  /** Its run skips a fault that turns out to be impossible, so a fault that needs the tracer is worth planning. */
  readonly canSkipFaults: boolean;
}

export interface Obstacle {
  /** `inapplicable`: the system has nothing for the fault to act on. `unsupported`: this environment cannot inject it. */
  readonly kind: 'inapplicable' | 'unsupported';
  readonly reason: string;
  readonly remedy: string;
}

interface Subject {
  readonly system: System;
  readonly workload: Workload | undefined;
  readonly cluster: PlannedCluster;
}

export function obstacleTo(name: string, subject: Subject): Obstacle | undefined {
  const kinds = withParts(name).flatMap((part) => faultKindNamed(part) ?? []);
  for (const { needs, remedy: given } of kinds) {
    const remedy = typeof given === 'string' ? given : given(setting);
    const inapplicable = whyInapplicable(needs, subject);
    if (inapplicable !== undefined) return { kind: 'inapplicable', reason: inapplicable, remedy };
    const unsupported = whyUnsupported(needs, subject);
    if (unsupported !== undefined) return { kind: 'unsupported', reason: unsupported, remedy };
  }
  return undefined;
}

export function hasLeaderAndFollowers({ health, simulation, processes }: System, size: number): boolean {
  // Every plugged-in system has the role, even if no node ever takes it.
  const hasLeader = simulation === undefined ? health.hasLeader === true : health.roles?.leader !== undefined;
  return hasLeader && processes !== undefined && size >= 3;
}

const unless = (holds: boolean, reason: string): string | undefined => (holds ? undefined : reason);

function whyInapplicable(need: FaultKind['needs'], { system, workload, cluster }: Subject): string | undefined {
  if (system.stdio !== undefined && !['processes', 'partitioning', 'linkQualities'].includes(need))
    return `${system.stdio.protocol} nodes usually keep their data in memory, and read no clocks`;
  switch (need) {
    case 'partitioning':
    case 'linkQualities':
      return unless(cluster.linkEnds >= 2, 'one node has no links');
    case 'leader':
      return unless(
        hasLeaderAndFollowers(system, Math.min(cluster.size, cluster.linkEnds)),
        'no leader can be replaced',
      );
    case 'power':
      return unless(system.simulation === undefined, 'the kill of a reference system is a power loss already');
    case 'shutdown':
      return unless(system.simulation === undefined, 'a reference system does nothing at a shutdown');
    case 'stalls':
      return unless(system.simulation === undefined, 'a reference system runs without the tracer');
    case 'membership':
      return unless(system.members !== undefined && cluster.size >= 3, 'the members cannot be changed');
    case 'sizes':
      return unless(system.members !== undefined, 'the members cannot be changed');
    case 'administration':
      if (system.admin === undefined) return 'the system has no admin actions';
      return unless(
        Object.values(system.admin).some(({ minNodes = 0 }) => cluster.size >= minNodes),
        'the admin actions need more nodes',
      );
    case 'dataLoss':
      return unless(
        system.health.hasRecovered !== undefined || system.includedFaults?.includes('data-loss') === true,
        'nodes do not restore their data from their peers',
      );
    case 'clientProcesses':
      return unless(workload?.clients === 'processes', 'the clients are not processes');
    default:
      return undefined;
  }
}

function whyUnsupported(need: FaultKind['needs'], { system, cluster }: Subject): string | undefined {
  const { hosting, canSkipFaults } = cluster;
  if (hosting === 'existing' && (canSkipFaults || need === 'leader'))
    return 'an existing cluster gets this fault only by name';
  const isReference = system.simulation !== undefined;
  const hasProxies = hosting !== 'processes' || system.processes?.direct !== true;
  switch (need) {
    // That depends on the machine: it needs namespaces, or the tracer.
    case 'partitioning':
    case 'linkQualities':
      return unless(hasProxies || canSkipFaults, 'the nodes connect to each other directly');
    case 'clocks': {
      const needsNoTracer = system.clocks !== undefined && (isReference || hosting === 'containers');
      return unless(needsNoTracer || canSkipFaults, 'it needs the tracer');
    }
    case 'processors':
      return unless(hosting === 'containers', 'it needs containers');
    case 'sizes':
      return unless(
        firstSizeOf(cluster.size, clusterSizes(system.processes)) !== undefined,
        'the system declares no smaller size',
      );
    case 'connections':
      return unless(hosting !== 'virtual' || !isReference, 'a simulated reference system has no connections');
    case 'membership':
    case 'administration':
    case 'clientProcesses':
      return unless(hosting !== 'virtual' || isReference, 'it is not simulated');
    case 'stalls':
    case 'shutdown':
    case 'upgrades':
      return unless(hosting !== 'virtual', 'it is not simulated');
    default:
      return undefined;
  }
}

/** Names a part of the system that would stay on real time. */
export function obstacleToFastClocks(
  system: System,
  hosting: PlannedCluster['hosting'] | undefined,
): string | undefined {
  const { topology } = system;
  const [outside] = [...unmanagedNodes(topology), ...mockRoles(topology).map(({ name }) => name)];
  if (hosting === 'virtual') return 'a simulation already skips all waits';
  if (hosting === 'existing') return 'faultline does not start the processes of an existing cluster';
  if (outside !== undefined) return `the outside service ${outside} stays on real time`;
  if (system.stdio !== undefined) return `${system.stdio.protocol} nodes run without the tracer`;
  if (system.clientClock?.isSigned) return 'requests are signed with the real time';
  const hasDeadlines = system.application !== undefined || Object.hasOwn(system.operations, 'job-submit');
  return hasDeadlines ? 'the deadlines of invariants and jobs stay on real time' : undefined;
}
