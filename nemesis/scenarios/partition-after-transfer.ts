import { allLinks } from '../faults/partition-shapes.ts';
import type { Scenario } from './scenario.ts';

/** Delays the target's vote for itself, and with it the election. */
const syncMs = 60;

/**
 * The target of a leadership transfer is elected without waiting for the old leader's lease to expire (Raft
 * dissertation 6.4.1), so the transfer must end that lease. A leader that is partitioned right afterwards never learns
 * of its successor.
 */
export const partitionAfterTransfer: Scenario = {
  name: 'partition-after-transfer',
  summary: 'a leader is partitioned right after starting a leadership transfer',
  sizes: [3, 5],
  needs: ['partitioning', 'disks', 'membership'],
  onlyTransfers: true,
  stepsMs: 1000,
  observeMs: 600,

  async steps(context) {
    const [leader, transferee, ...others] = context.cast as [string, string, ...string[]];
    await context.slowSync(syncMs, transferee);
    await context.sleep(2 * syncMs);
    context.order(leader, 'hand-over', transferee);
    await context.sleep(syncMs, 1.5 * syncMs);
    await context.connectOnly(allLinks([transferee, ...others]));
    await context.slowSync(0, transferee);
    const successor = await context.waitForLeader([transferee, ...others], 2000);
    return `${successor} is the leader, and ${leader} cannot learn of it`;
  },
};
