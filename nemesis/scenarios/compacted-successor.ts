import { allLinks } from '../faults/partition-shapes.ts';
import type { Scenario } from './scenario.ts';

const electionMs = 10_000;

/**
 * A snapshot ends within uncommitted entries that only its receiver has, and these must be discarded (Raft 7). Unlike
 * `conflicting-tail`, this scenario requests the snapshot, so it does not depend on the system's thresholds. The
 * receiver is then needed for the majority, since a later snapshot would repair its log unnoticed.
 */
export const compactedSuccessor: Scenario = {
  name: 'compacted-successor',
  summary: 'a deposed leader rejoins after its successor has run the admin actions, and is then needed for a majority',
  sizes: [3],
  needs: ['partitioning', 'administration'],
  stepsMs: 2500,
  observeMs: 2000,

  async steps(context) {
    const [leader, one, other] = context.cast as [string, string, string];
    await context.connectOnly(allLinks([one, other]));
    const successor = await context.waitForLeader([one, other], electionMs);
    // The successor needs some entries of its own, but fewer than the deposed leader has.
    await context.sleep(0, 500);
    await context.administer(successor);
    await context.connectOnly(allLinks([successor, leader]));
    return `${successor} ran the admin actions, and can reach only ${leader}, the leader that it replaced`;
  },
};
