/** Runs a system's `repair` on its nodes. */
import { RepairGate } from '../../../nemesis/actions/repair-gate.ts';
import { untilAborted } from '../../../nemesis/faults/admin.ts';
import { StepMistake } from '../../../system-under-test/contract/start-steps.ts';
import { readyTimeoutMs } from '../../environments/catalogue.ts';
import type { RunningSteps } from '../../environments/cluster/environment.ts';
import type { NodeRepair } from '../../store/observations.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import type { RunState } from '../run-state.ts';
import { currentMembers } from './readiness.ts';

const retryDelayMs = 100;

/** Undefined if no node has a `repair`. A scripted driver gets only the last one. */
export function repairGateOf(state: RunState): RepairGate | undefined {
  const { running, observations, options } = state;
  const { steps } = running;
  if (!steps?.repairable.length || options.driver.isScripted) return undefined;
  // The rest of the heal may yet start such a node, and the others may need it for their repair.
  const lacksNode = (): boolean =>
    currentMembers(running, steps.repairable).some(
      (node) => steps.isDown(node) && !running.crashes().some((crash) => crash.node === node),
    );
  return new RepairGate({
    changeCount: () => state.activeRecording.changeCount,
    repair: async () => !observations.has('failed-repair') && !lacksNode() && repairNodes(state, steps),
  });
}

/** It follows even the repair of the last heal, since a node may learn late that it was expelled. */
export async function repairAfterLoad(state: RunState, steps: RunningSteps): Promise<void> {
  if (!Number.isFinite(state.recorder.lastNoteNs) && state.activeRecording.changeCount === 0) return;
  state.phase('repair');
  await repairNodes(state, steps);
}

/** Retries the nodes in turn, because one may be unable to rejoin before another. Resolves to whether all succeeded. */
async function repairNodes(state: RunState, steps: RunningSteps): Promise<boolean> {
  const { running, observations } = state;
  const { plan, environment, signal } = state.options;
  const limitMs = readyTimeoutMs(plan.system, plan.environment);
  const endNs = state.nowNs + limitMs * nsPerMs;
  using _ = state.waitFor("the system's repair", limitMs);
  const nodes = currentMembers(running, steps.repairable).filter((node) => !steps.isDown(node));
  const records = new Map<string, NodeRepair>();
  const completed = new Set<string>();
  for (let node = nodes.shift(); node !== undefined && !signal.aborted; node = nodes.shift()) {
    const fromNs = records.get(node)?.fromNs ?? state.nowNs;
    const error = await untilAborted(steps.repair(node, completed), signal).catch((error: Error) => error);
    records.set(node, { node, fromNs, toNs: state.nowNs, succeeded: error === undefined });
    // A node that has exited is judged by its exit.
    if (error === undefined || signal.aborted || steps.isDown(node)) continue;
    if (error instanceof StepMistake || state.nowNs >= endNs) {
      if (!observations.has('failed-repair'))
        observations.report('failed-repair', `the repair of ${node} never succeeded: ${error.message}`);
      state.endLoad?.();
      break;
    }
    nodes.push(node);
    await sleep(environment.time, retryDelayMs, signal);
  }
  if (records.size > 0) observations.repairs.push([...records.values()]);
  state.recoveryTimeout?.improved();
  return [...records.values()].every(({ succeeded }) => succeeded);
}
