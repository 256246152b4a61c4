/** Derives the replication groups of a cluster, and their leaders, from the statuses that the harness requests anyway. */
import type { Group, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { roleOf } from '../../../system-under-test/contract/topology.ts';

export class GroupTracker {
  readonly #system: Pick<System, 'health' | 'topology'>;
  readonly #nodes: readonly NodeName[];
  /** By node, its replicas by group. A node that does not respond stays in its groups. */
  readonly #replicas = new Map<NodeName, ReadonlyMap<string, NodeStatus>>();
  readonly #silent = new Set<NodeName>();
  /** By group, the nodes that claim to lead it, newest first. Without terms, only this order identifies the leader. */
  readonly #claimants = new Map<string, readonly NodeName[]>();

  constructor(system: Pick<System, 'health' | 'topology'>, nodes: readonly NodeName[]) {
    this.#system = system;
    this.#nodes = nodes;
  }

  record(node: NodeName, status: NodeStatus | undefined): void {
    if (status === undefined) {
      this.#silent.add(node);
      return;
    }
    this.#silent.delete(node);
    const reported = this.#system.health.replicas?.(status) ?? [status];
    const replicas = new Map(reported.map((replica) => [replica.group ?? this.#defaultGroupOf(node), replica]));
    this.#replicas.set(node, replicas);
    for (const [group, { role }] of replicas) {
      const claimants = this.#claimants.get(group) ?? [];
      if (claimants.includes(node) === (role === 'leader')) continue;
      this.#claimants.set(group, role === 'leader' ? [node, ...claimants] : claimants.filter((one) => one !== node));
    }
  }

  /** In the order of their first nodes. */
  get groups(): Group[] {
    const groupsOf = (node: NodeName): string[] => [
      ...(this.#replicas.get(node)?.keys() ?? [this.#defaultGroupOf(node)]),
    ];
    return Array.from(new Set(this.#nodes.flatMap(groupsOf)), (name) => {
      const nodes = this.#nodes.filter((node) => groupsOf(node).includes(name));
      const termOf = (node: NodeName): number => Number(this.#replicas.get(node)?.get(name)?.term ?? 0);
      const [leader] = (this.#claimants.get(name) ?? [])
        .filter((node) => nodes.includes(node) && !this.#silent.has(node))
        .sort((a, b) => termOf(b) - termOf(a));
      return { name, nodes, leader, term: Math.max(...nodes.map(termOf)), hasHadLeader: this.#claimants.has(name) };
    });
  }

  #defaultGroupOf(node: NodeName): string {
    return roleOf(this.#system.topology, node)?.name ?? 'all nodes';
  }
}
