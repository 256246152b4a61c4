import { allLinks } from '../faults/partition-shapes.ts';
import { oneWay } from './context.ts';
import type { Scenario } from './scenario.ts';

/**
 * Duplicates of messages from a leader's first term arrive during its second. The receiver responds with its current
 * term, and those responses must not count as fresh acknowledgements. The leader is then partitioned, and has only such
 * responses to rely on.
 */
export const reelectedLeader: Scenario = {
  name: 'reelected-leader',
  summary: 'a re-elected leader gets late responses to messages from its first term, and is then partitioned',
  sizes: [3],
  needs: ['partitioning', 'linkQualities', 'membership'],
  needsReordering: true,
  stepsMs: 2500,
  observeMs: 900,

  async steps(context) {
    const [leader, interim, other] = context.cast as [string, string, string];
    await context.shape([oneWay(leader, other)], { duplication: 1 });
    // The longer the first term, the higher the round numbers in the stale messages.
    await context.sleep(1000, 1500);
    context.order(leader, 'hand-over', interim);
    await context.waitForLeader([interim], 1000);
    context.order(interim, 'hand-over', leader);
    await context.waitForLeader([leader], 1000);
    await context.sleep(200, 500);
    await context.connectOnly(allLinks([interim, other]));
    return `${leader} was re-elected, and is now isolated`;
  },
};
