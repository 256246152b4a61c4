import { allLinks } from '../faults/partition-shapes.ts';
import type { Scenario } from './scenario.ts';

/** An operator repeats a transfer that has failed, and a repetition meets whatever the first attempt left behind. */
const attempts = 2;
const electionMs = 10_000;

/**
 * A leader stops accepting writes during a leadership transfer, and must resume if the transfer fails (Raft
 * dissertation 3.10). Here it is deposed first, so any state that the transfer left behind shows only in its next term.
 */
export const interruptedTransfer: Scenario = {
  name: 'interrupted-transfer',
  summary: 'a leader is deposed while it transfers leadership to a partitioned follower, and is later elected again',
  sizes: [3, 5],
  needs: ['partitioning', 'membership'],
  onlyTransfers: true,
  stepsMs: 4000,
  observeMs: 2000,

  async steps(context) {
    const [leader, transferee, ...others] = context.cast as [string, string, ...string[]];
    await context.connectOnly(allLinks([leader, ...others]));
    await context.sleep(200, 400);
    for (let attempt = 0; attempt < attempts; attempt++) await context.orderAndWait(leader, 'hand-over', transferee);
    await context.connectOnly(allLinks([transferee, ...others]));
    const successor = await context.waitForLeader([transferee, ...others], electionMs);
    await context.connectAll();
    await context.sleep(500, 1000);
    await context.orderAndWait(successor, 'hand-over', leader);
    await context.waitForLeader([leader], electionMs);
    return `${leader} was deposed during a transfer to ${transferee}, and is the leader again`;
  },
};
