/** Finds out whether a tracer that a run needs is the reason for its failed start, by starting the nodes without it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterPlan, Environment, RunningCluster } from '../cluster/environment.ts';
import type { TracerSuspicion } from '../cluster/tracing.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { StartedSystem } from './started-system.ts';

/** Sentences that continue the message of the failed start, or '' if the nodes do not start without the tracer either. */
export async function blameOfTracer(
  { denied }: TracerSuspicion,
  environment: Environment,
  plan: ClusterPlan,
  signal: AbortSignal,
): Promise<string> {
  // A start may fail because of the crash that the run has injected.
  if (plan.crash?.targets.length || !(await startsUntraced(environment, plan, signal))) return '';
  const [need, alternative] =
    plan.crash === undefined
      ? ["this run's faults need", 'choose other faults']
      : ['crash points need', "use 'faultline run --nemesis kill'"];
  const limit =
    denied.length > 0
      ? `The tracer denied the program ${denied.join(' and ')}, which it cannot trace`
      : 'A traced program cannot use sudo, setuid or a debugger';
  return `. A second start succeeded without the tracer, which ${need}. ${limit}. Configure the program to do without, or ${alternative}`;
}

/** `plan` must not ask for a tracer. The logs of the failed start stay as they are. */
async function startsUntraced(environment: Environment, plan: ClusterPlan, signal: AbortSignal): Promise<boolean> {
  const runDirectory = mkdtempSync(join(tmpdir(), 'faultline-untraced-'));
  let running: RunningCluster | undefined;
  try {
    running = await environment.start({ ...plan, runDirectory, crash: undefined }, signal);
    const { missing } = await new StartedSystem(running, environment, plan, signal).untilReady({ stopsAtCrash: true });
    return missing === undefined;
  } catch (error) {
    if (error instanceof EnvironmentError || error instanceof UsageError) return false;
    throw error;
  } finally {
    await running?.stop();
    rmSync(runDirectory, { recursive: true, force: true });
  }
}
