import { oneWay, star } from './context.ts';
import type { Scenario } from './scenario.ts';

const syncMs = 500;

/**
 * Some writes are on two of three disks. The follower that has them becomes the leader. The old leader restarts and
 * learns of the new term, but receives nothing more. If it discards its entries before it has their replacements, the
 * writes remain on only one disk.
 */
export const interruptedViewChange: Scenario = {
  name: 'interrupted-view-change',
  summary: 'a deposed leader learns of its successor, which crashes before sending its log',
  sizes: [3],
  needs: ['partitioning', 'processes', 'disks'],
  stepsMs: 3000,
  observeMs: 900,

  async steps(context) {
    const [leader, witness, laggard] = context.cast as [string, string, string];
    await context.connectOnly(star(leader, [witness]));
    await context.sleep(200, 500);
    await context.slowSync(syncMs, laggard);
    await context.kill(leader);
    await context.connectOnly(star(witness, [laggard]));
    const successor = await context.waitForLeader([witness, laggard], 3500);
    const voter = successor === witness ? laggard : witness;
    // The lagging node has the new leader's log only in memory.
    await context.kill(voter);
    await context.connectOnly([oneWay(successor, leader)]);
    await context.start(leader);
    await context.sleep(150, 250);
    await context.kill(successor);
    await context.connectOnly(star(leader, [voter]));
    await context.start(voter);
    await context.sleep(1500);
    return `${leader} learned of ${successor} without receiving its log, and continued with ${voter}`;
  },
};
