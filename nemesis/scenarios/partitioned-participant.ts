import { star } from './context.ts';
import type { Scenario } from './scenario.ts';

/**
 * A coordinator has collected all votes and is slowly writing its decision to disk. At that moment one participant is
 * isolated, so it misses the commit that the others receive (Skeen and Stonebraker 1983).
 */
export const partitionedParticipant: Scenario = {
  name: 'partitioned-participant',
  summary: 'a participant that has voted in transactions is partitioned before it learns their outcome',
  sizes: [3],
  needs: ['partitioning', 'disks'],
  leaderless: true,
  stepsMs: 600,
  observeMs: 2500,

  async steps(context) {
    const [coordinator, informed, voter] = context.cast as [string, string, string];
    await context.slowSync(150, coordinator);
    await context.sleep(300, 500);
    await context.connectOnly(star(coordinator, [informed]));
    await context.sleep(100);
    await context.slowSync(0, coordinator);
    return `${voter} had voted, and missed the decisions that ${coordinator} sent to ${informed}`;
  },
};
