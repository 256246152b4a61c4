import type { NodeName } from '../../../../nemesis/cluster.ts';
import { defined } from '../../../support/defined.ts';
import { type OwnedProcess, ProcessScanner, type SessionLeader } from '../../../support/process-scan.ts';
import { signal } from '../../../support/process-table.ts';
import { allPortsOf, type Ports } from '../../cluster/ports.ts';
import type { PortListeners } from '../../network/socket-owners.ts';
import { CpuActivity } from '../cpu-activity.ts';
import { assertFaultsCanReach } from '../fault-reachability.ts';

/** Finds the operating system's processes that belong to each node. */
export class ProcessTrees {
  readonly #scanner: ProcessScanner;
  readonly #cpuActivity: CpuActivity;
  /** The pid of each node's latest process, which leads its process group. */
  readonly #groupLeaders = new Map<NodeName, number>();

  constructor(clusterId: string) {
    this.#scanner = new ProcessScanner(clusterId);
    this.#cpuActivity = new CpuActivity(this.#scanner);
  }

  onSpawn({ name, pid }: SessionLeader): void {
    this.#groupLeaders.set(name, pid);
  }

  descendantsOf(leader: SessionLeader): readonly OwnedProcess[] {
    return this.#scanner.processesOf(leader);
  }

  /** Those of the node's latest incarnation. */
  processesOf(name: NodeName): SessionLeader[] {
    return this.pidsOf(name).map((pid) => ({ name, pid }));
  }

  pidsOf(name: NodeName): number[] {
    const leader = this.#groupLeaders.get(name);
    return leader === undefined ? [] : this.descendantsOf({ name, pid: leader }).map(({ pid }) => pid);
  }

  isBusy(name: NodeName): boolean | undefined {
    const pid = this.#groupLeaders.get(name);
    return pid === undefined ? undefined : this.#cpuActivity.isBusy({ name, pid });
  }

  /** Unlike a fault's kill, it does not wait for a start in progress. */
  killGroup(name: NodeName): void {
    signal(defined(this.#groupLeaders.get(name), 'a node is killed only after it was spawned'), 'SIGKILL');
  }

  async assertFaultsCanReach(
    name: NodeName,
    ports: Ports,
    listenersAt: (port: number) => PortListeners | undefined,
  ): Promise<void> {
    const pid = this.#groupLeaders.get(name);
    if (pid !== undefined) await assertFaultsCanReach(this.#scanner, { name, pid }, allPortsOf(ports), listenersAt);
  }
}
