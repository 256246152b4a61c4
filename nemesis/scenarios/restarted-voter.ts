import { star } from './context.ts';
import type { Scenario } from './scenario.ts';

/**
 * Longer than a candidate needs to start an election, so that the voter's log does not get ahead of the candidate's.
 */
const syncMs = 3000;

/**
 * A voter restarts just after acknowledging the leader's lease, while a candidate is already requesting its vote. It
 * must assume that the lease may still be valid, and refuse (Raft dissertation 6.4.1).
 */
export const restartedVoter: Scenario = {
  name: 'restarted-voter',
  summary: 'the leader is partitioned just as a voter restarts, while a candidate is requesting its vote',
  sizes: [3],
  needs: ['partitioning', 'processes', 'disks'],
  failoverMs: 1350,
  stepsMs: 3300,
  observeMs: 600,

  async steps(context) {
    const [leader, voter, candidate] = context.cast as [string, string, string];
    await context.slowSync(syncMs, voter);
    await context.connectOnly(star(voter, [leader, candidate]));
    await context.sleep(2000, 2200);
    await context.connectOnly(star(voter, [candidate]));
    await context.kill(voter);
    await context.start(voter);
    await context.sleep(1000);
    return `${voter} had acknowledged ${leader}, restarted, and got a vote request from ${candidate}`;
  },
};
