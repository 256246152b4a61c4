import { defined } from '../defined.ts';
import { allLinks } from '../faults/partition-shapes.ts';
import { star } from './context.ts';
import type { Scenario } from './scenario.ts';

/**
 * The majorities of two configurations are guaranteed to overlap only if they differ by one server (Raft dissertation
 * 4.1). A leader that accepts two removals at once continues with one follower, while the other three are a majority of
 * the configuration they know.
 */
export const concurrentConfigChanges: Scenario = {
  name: 'concurrent-config-changes',
  summary: 'a leader with one follower is asked to remove two of the others, which elect their own leader',
  sizes: [5],
  needs: ['partitioning', 'membership'],
  stepsMs: 1500,
  observeMs: 800,

  async steps(context) {
    const [leader, follower, ...others] = context.cast as [string, string, ...string[]];
    await context.connectOnly([...star(leader, [follower]), ...allLinks(others)]);
    context.order(leader, 'remove', defined(others[0], 'the cast has five nodes'));
    await context.sleep(5);
    context.order(leader, 'remove', defined(others[1], 'the cast has five nodes'));
    const rival = await context.waitForLeader(others, 3000);
    return `${rival} leads ${others.join(', ')}, and ${leader} was asked to remove two of them`;
  },
};
