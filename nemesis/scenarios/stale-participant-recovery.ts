import type { Scenario } from './scenario.ts';

/**
 * A node crashes after voting, and the others continue without it. Then they crash too, and it recovers alone, with
 * state that is older than their decisions.
 */
export const staleParticipantRecovery: Scenario = {
  name: 'stale-participant-recovery',
  summary: 'a node crashes, then all others do; it recovers first and runs alone for a while',
  sizes: [3],
  needs: ['processes', 'disks'],
  leaderless: true,
  stepsMs: 3500,
  observeMs: 600,

  async steps(context) {
    const [first, ...others] = context.cast as [string, string, string];
    await context.slowSync(120, first);
    await context.sleep(300, 500);
    await context.kill(first);
    await context.sleep(600);
    await context.kill(...others);
    await context.start(first);
    await context.sleep(1800);
    await context.start(...others);
    return `${first} ran alone with votes from before the others continued without it`;
  },
};
