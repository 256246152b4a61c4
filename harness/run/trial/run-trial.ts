/** Measures the pace of a system for a search. It is checked like any run, and kept if the system looked wrong. */

import { rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { sep } from 'node:path';
import { environmentNamed } from '../../environments/catalogue.ts';
import { isSuspect } from '../../store/doubts.ts';
import { incidentIn } from '../../store/observations.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { monotonicMs } from '../../support/host.ts';
import { nowMs } from '../../support/time.ts';
import type { Waits } from '../attempts/waits.ts';
import { doubtedInstruments } from '../control/instruments.ts';
import type { Driver } from '../driver.ts';
import { generatedDriver } from '../drivers/generated.ts';
import { plan as planOf, type RunPlan } from '../plan.ts';
import type { RunState } from '../run-state.ts';
import { publish, runOnce, type StoredRun } from '../stored-run.ts';
import { ofInstruments } from '../verdict/instruments.ts';
import { measure } from './measure.ts';

interface TrialOptions {
  readonly store: string;
  readonly signal: AbortSignal;
  readonly campaign: string | undefined;
  readonly waits?: Waits;
  /** The search is trying whether the system can keep this speed, so a suspect only means that it cannot. */
  readonly triesSpeed: boolean;
}

interface Trial {
  readonly result: TrialResult;
  /** Absent if it failed with an error. */
  readonly run?: StoredRun;
  readonly directory: string | undefined;
}

/** The plan's faults are those that the trial may use, and its time limit is the wait for a failover. */
export async function runTrial(
  plan: RunPlan,
  options: TrialOptions,
): Promise<{ result: TrialResult; finding?: StoredRun }> {
  const { result, run } = await onFittingNetwork(plan, options);
  if (run === undefined) return { result };
  const { directory, verdict } = run;
  if (verdict.verdict === 'violation' || (verdict.doubts.some(isSuspect) && !options.triesSpeed))
    return { result, finding: { ...run, reportPath: await publish(options.store, directory) } };
  await discard(directory);
  return { result };
}

/** The first trial chooses the network of its campaign, unless the user has. */
async function onFittingNetwork(plan: RunPlan, options: TrialOptions): Promise<Trial> {
  const choosesNetwork = plan.request.network === undefined && !options.triesSpeed;
  const first = await tryOnce(plan, options);
  const whyProxies = choosesNetwork && !options.signal.aborted ? await whyUnfit(plan, first) : undefined;
  if (whyProxies === undefined) return first;
  const second = await tryOnce(planOf({ ...plan.request, network: 'proxies' }), options);
  const fits = second.result.startMs !== undefined;
  await discard((fits ? first : second).directory);
  return fits ? { ...second, result: { ...second.result, whyProxies } } : first;
}

async function whyUnfit(plan: RunPlan, { result, run }: Trial): Promise<string | undefined> {
  if (run?.blamed === 'network' && run.record.network === 'namespaces')
    return "short runs without faults failed in namespaces, and passed on the machine's network";
  if (result.startMs !== undefined) return undefined;
  const network = await environmentNamed(plan.environment)
    .expectedNetwork?.(plan)
    .catch(() => undefined);
  return network?.mayNeedSharing ? 'the nodes did not start in namespaces' : undefined;
}

async function discard(directory: string | undefined): Promise<void> {
  if (directory !== undefined) await rm(directory, { recursive: true, force: true });
}

async function tryOnce(plan: RunPlan, options: TrialOptions): Promise<Trial> {
  const { triesSpeed } = options;
  const machine = { speed: plan.system.speed ?? 1, cores: availableParallelism() };
  let result: TrialResult = { ...machine };
  let loadEndMs: number | undefined;
  async function load(state: RunState): Promise<void> {
    // A run may start over, as it does after an endless loop.
    result = { ...machine };
    await measure(state, state.started, result);
    if (result.problem !== undefined && triesSpeed) state.observations.report('stopped-early', result.problem);
    result = state.redactor.record(result);
    state.activeRecording.faultsEnded(nowMs(state.options.environment.time));
    state.activeRecording.loadEnded();
    state.activeRecording.end();
    loadEndMs = monotonicMs();
  }
  const driver: Driver = {
    ...generatedDriver(),
    ending: { progressTest: true, final: true, stopsAtCrash: true },
    load,
  };
  let directory: string | undefined;
  function onDirectory(created: string): void {
    directory = created;
  }
  const doubted = triesSpeed ? (['speed'] as const) : doubtedInstruments(plan);
  let run: StoredRun;
  try {
    run = await runOnce({ ...options, plan, driver, quiet: true, isProvisional: true, doubted, onDirectory });
  } catch (error) {
    if (!(error instanceof EnvironmentError || error instanceof UsageError)) throw error;
    return { result: { ...result, problem: error.message }, directory };
  }
  const { verdict, observations } = run;
  if (loadEndMs !== undefined) result.afterLoadMs = monotonicMs() - loadEndMs;
  const [crash] = observations.crashes;
  const suspect = verdict.doubts.find(isSuspect);
  const incident = incidentIn(observations, 'infrastructure-error', 'failed-start', 'not-ready', ...ofInstruments);
  const problem = crash
    ? `${crash.node} terminated with ${crash.how}`
    : (incident?.what ?? result.problem ?? (verdict.suspect === undefined ? suspect?.what : undefined));
  result.suspect = verdict.suspect?.kind;
  result.problem = problem?.replaceAll(run.directory + sep, '');
  return { result, run, directory };
}
