import { oneWay, star } from './context.ts';
import type { Scenario } from './scenario.ts';

/** Slow enough to kill a node between its promise and its next entry. */
const syncMs = 120;
/** Enough for a disk that is not slowed. */
const ownSyncMs = 10;
const electionWaitMs = 3000;

/**
 * An entry is stored on a majority, but was accepted under different ballots. It is therefore not chosen, and a later
 * leader may find another value in its slot, from an intermediate ballot (Paxos Made Simple, 2.3).
 */
export const mixedBallotMajority: Scenario = {
  name: 'mixed-ballot-majority',
  summary: 'a majority has accepted an entry under different ballots, and a node with a conflicting entry is elected',
  sizes: [5],
  needs: ['partitioning', 'processes', 'disks'],
  stepsMs: 4000,
  observeMs: 800,

  async steps(context) {
    const [s1, s2, s3, s4, s5] = context.cast as [string, string, string, string, string];

    // Client writes reach only s1 and s2. s5 is elected and proposes another entry for that slot, which s3 loses.
    await context.connectOnly([...star(s1, [s2]), ...star(s5, [s3, s4]), oneWay(s3, s1), oneWay(s4, s1)]);
    await context.slowSync(syncMs, s3);
    await context.waitForLeader([s5], electionWaitMs);
    await context.sleep(ownSyncMs);
    await context.kill(s3, s5);

    // s1 is re-elected and resends the entry. Only s3 has persisted the new copy when it crashes along with s2.
    await context.start(s3);
    await context.slowSync(0, s3);
    await context.slowSync(syncMs, s1, s2);
    await context.connectOnly(star(s1, [s2, s3]));
    await context.waitForLeader([s1], electionWaitMs);
    await context.sleep(ownSyncMs, 0.5 * syncMs);
    await context.kill(s2, s3);

    await context.connectOnly(star(s5, [s2, s4]));
    await context.start(s2, s5);
    await context.slowSync(0, s1, s2);
    await context.waitForLeader([s5], electionWaitMs);
    await context.start(s3);
    await context.connectAll();
    return `${s5} is the leader, with an entry that conflicts with the one on ${s1}, ${s2} and ${s3}`;
  },
};
