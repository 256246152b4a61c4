import { star } from './context.ts';
import type { Scenario } from './scenario.ts';

/** For this long, only the new leader has its entries on disk. */
const syncMs = 80;
/** With the default election timeout, a node that starts this much later does not become a candidate itself. */
const laterMs = 250;

/**
 * A new leader has uncommitted entries. They may commit once it has replicated them again, but until then it must not
 * expose them, not even from its own state (Paxos Made Simple, 2.3).
 */
export const shortLivedLeader: Scenario = {
  name: 'short-lived-leader',
  summary: 'a node with uncommitted entries is elected, and is partitioned before any other node has persisted them',
  sizes: [3],
  needs: ['partitioning', 'processes', 'disks'],
  stepsMs: 2000,
  observeMs: 800,

  async steps(context) {
    const [leader, follower, other] = context.cast as [string, string, string];
    // Writes at the leader are not replicated.
    await context.kill(follower, other);
    await context.sleep(50, 150);
    await context.kill(leader);

    await context.start(leader);
    await context.sleep(laterMs);
    await context.start(follower);
    await context.slowSync(syncMs, follower);
    const winner = await context.waitForLeader([leader, follower], 3000);
    const voter = winner === leader ? follower : leader;
    await context.sleep(5, 0.5 * syncMs);

    await context.connectOnly(star(voter, [other]));
    await context.kill(voter);
    await context.start(voter, other);
    await context.slowSync(0, follower);
    const successor = await context.waitForLeader([voter, other], 3000);
    return `${winner} was the leader with uncommitted entries that ${successor} never received`;
  },
};
