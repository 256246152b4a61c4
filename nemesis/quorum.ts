/** The parts of a cluster that are unavailable: nodes that are down and links that are cut. */

import type { DirectedLink } from './actions/action.ts';
import type { NodeName } from './cluster.ts';
import type { Json } from './fault.ts';
import { faultKindNamed } from './faults/catalogue.ts';
import { smallestMajority } from './faults/targets.ts';

export interface Loss {
  readonly gone: readonly NodeName[];
  readonly cut: readonly DirectedLink[];
}

/**
 * Whether some node can still exchange messages with a majority, including itself. If none can, a correct system must
 * refuse requests.
 */
export const hasQuorum = (nodes: readonly NodeName[], loss: Loss): boolean =>
  nodes.some((node) => reachesMajority(node, nodes, loss));

/** Whether this node can still exchange messages with a majority, including itself. */
export function reachesMajority(node: NodeName, nodes: readonly NodeName[], { gone, cut }: Loss): boolean {
  const apart = cut.flatMap(([from, to]) => (from === node ? [to] : to === node ? [from] : []));
  const reached = nodes.filter((other) => !gone.includes(other) && !apart.includes(other));
  return !gone.includes(node) && reached.length >= smallestMajority(nodes.length);
}

/** Derives the nodes and links that a fault makes unavailable from the target recorded in the history. */
export function lossOf(fault: string, target: Json | undefined): Loss {
  const fields = (typeof target === 'object' && target !== null ? target : {}) as Partial<Record<string, Json>>;
  const kind = faultKindNamed(fault);
  return {
    gone: kind?.stopsNodes && Array.isArray(fields.nodes) ? (fields.nodes as NodeName[]) : [],
    cut: kind?.actions.includes('cut') && Array.isArray(fields.cut) ? (fields.cut as unknown as DirectedLink[]) : [],
  };
}
