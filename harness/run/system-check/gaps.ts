/** The guarantees and faults that neither the check nor a run can try on a system as it is defined. */
import { faultKindNamed } from '../../../nemesis/faults/catalogue.ts';
import { linkEndsIn } from '../../../nemesis/faults/link-scope.ts';
import { defaultFaultSettings } from '../../../nemesis/parse-nemesis.ts';
import { offersOperation, type System } from '../../../system-under-test/contract/system.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { notInAll, type SkipReason } from '../../environments/cluster/tracing.ts';
import { usualRemedy } from '../drivers/select-faults.ts';

export interface Gap extends SkipReason {
  readonly kind: 'guarantee' | 'fault';
  readonly names: readonly string[];
}

/** The guarantees that most stores could have, with the operations that show each. Any one of them is enough. */
const guarantees: Readonly<Record<string, readonly string[]>> = {
  registers: ['write'],
  'compare-and-set': ['cas'],
  deletes: ['delete'],
  sets: ['set-add'],
  counters: ['counter-add'],
  transactions: ['txn', 'list-txn', 'counter-txn'],
  locks: ['acquire', 'lease-acquire'],
  queues: ['enqueue', 'produce'],
  watches: ['feed-watch'],
  listings: ['scan-prefix'],
};

/** An application has invariants instead. */
export function guaranteeGaps(system: System): Gap[] {
  const names = Object.keys(guarantees).filter((name) => !guarantees[name]!.some((f) => offersOperation(system, f)));
  if (system.application !== undefined || names.length === 0) return [];
  const examples = names.slice(0, 3).map((name) => guarantees[name]![0]);
  const remedy = `add some, such as ${examples.join(', ')}`;
  return [{ kind: 'guarantee', names, reason: 'the system has no operations for them', remedy }];
}

const commonFaults = ['partition', 'link', 'kill', 'pause', 'clock', 'power', 'disk', 'slow-disk', 'stuck-disk'];
const leaderFaults = 'faults at the leader';

export interface FaultSetting {
  readonly system: System;
  readonly running: RunningCluster;
  readonly environment: string;
  readonly hasLeader: boolean;
  /** By default, the explanation of `running`. */
  readonly whySkipped?: RunningCluster['whySkipped'];
}

/** One gap for each reason. */
export function faultGaps(setting: FaultSetting): Gap[] {
  const obstacles = [...commonFaults.map((name) => [name, obstacleOf(name, setting)] as const), ...ofPeers(setting)];
  const impossible = obstacles.flatMap(([name, obstacle]) => (obstacle === undefined ? [] : [{ name, obstacle }]));
  return [...Map.groupBy(impossible, ({ obstacle }) => obstacle.reason).values()].map((same) => ({
    kind: 'fault',
    names: same.map(({ name }) => name),
    ...same[0]!.obstacle,
  }));
}

const oneNode: SkipReason = { reason: 'the system has one node', remedy: 'use three or more nodes' };

function obstacleOf(name: string, { running, environment, whySkipped }: FaultSetting): SkipReason | undefined {
  const { make, needs } = faultKindNamed(name)!;
  const { cluster } = running;
  if (['partitioning', 'linkQualities'].includes(needs) && linkEndsIn(cluster).length < 2) return oneNode;
  const reason = make(undefined, defaultFaultSettings).possible(cluster);
  if (reason === true) return undefined;
  const known = whySkipped === undefined ? running.whySkipped?.(name) : whySkipped(name);
  // A run that names such a fault starts its nodes with what the fault needs.
  if (known?.reason === notInAll().reason) return undefined;
  return known ?? { reason, remedy: usualRemedy(name, environment) };
}

const noLeader: SkipReason = { reason: 'no node reports being the leader', remedy: "add 'leads' to 'status'" };

function ofPeers({ system, running, hasLeader }: FaultSetting): (readonly [string, SkipReason | undefined])[] {
  if (system.topology !== undefined) {
    // An application usually has no leader.
    if (hasLeader || system.application !== undefined || running.cluster.nodes.length === 1) return [];
    const remedy = `if a role has one, add a 'status' with 'leads' to that role, or for '${system.topology.clientsUse}' at the top level`;
    return [[leaderFaults, { ...noLeader, remedy }]];
  }
  if (running.cluster.nodes.length === 1) return [leaderFaults, 'membership'].map((name) => [name, oneNode]);
  const noMembers = { reason: 'the system defines no way to change its members', remedy: "add the field 'members'" };
  return [
    [leaderFaults, hasLeader ? undefined : noLeader],
    ['membership', system.members === undefined ? noMembers : undefined],
  ];
}
