import { roleOf } from '../../../system-under-test/contract/topology.ts';
import type { RunPlan } from '../../config/request.ts';

/** For each node, the nodes that can replace it in a replay, including itself. */
export const peersOf =
  ({ system: { topology }, nodes }: RunPlan) =>
  (node: string): readonly string[] =>
    topology === undefined && nodes.includes(node) ? nodes : (roleOf(topology, node)?.nodes ?? [node]);
