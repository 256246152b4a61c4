import { allLinks } from '../faults/partition-shapes.ts';
import { star } from './context.ts';
import type { Scenario } from './scenario.ts';

/** Slow enough for a node to be killed between its vote and the first entry of the leader it voted for. */
const syncMs = 150;

/**
 * The bug in single-server membership changes as originally published (Ongaro, raft-dev 2015): two successive leaders
 * change the same configuration, and disjoint majorities accept their changes.
 */
export const crossTermConfigChanges: Scenario = {
  name: 'cross-term-config-changes',
  summary:
    'a leader adds a server but replicates the change only to it; the next leader removes the first before committing anything',
  sizes: [5],
  needs: ['partitioning', 'processes', 'disks', 'membership'],
  stepsMs: 4500,
  observeMs: 1000,

  async steps(context) {
    const [s1, s2, s3, s4, s5] = context.cast as [string, string, string, string, string];
    // s5 is being added: it is a learner, and is partitioned so that it cannot be promoted yet.
    await context.remove(s5);
    await context.connectOnly(allLinks([s1, s2, s3, s4]));
    context.order(s1, 'add', s5);
    await context.sleep(100);

    // s5 catches up with s1 and is promoted to voter, which no other node learns.
    await context.slowSync(syncMs, s4);
    await context.connectOnly([...star(s1, [s5]), ...allLinks([s2, s3, s4])]);
    const successor = await context.waitForLeader([s2, s3], 3000);

    // s4 has voted, and crashes without the new term's entry. That entry is on two of four nodes, so it is uncommitted.
    await context.kill(s4);
    context.order(successor, 'remove', s1);
    await context.sleep(200);

    // Each side now has a majority of its configuration: two of three, and three of five.
    await context.connectOnly([...star(s2, [s3]), ...allLinks([s1, s4, s5])]);
    await context.start(s4);
    await context.sleep(1000);
    return `${successor} was asked to remove ${s1}, which can reach ${s4} and the new member ${s5}`;
  },
};
