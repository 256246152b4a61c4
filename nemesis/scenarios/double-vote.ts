import { oneWay, star } from './context.ts';
import type { Scenario } from './scenario.ts';

/** The vote is durable after one such sync, and the new leader's first entry only after a second. */
const syncMs = 150;
/** Longer than a restarted voter refuses to vote (leader stickiness), with the default election timeout. */
const stickinessMs = 400;

/**
 * Two candidates campaign in the same term, and the only voter they share restarts after its first vote. The second
 * candidate picks the same term because the voter's pre-vote, granted before that term, reaches it late.
 */
export const doubleVote: Scenario = {
  name: 'double-vote',
  summary: 'a voter restarts right after voting, and then gets a vote request from another candidate in the same term',
  sizes: [3],
  needs: ['partitioning', 'processes', 'disks'],
  stepsMs: 2000,
  observeMs: 600,

  async steps(context) {
    const [leader, follower, second] = context.cast as [string, string, string];
    // The leader restarts as the voter, so the others' election timers fire first.
    await context.kill(leader);
    await context.connectOnly([...star(leader, [follower]), oneWay(second, leader)]);
    await context.start(leader);
    await context.slowSync(syncMs, leader);
    const first = await context.waitForLeader([follower, leader], 3000);
    const voter = first === follower ? leader : follower;

    await context.kill(voter);
    await context.connectOnly([oneWay(second, voter)]);
    await context.start(voter);
    await context.sleep(stickinessMs);
    await context.connectOnly(star(voter, [second]));
    await context.sleep(100, 300);
    await context.connectAll();
    return `${voter} voted for ${first}, restarted, and got a vote request from ${second}`;
  },
};
