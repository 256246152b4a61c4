import { star } from './context.ts';
import type { Scenario } from './scenario.ts';

/** Each candidate gathers support before it can campaign, so neither learns of the other in time. */
const syncMs = 150;

/** Two nodes that cannot reach each other campaign at the same time, and the third is connected to both. */
export const twoCandidates: Scenario = {
  name: 'two-candidates',
  summary: 'two nodes campaign at the same time, and only the third node can reach both',
  sizes: [3],
  needs: ['partitioning', 'processes', 'disks'],
  stepsMs: 2000,
  observeMs: 600,

  async steps(context) {
    const [voter, first, second] = context.cast as [string, string, string];
    await context.kill(voter);
    await context.connectOnly(star(voter, [first, second]));
    await context.slowSync(syncMs, first, second);
    await context.start(voter);
    const leader = await context.waitForLeader([first, second], 3000);
    await context.slowSync(0, first, second);
    await context.sleep(200, 400);
    return `${leader} is the leader; ${first} and ${second} had both requested the vote of ${voter}`;
  },
};
