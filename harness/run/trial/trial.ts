/** Measures the pace of a system for a search. It starts the cluster as a run does, but checks and stores nothing. */
import { mkdtempSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { TracedStartError } from '../../cluster/tracing.ts';
import { createEnvironment } from '../../environments/catalogue.ts';
import { incidentIn } from '../../store/observations.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { monotonicMs, now } from '../../support/host.ts';
import { removeTree } from '../../support/locked-files.ts';
import { faultlineVersion } from '../../support/version.ts';
import { HistoryBuffer } from '../history-buffer.ts';
import type { RunPlan } from '../plan.ts';
import { runUnchecked } from '../run.ts';
import { measure } from './measure.ts';
import type { TrialResult } from './result.ts';
import { probeValueSizes } from './value-sizes.ts';

/** The plan's faults are those that the trial may use, and its time limit is the wait for a failover. */
export async function runTrial(
  plan: RunPlan,
  store: string,
  signal: AbortSignal,
  tracerObstacle?: string,
): Promise<TrialResult> {
  const result: TrialResult = { speed: plan.system.speed ?? 1, cores: availableParallelism() };
  const runDirectory = mkdtempSync(join(tmpdir(), 'faultline-trial-'));
  const withoutDirectory = (text: string | undefined): string | undefined => text?.replaceAll(runDirectory + sep, '');
  let probeNs = Number.POSITIVE_INFINITY;
  try {
    const { observations, state } = await runUnchecked({
      plan,
      async trial(state, started) {
        await measure(state, started, result);
        if (result.problem !== undefined) return;
        probeNs = state.nowNs;
        Object.assign(result, await probeValueSizes(state));
      },
      environment: await createEnvironment(plan.environment),
      runDirectory,
      storeDirectory: store,
      history: new HistoryBuffer(),
      startedAt: now(),
      faultline: faultlineVersion(),
      signal,
      tracerObstacle,
      nowMs: monotonicMs,
      loopLag: () => undefined,
      onPhase: () => undefined,
      persist: async () => undefined,
    });
    const [crash] = observations.crashes.filter(({ atNs }) => atNs < probeNs);
    const [late] = observations.crashes.filter(({ atNs }) => atNs >= probeNs);
    // A replica may fail on a value after the probe has gone on to the next size.
    if (late !== undefined)
      Object.assign(result, {
        valueBytes: 0,
        valueLimit: `${late.node} terminated with ${late.how} when it got strings`,
      });
    const incident = incidentIn(observations, 'infrastructure-error', 'failed-start', 'not-ready', 'distortion');
    const problem = crash ? `${crash.node} terminated with ${crash.how}` : (incident?.what ?? result.problem);
    return state.redactor.record({ ...result, problem: withoutDirectory(problem) });
  } catch (error) {
    if (error instanceof TracedStartError) return runTrial(plan, store, signal, error.obstacle);
    if (error instanceof EnvironmentError || error instanceof UsageError)
      return { ...result, problem: withoutDirectory(error.message) };
    throw error;
  } finally {
    removeTree(runDirectory);
  }
}
