import { oneWay, star } from './context.ts';
import type { Scenario } from './scenario.ts';

/**
 * Assumes a minimum election timeout of one second. The candidate campaigns 1 to 2 s after its last message from the
 * leader. The voter restarts later, may grant a pre-vote 1 s after that, and usually has not campaigned yet. The leader
 * steps down only after 2 s.
 */
const voterRestartsAfterMs = 700;
const preVoteWaitMs = 1150;

/**
 * A node wins a pre-vote, enters the next term and is partitioned, while the others return to their leader in the
 * previous term. After rejoining, it can neither follow that leader nor win the votes of its followers, so it must
 * inform the leader of its term (Raft dissertation 9.6).
 */
export const strandedCandidate: Scenario = {
  name: 'stranded-candidate',
  summary: 'a candidate is alone in its term, and the others continue in the previous one',
  sizes: [3],
  needs: ['partitioning', 'processes'],
  failoverMs: 1350,
  stepsMs: 2200,
  observeMs: 2500,

  async steps(context) {
    const [leader, voter, candidate] = context.cast as [string, string, string];
    // The leader's messages do not arrive, and the voter's pre-vote is delayed.
    await context.connectOnly([oneWay(candidate, voter)]);
    await context.sleep(voterRestartsAfterMs);
    await context.kill(voter);
    await context.start(voter);
    await context.sleep(preVoteWaitMs);
    await context.connectOnly([...star(leader, [voter]), oneWay(voter, candidate)]);
    await context.sleep(100);
    await context.connectAll();
    return `${candidate} won its pre-vote after ${voter} had returned to ${leader}`;
  },
};
