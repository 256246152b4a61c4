import { allLinks } from '../faults/partition-shapes.ts';
import type { Scenario } from './scenario.ts';

/** At this heartbeat interval, a leader does not retransmit lost messages right away. */
const heartbeatMs = 100;
/** Keeps the retransmitted entries off the followers' disks until they crash a second time. */
const syncMs = 60;

/**
 * Messages to a dead node are lost, so a leader may get a later entry chosen before an earlier one. It must not execute
 * that entry yet (Paxos Made Simple, 3): the next leader knows only the later one.
 */
export const logGap: Scenario = {
  name: 'log-gap',
  summary: 'the followers restart and miss entries, and the leader is partitioned before they catch up',
  sizes: [3],
  needs: ['partitioning', 'processes', 'disks'],
  stepsMs: 1500,
  observeMs: 600,

  async steps(context) {
    const [leader, ...others] = context.cast as [string, ...string[]];
    await context.kill(...others);
    await context.sleep(0.2 * heartbeatMs, 0.5 * heartbeatMs);
    await context.start(...others);
    await context.slowSync(syncMs, ...others);
    await context.sleep(heartbeatMs, heartbeatMs + 1.5 * syncMs);
    await context.connectOnly(allLinks(others));
    await context.kill(...others);
    await context.start(...others);
    await context.slowSync(0, ...others);
    const successor = await context.waitForLeader(others, 5000);
    return `${successor} is the leader, and missed the entries that ${leader} sent while it was down`;
  },
};
