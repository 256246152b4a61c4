import type { DataLoss, Membership, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';

export interface DataLossContext {
  readonly nodes: readonly NodeName[];
  status(node: NodeName): Promise<NodeStatus | undefined>;
  /** `Health.hasRecovered`. */
  hasRecovered(status: NodeStatus): boolean;
  /** Kills the node's process, if it is running, and deletes its data. */
  wipe(node: NodeName): Promise<void>;
}

/**
 * Destroys the data of nodes that can recover it from their peers. Tracks the nodes that have not recovered yet and
 * those removed from the cluster, so that the remaining nodes always form a majority.
 */
export class DataLossTracker implements DataLoss {
  readonly #context: DataLossContext;
  readonly #wiped = new Set<NodeName>();
  readonly #removed = new Set<NodeName>();

  constructor(context: DataLossContext) {
    this.#context = context;
  }

  async missing(): Promise<readonly NodeName[]> {
    const { status, hasRecovered } = this.#context;
    await Promise.all(
      [...this.#wiped].map(async (node) => {
        const current = await status(node);
        if (current !== undefined && hasRecovered(current)) this.#wiped.delete(node);
      }),
    );
    return [...new Set([...this.#wiped, ...this.#removed])];
  }

  async destroy(node: NodeName): Promise<void> {
    await this.#reserve(node, this.#wiped);
    await this.#context.wipe(node);
  }

  /** Wraps `membership` so that it refuses to remove or replace a node that the majority needs. */
  guard(membership: Membership): Membership {
    const { remove, replace, add } = membership;
    const removed = this.#removed;
    const unlessNeeded = (order: (node: NodeName) => Promise<void>) => async (node: NodeName) => {
      await this.#reserve(node, removed);
      await order(node);
    };
    return {
      ...membership,
      ...(remove && { remove: unlessNeeded(remove) }),
      replace: unlessNeeded(replace),
      async add(node) {
        await add(node);
        removed.delete(node);
      },
    };
  }

  async #reserve(node: NodeName, among: Set<NodeName>): Promise<void> {
    await this.missing();
    // No await between the check and the update: several nodes may lose their data concurrently.
    const others = new Set([...this.#wiped, ...this.#removed].filter((other) => other !== node));
    const isLost = this.#wiped.has(node) || this.#removed.has(node);
    if (!isLost && 2 * (others.size + 1) >= this.#context.nodes.length)
      throw new Error(`without ${[...others, node].join(', ')} no majority is guaranteed to have the data`);
    among.add(node);
  }
}
