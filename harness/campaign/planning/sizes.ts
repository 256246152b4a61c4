/** The cluster sizes of a search. */
import { clusterSizes } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { exclusionOf } from '../../workloads/exclusions.ts';

/** Three nodes are the cheapest, and each of them matters most. An even number has other majorities. */
export const sizeWeights = new Map([
  [3, 5],
  [4, 1],
  [5, 2],
]);

export function searchedSizes(system: System): number[] {
  const sizes = new Set([...sizeWeights.keys(), ...(clusterSizes(system.processes) ?? [])]);
  return [...sizes].filter((nodes) => exclusionOf({ kind: 'size', nodes }, { system }) === undefined);
}
