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
export function hasQuorum(nodes: readonly NodeName[], { gone, cut }: Loss): boolean {
  const alive = nodes.filter((node) => !gone.includes(node));
  const apart = new Set(cut.flatMap(([from, to]) => [`${from} ${to}`, `${to} ${from}`]));
  const followers = (node: NodeName): number => alive.filter((other) => !apart.has(`${node} ${other}`)).length;
  return alive.some((node) => followers(node) >= smallestMajority(nodes.length));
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
