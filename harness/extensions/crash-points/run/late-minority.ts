/** Lets a majority recover from a crash of all nodes by itself, so that the others cannot repair what it has lost. */
import { capabilityOf } from '../../../../nemesis/capability.ts';
import { defined } from '../../../support/defined.ts';
import { nsPerMs } from '../../../support/time.ts';
import type { CrashStage } from './crash-stage.ts';

/** Leaves time for several elections. */
const minWaitMs = 10_000;
const firstStartFactor = 3;

/**
 * All `crashed` nodes are down before and afterwards. A cluster may need all its nodes in order to start, so nothing that
 * the majority does here counts as a failed restart. The start of all nodes that follows decides that.
 */
export async function serveWithout(
  stage: CrashStage,
  late: readonly string[],
  crashed: readonly string[],
): Promise<void> {
  const { control, state, running } = stage;
  const early = crashed.filter((node) => !late.includes(node));
  const firstStartMs =
    defined(
      state.phases.find(({ name }) => name === 'load'),
      'the load has started',
    ).startNs / nsPerMs;
  control.allowsExits = true;
  await stage.restart(early);
  const states = await Promise.all(early.map((node) => capabilityOf(running.cluster, 'processes').state(node)));
  const unserved = state.activeClients.watch(1);
  const limitMs = states.includes('gone') ? 0 : Math.max(minWaitMs, firstStartFactor * firstStartMs);
  if (!(await stage.waitFor(limitMs, () => unserved().size === 0)))
    state.observations.note([
      `the cluster did not serve without ${late.join(', ')}, so a late restart tested nothing more`,
    ]);
  await stage.kill(early);
  control.allowsExits = false;
}
