import { allLinks } from '../faults/partition-shapes.ts';
import { oneWay, star } from './context.ts';
import type { Scenario } from './scenario.ts';

/**
 * A leader that is removing itself does not count towards a majority (Raft dissertation 4.2.2). Two of the three
 * remaining nodes receive its removal and nothing after it. The third receives everything, but one of three is not a
 * majority.
 */
export const selfRemovingLeader: Scenario = {
  name: 'self-removing-leader',
  summary: 'a leader removes itself and continues with one follower, while the other two already form a majority',
  sizes: [4],
  needs: ['partitioning', 'membership'],
  stepsMs: 1500,
  observeMs: 800,

  async steps(context) {
    const [leader, follower, ...others] = context.cast as [string, string, string, string];
    await context.connectOnly(others.map((other) => oneWay(leader, other)));
    context.order(leader, 'remove', leader);
    await context.sleep(20, 60);
    await context.connectOnly(allLinks(others));
    await context.sleep(100);
    await context.connectOnly([...star(leader, [follower]), ...allLinks(others)]);
    const successor = await context.waitForLeader(others, 3000);
    return `${successor} is the leader, without the entries that ${leader} wrote after its removal`;
  },
};
