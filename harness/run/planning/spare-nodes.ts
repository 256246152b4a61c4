import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { firstSizeOf, resizeName } from '../../../nemesis/faults/resize.ts';
import { clusterSizes } from '../../../system-under-test/contract/nodes.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import type { RunPlan } from '../plan.ts';

/**
 * The nodes that are not members at the start. Undefined unless the run resizes its cluster. A replay takes them from
 * its schedule, so that a node whose absence was shrunk away is a member from the start.
 */
export function sparesOf({ nemesis, nodes, system }: RunPlan, schedule: Schedule | undefined): string[] | undefined {
  if (system.members === undefined || !splitFaults(nemesis).map(faultNameIn).includes(resizeName)) return undefined;
  if (schedule === undefined) {
    const firstSize = firstSizeOf(nodes.length, clusterSizes(system.processes));
    return firstSize === undefined ? undefined : nodes.slice(firstSize);
  }
  const absent = schedule.actions.flatMap((action) =>
    action.kind === 'take-out' && action.atMs === 0 ? action.node : [],
  );
  return nodes.slice(1).filter((node) => absent.includes(node));
}
