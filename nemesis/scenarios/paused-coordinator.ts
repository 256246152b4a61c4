import type { Scenario } from './scenario.ts';

/**
 * A coordinator has collected all votes and is slowly writing its decision to disk. At that moment it is paused until
 * the participants have timed out. Its clients are still waiting when it resumes (Skeen 1981).
 */
export const pausedCoordinator: Scenario = {
  name: 'paused-coordinator',
  summary: 'a coordinator is paused after the participants have voted, and resumes after they have timed out',
  sizes: [3],
  needs: ['processes', 'disks'],
  leaderless: true,
  stepsMs: 2000,
  observeMs: 600,

  async steps(context) {
    const [coordinator] = context.cast as [string, string, string];
    await context.slowSync(150, coordinator);
    await context.sleep(300, 500);
    await context.pause(coordinator);
    await context.sleep(1300, 1500);
    await context.resume(coordinator);
    await context.slowSync(0, coordinator);
    return `${coordinator} resumed with votes that were more than a second old`;
  },
};
