/** Measures the pace of a system for a search. It is checked like any run, and kept if the system looked wrong. */

import { rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { sep } from 'node:path';
import { isSuspect } from '../../store/doubts.ts';
import { incidentIn } from '../../store/observations.ts';
import { doubtsOf } from '../../store/run-doubts.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { monotonicMs } from '../../support/host.ts';
import { nowMs } from '../../support/time.ts';
import type { RunPlan } from '../plan.ts';
import type { RunState } from '../run-state.ts';
import type { StartedSystem } from '../started-system.ts';
import { publish, runOnce, type StoredRun } from '../stored-run.ts';
import type { Waits } from '../waits.ts';
import { measure } from './measure.ts';

interface TrialOptions {
  readonly store: string;
  readonly signal: AbortSignal;
  readonly campaign: string | undefined;
  readonly waits?: Waits;
  /** The search is trying whether the system can keep this speed, so a suspect only means that it cannot. */
  readonly triesSpeed: boolean;
}

/** The plan's faults are those that the trial may use, and its time limit is the wait for a failover. */
export async function runTrial(
  plan: RunPlan,
  options: TrialOptions,
): Promise<{ result: TrialResult; finding?: StoredRun }> {
  const { store, triesSpeed } = options;
  const machine = { speed: plan.system.speed ?? 1, cores: availableParallelism() };
  let result: TrialResult = { ...machine };
  let loadEndMs: number | undefined;
  async function trial(state: RunState, started: StartedSystem): Promise<void> {
    // A run may start over, as it does without its tracer.
    result = { ...machine };
    await measure(state, started, result);
    if (result.problem !== undefined && triesSpeed) state.observer.report('stopped-early', result.problem);
    result = state.redactor.record(result);
    state.activeRecording.faultsEnded(nowMs(state.options.environment.time));
    state.activeRecording.loadEnded();
    state.activeRecording.end();
    loadEndMs = monotonicMs();
  }
  let run: StoredRun;
  try {
    run = await runOnce({ ...options, plan, trial, quiet: true, isProvisional: true });
  } catch (error) {
    if (!(error instanceof EnvironmentError || error instanceof UsageError)) throw error;
    return { result: { ...result, problem: error.message } };
  }
  const { directory, verdict, observations } = run;
  if (loadEndMs !== undefined) result.afterLoadMs = monotonicMs() - loadEndMs;
  const [crash] = observations.crashes;
  const suspect = doubtsOf(verdict).find(isSuspect);
  const incident = incidentIn(observations, 'infrastructure-error', 'failed-start', 'not-ready', 'distortion');
  const problem = crash
    ? `${crash.node} terminated with ${crash.how}`
    : (incident?.what ?? result.problem ?? (verdict.suspect === undefined ? suspect?.what : undefined));
  result.suspect = verdict.suspect?.kind;
  result.problem = problem?.replaceAll(directory + sep, '');
  if (verdict.verdict === 'violation' || (suspect !== undefined && !triesSpeed))
    return { result, finding: { ...run, reportPath: await publish(store, directory) } };
  await rm(directory, { recursive: true });
  return { result };
}
