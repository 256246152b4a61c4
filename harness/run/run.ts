/**
 * A run starts a cluster, applies load and faults to it, records what happens, and reaches a verdict. This file lists its
 * phases. `plan.ts` validates the request before, and `stored-run.ts` gives the run a directory and a report.
 */

import { watchWarnings } from '../../system-under-test/define/warn-once.ts';
import { outcomeOf, type RunOutcome, type UncheckedRun } from './check-run.ts';
import { checkedCompanions, shareClusterState } from './companions/phases.ts';
import { separateFromHost } from './on-virtual-time.ts';
import { finalPhase } from './phases/final-phase.ts';
import { healRemaining } from './phases/heal-journal.ts';
import { prepareLoad } from './phases/prepare-load.ts';
import { recover } from './phases/recover.ts';
import { repairAfterLoad } from './phases/repair.ts';
import { mayResumeLoad, resumeLoad } from './phases/resume-load.ts';
import { inspectStart } from './phases/separate-copies.ts';
import { start, waitUntilReady } from './phases/start.ts';
import { reportError, reportInfrastructure, type Stopped, stop, uncheckedRunOf } from './phases/stop.ts';
import { recordOf } from './recording/record-run.ts';
import { type RunOptions, RunState } from './run-state.ts';

/**
 * Faults are always healed, and processes stopped, before this returns or throws.
 *
 * @throws EnvironmentError if the cluster cannot be started; UsageError if a fault cannot be injected here.
 */
export const run = async (options: RunOptions): Promise<RunOutcome> => outcomeOf(await runUnchecked(options));

/** `run` up to the point where the nodes have stopped. */
export function runUnchecked(options: RunOptions): Promise<UncheckedRun> {
  const finished = new AbortController();
  return runPhases(separateFromHost(options, finished.signal)).finally(() => finished.abort('finished'));
}

async function runPhases(options: RunOptions): Promise<UncheckedRun> {
  const { driver, plan } = options;
  const state = new RunState(options);
  await options.persist(recordOf(state));
  const searchLogs = options.realHost?.watchLogs();
  const warnings = watchWarnings([plan.system.name, plan.workload.name]);
  let stopped: Stopped;
  try {
    await start(state);
    const statuses = await waitUntilReady(state);
    if (statuses !== undefined) {
      await prepareLoad(state, statuses);
      try {
        await driver.load(state);
      } finally {
        await healRemaining(state);
      }
      if (driver.afterLoad !== undefined && !state.endsEarly) await driver.afterLoad(state);
      const { steps } = state.running;
      if (steps?.repairable.length && !state.endsEarly) await repairAfterLoad(state, steps);
      if (!state.endsEarly) await recover(state);
      shareClusterState(state);
      await Promise.all([state, ...checkedCompanions(state)].map(finishWorkload));
      for (const { activeClients } of [state, ...state.companions]) await activeClients.close();
      await inspectStart(state);
    }
    reportInfrastructure(state);
  } catch (error) {
    reportError(state, error);
  } finally {
    stopped = await stop(state, searchLogs);
  }
  return uncheckedRunOf(state, stopped, warnings());
}

async function finishWorkload(state: RunState): Promise<void> {
  const isSteady = mayResumeLoad(state) && (await resumeLoad(state));
  await finalPhase(state, isSteady);
}
