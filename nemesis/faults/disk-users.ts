/** Finds the nodes that a disk fault can affect. It would miss the others, such as routers. */
import type { Cluster, DiskUse, NodeName } from '../cluster.ts';
import type { Json } from '../fault.ts';

/** The nodes that have been seen to use their disks in this way. A node that cannot be observed is not ruled out. */
export async function diskUsers({ nodes, hits }: Cluster, needed: DiskUse): Promise<NodeName[]> {
  const uses = await Promise.all(nodes.map((node) => hits?.diskUse?.(node).catch(() => needed)));
  const writers = nodes.filter((_, at) => uses[at] !== undefined);
  const syncers = nodes.filter((_, at) => uses[at] === 'syncs');
  // Not every environment sees syncs before it delays them.
  return needed === 'syncs' && syncers.length > 0 ? syncers : writers;
}

/** Prefers the `users`, and among them those that the fault has not missed yet. */
export function susceptibleNodes(
  { nodes }: Cluster,
  users: readonly NodeName[],
  missed: readonly NodeName[],
): readonly NodeName[] {
  const likely = users.length > 0 ? users : nodes;
  const untried = likely.filter((node) => !missed.includes(node));
  return untried.length > 0 ? untried : likely;
}

export function nodesOfTarget(target: Json): readonly NodeName[] {
  const nodes = typeof target === 'object' && target !== null && 'nodes' in target ? target.nodes : undefined;
  return Array.isArray(nodes) ? nodes : [];
}
