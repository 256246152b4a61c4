import { star } from './context.ts';
import type { Scenario } from './scenario.ts';

/**
 * Some writes are on two of three disks. One of those disks is lost and the other is unreachable. The remaining nodes
 * must not make progress, since neither has the writes (VR Revisited 4.3).
 */
export const lostReplica: Scenario = {
  name: 'lost-replica',
  summary: 'of the two nodes with the latest writes, one loses its data and the other crashes',
  sizes: [3],
  needs: ['partitioning', 'processes', 'dataLoss'],
  stepsMs: 2300,
  observeMs: 600,

  async steps(context) {
    const [leader, witness, laggard] = context.cast as [string, string, string];
    await context.connectOnly(star(leader, [witness]));
    await context.sleep(200, 600);
    await context.destroyData(witness);
    await context.kill(leader);
    await context.connectOnly(star(witness, [laggard]));
    await context.start(witness);
    await context.sleep(1500);
    await context.connectAll();
    await context.start(leader);
    return `${witness} lost the entries that it had committed with ${leader}, and ${laggard} never had them`;
  },
};
