/**
 * Suspends the process with SIGSTOP and later resumes it with SIGCONT, while its monotonic clock keeps advancing. This
 * models a long garbage collection or a VM migration. Evidence: the operating system reports the process as stopped,
 * and later as not stopped.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName, Processes } from '../cluster.ts';
import {
  defaultTiming,
  type Evidence,
  type Fault,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
  unproven,
} from '../fault.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import { formatStates, inState, processStates } from './process-states.ts';
import { chooseTargets, type TargetSet, targetSets } from './targets.ts';

export type PauseTarget = { readonly targetSet: TargetSet; readonly nodes: readonly NodeName[] };
type Pausing = Pick<Processes, 'pause' | 'resume' | 'state'>;

export const pause = (only?: TargetSet): Fault<PauseTarget> => ({
  name: 'pause',
  summary: `pauses node processes and resumes them: ${targetSets.join(', ')}`,
  timing: defaultTiming,
  possible: ({ processes, pauseObstacle }) =>
    pauseObstacle ?? (processes !== undefined || 'the environment cannot pause nodes'),
  aim(context: TargetingContext) {
    const target = chooseTargets(context, context.running, only);
    return target.nodes.length > 0 ? target : undefined;
  },
  observe: ({ hits }, { nodes }) => hits?.stop?.(nodes),
  inject: ({ cluster }: Stage, { nodes }) => pauseAndVerify(capabilityOf(cluster, 'processes'), nodes),
  heal: ({ cluster }: Stage, { nodes }) => resumeAndVerify(capabilityOf(cluster, 'processes'), nodes),
});

/** Pauses the processes and verifies it. A process that another fault has killed counts neither way. */
export async function pauseAndVerify(capability: Pausing, names: readonly NodeName[]): Promise<Evidence> {
  await Promise.all(names.map((name) => capability.pause(name)));
  const states = await processStates(capability, names);
  const stopped = inState(states, 'stopped');
  if (inState(states, 'running').length > 0) return unproven(`after SIGSTOP: ${formatStates(states)}`, { states });
  if (stopped.length === 0)
    return unmeasurable(`killed before they could be paused: ${formatStates(states)}`, { states });
  return proven(`paused: ${stopped.join(', ')}`, { states });
}

/** Resumes the processes. Dead ones are not restarted: that is up to the fault that killed them. */
export async function resumeAndVerify(capability: Pausing, names: readonly NodeName[]): Promise<Evidence> {
  await Promise.all(names.map((name) => capability.resume(name)));
  const states = await processStates(capability, names);
  return inState(states, 'stopped').length === 0
    ? proven(`resumed: ${formatStates(states)}`, { states })
    : unproven(`after SIGCONT: ${formatStates(states)}`, { states });
}

export const pauseKind: FaultKind<PauseTarget, TargetSet> = {
  name: 'pause',
  ...byTargetSet(pause),
  needs: 'processes',
  remedy: (setting) => `use ${setting('environment', 'local')} or docker`,
  actions: ['pause'],
  actionsOf: ({ nodes }) => perNode(nodes, (node) => ({ kind: 'pause', node })),
  stopsNodes: true,
};
