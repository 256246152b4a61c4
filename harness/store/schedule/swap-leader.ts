import { renameNodes } from '../../../nemesis/actions/action.ts';
import type { Schedule } from './schedule.ts';

/** Adapts a schedule to a cluster with a different leader by swapping the two nodes in all actions and operations. */
export function withLeader(schedule: Schedule, leader: string | undefined): Schedule {
  const former = schedule.leaders[0]?.node;
  if (leader === undefined || former === undefined || leader === former) return schedule;
  const swapped = (node: string): string => (node === former ? leader : node === leader ? former : node);
  return {
    ...schedule,
    leaders: schedule.leaders.map((leadership) => ({ ...leadership, node: swapped(leadership.node) })),
    actions: schedule.actions.map((action) => renameNodes(action, swapped)),
    operations: schedule.operations.map((operation) => ({ ...operation, node: swapped(operation.node) })),
  };
}
