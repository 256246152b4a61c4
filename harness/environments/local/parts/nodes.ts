import { join } from 'node:path';
import type { NodeName, ProcessState } from '../../../../nemesis/cluster.ts';
import type { Address } from '../../../client/http-transport.ts';
import { files } from '../../../store/names.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { type NodeLog, readLog } from '../../cluster/node-log.ts';
import { type LocalNode, NodeProcess } from '../../processes/node-process.ts';

/** The nodes of a run by name, including those of roles with `once`. It starts empty, so that any part can use it. */
export class LocalNodes {
  readonly #plan: Pick<ClusterPlan, 'system' | 'runDirectory'>;
  readonly #nodes = new Map<NodeName, LocalNode>();

  constructor(plan: Pick<ClusterPlan, 'system' | 'runDirectory'>) {
    this.#plan = plan;
  }

  add(node: LocalNode): void {
    this.#nodes.set(node.name, node);
  }

  get names(): NodeName[] {
    return [...this.#nodes.keys()];
  }

  of(name: NodeName): LocalNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`unknown node ${name}; expected one of ${this.names.join(', ')}`);
    return node;
  }

  /** False for a service in a container. */
  isProcess(name: NodeName): boolean {
    return this.of(name) instanceof NodeProcess;
  }

  processOf(name: NodeName): NodeProcess {
    const node = this.of(name);
    if (node instanceof NodeProcess) return node;
    throw new Error(`expected ${name} to be a process, but it runs in a container`);
  }

  state(name: NodeName): ProcessState {
    return this.of(name).state;
  }

  /** Where clients reach the node. Undefined while it is down. */
  address(name: NodeName): Address | undefined {
    const address = this.of(name).clientAddress;
    const { tls } = this.#plan.system;
    return address && tls ? { ...address, tls } : address;
  }

  logOf(name: NodeName): NodeLog {
    const { runDirectory, system } = this.#plan;
    const node = this.of(name);
    return node instanceof NodeProcess ? node.log : readLog(join(runDirectory, files.nodeLog(name)), system);
  }

  /** Stops all nodes permanently. */
  async halt(): Promise<void> {
    // Dependents stop first, so that a database can shut down cleanly. A killed PostgreSQL leaks its shared memory.
    const { roles = [], onceRoles = [] } = this.#plan.system.topology ?? {};
    for (const { nodes } of [...roles, ...onceRoles].toReversed())
      await Promise.all(nodes.map((node) => this.#nodes.get(node)?.halt(true)));
    await Promise.all([...this.#nodes.values()].map((node) => node.halt()));
  }
}
