/**
 * A graceful, rolling restart, as in a deployment: each target in turn gets SIGTERM, and is started again once it has
 * exited. Evidence: it exited within the grace period, and became ready again.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName } from '../cluster.ts';
import { type Evidence, type Fault, proven, type Stage, unmeasurable } from '../fault.ts';
import { type KillTarget, kill } from './kill.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import { chooseTargets, type TargetSet, targetSets } from './targets.ts';

/** As with `docker stop`. */
export const usualGraceMs = 10_000;
export const readyTimeoutMs = 60_000;
const readyPollMs = 50;

export const gracefulRestart = (only?: TargetSet): Fault<KillTarget> => ({
  name: 'graceful-restart',
  summary: `stops nodes one by one with SIGTERM, and restarts each on its data: ${targetSets.join(', ')}`,
  // The restarts use up part of the gap.
  timing: { holdMs: [500, 2000], gapMs: [1500, 4000] },
  possible: ({ processes, killObstacle }) =>
    killObstacle ?? (processes?.stop !== undefined || 'it needs your own program, as local processes or in containers'),

  aim(context) {
    const target = chooseTargets(context, context.running, only);
    return target.nodes.length > 0 ? target : undefined;
  },

  observe: ({ hits }, { nodes }) => hits?.stop?.(nodes),
  inject: (stage, { nodes }) => roll(stage, nodes),
  heal: kill().heal,
});

/** Like an operator, starts the next node only after the previous one is back. The last one stays down until the heal. */
async function roll(stage: Stage, nodes: readonly NodeName[]): Promise<Evidence> {
  const processes = capabilityOf(stage.cluster, 'processes');
  const exited: NodeName[] = [];
  const killed: NodeName[] = [];
  for (const node of nodes) {
    if (stage.signal.aborted) break;
    if ((await processes.state(node)) !== 'running') continue;
    const hasExited = await processes.stop?.(node, usualGraceMs);
    (hasExited ? exited : killed).push(node);
    // The node is dead already. This puts the kill into the schedule and the story.
    if (!hasExited) await processes.kill(node);
    if (node === nodes.at(-1)) break;
    await processes.start(node);
    if (!(await untilReady(stage, node, readyTimeoutMs))) break;
  }
  const measured = { exited, killed };
  if (exited.length > 0) return proven(`exited after SIGTERM: ${exited.join(', ')}`, measured);
  if (killed.length === 0) return unmeasurable(`not running: ${nodes.join(', ')}`, measured);
  return {
    ...unmeasurable(
      `${killed.join(', ')} had to be killed: SIGTERM did not end all its processes within ${usualGraceMs / 1000} s`,
      measured,
    ),
    miss: {
      kind: 'inapplicable',
      remedy: 'make the server exit on SIGTERM; a script that traps the signal must pass it on',
    },
  };
}

/** False on a timeout, or if another fault takes the node down. */
export async function untilReady({ cluster, time, signal }: Stage, node: NodeName, limitMs: number): Promise<boolean> {
  const processes = capabilityOf(cluster, 'processes');
  const deadlineMs = time.nowMs() + limitMs;
  while (!(await processes.isReady?.(node))) {
    if (signal.aborted || time.nowMs() >= deadlineMs || (await processes.state(node)) === 'gone') return false;
    await time.sleep(readyPollMs, signal);
  }
  return true;
}

export const gracefulRestartKind: FaultKind<KillTarget, TargetSet> = {
  name: 'graceful-restart',
  ...byTargetSet(gracefulRestart),
  // A node that does not exit in time is killed.
  combines: ['kill'],
  needs: 'shutdown',
  remedy: (setting) => `use a system file, with ${setting('environment', 'local')} or docker`,
  actions: ['kill'],
  actionsOf: ({ nodes }) => perNode(nodes, (node) => ({ kind: 'kill', node, graceMs: usualGraceMs })),
  stopsNodes: true,
};
