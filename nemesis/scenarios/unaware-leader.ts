import { star } from './context.ts';
import type { Scenario } from './scenario.ts';

/** The old leader can learn of its successor only from the responses to its own requests (Raft 5.1). */
export const unawareLeader: Scenario = {
  name: 'unaware-leader',
  summary: 'a deposed leader is partitioned from its successor, but gets responses from a follower in the new term',
  sizes: [3],
  needs: ['partitioning'],
  stepsMs: 1500,
  observeMs: 1000,

  async steps(context) {
    const [leader, one, other] = context.cast as [string, string, string];
    await context.connectOnly(star(one, [other]));
    const successor = await context.waitForLeader([one, other], 3000);
    const follower = successor === one ? other : one;
    await context.connectOnly(star(follower, [leader, successor]));
    await context.sleep(300);
    return `${leader} can reach only ${follower}, which follows ${successor}`;
  },
};
