/** Runs in child processes: a crash affects no other run, and a history's timestamps depend only on its own event loop. */

import { addAbortListener } from 'node:events';
import { configPath } from '../../config/in-use.ts';
import { hasVirtualTime, outlivesRun } from '../../environments/catalogue.ts';
import type { Wait } from '../../run/attempts/waits.ts';
import { argumentsOf } from '../../run/plan.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { now } from '../../support/host.ts';
import { isModulePath } from '../../support/module-file.ts';
import { Child } from './child-protocol.ts';
import type { RunResult, RunUnit } from './run-unit.ts';
import { RunWatchdog } from './run-watchdog.ts';
import { abortReason, type RunCall, type RunReply, type RunStatus } from './serve-runs.ts';

type RunProcess = Child<RunCall, RunReply, RunStatus>;

/** Called every second with what the run is waiting for. */
export type OnWait = (unit: RunUnit, wait: Wait | undefined) => void;

interface Supervision {
  /** An abort only asks the run to stop, which a hung process ignores; with this, it is killed that much later. */
  readonly killAfterMs?: number | undefined;
  readonly onWait?: OnWait | undefined;
}

type Result = RunResult['result'];

/** A run that is checking a long history does not read its channel, but reacts to SIGINT. */
const sigintDelayMs = 2000;

/** These bound whatever runs leave behind in a process. After a long run, another start costs little. */
const maxRunsPerProcess = 40;
const maxSharingRunMs = 60_000;

/** Not detached, so Ctrl-C reaches the run directly. */
const start = (args: readonly string[]): RunProcess =>
  new Child([...args, '--child'], { stdio: ['ignore', 'ignore', 'pipe'], serialization: 'json' });

async function execute(
  child: RunProcess,
  call: RunCall,
  signal: AbortSignal,
  { killAfterMs, onWait }: Supervision,
): Promise<Result> {
  using watchdog = new RunWatchdog(() => child.exited.kill('SIGKILL'));
  child.onStatus = (status) => {
    // A simulation blocks its process by design.
    if (!hasVirtualTime(call.unit.request.environment)) watchdog.onStatus(status);
    onWait?.(call.unit, status.wait);
  };
  using _ = addAbortListener(signal, () => child.abort(abortReason, { SIGINT: sigintDelayMs, SIGKILL: killAfterMs }));
  child.send({ call });
  const summary = await child.receive();
  if (summary !== undefined && !('verdict' in summary)) return child.exited.then(() => ({ kind: 'trial', ...summary }));
  if (summary !== undefined && call.isShared) return { kind: 'summary', summary };
  const { stderr, exitCode, signal: killedBy } = await child.exited;
  const why = watchdog.why ?? (await child.lastError()) ?? causeIn(stderr ?? '');
  const exit = killedBy === undefined ? `the run exited with code ${exitCode}` : `the run ended with ${killedBy}`;
  if (summary === undefined) {
    // Ctrl-C kills a run that has no handler yet, and this process may see that before its own signal.
    const isInterrupted = killedBy === 'SIGINT' || (signal.aborted && (call.isShared || exitCode === undefined));
    return isInterrupted ? { kind: 'interrupted' } : { kind: 'error', why: why ?? `${exit} and no message` };
  }
  if (exitCode !== exitCodes.error || summary.infrastructureError !== undefined) return { kind: 'summary', summary };
  // The run has a verdict, but its process also hit an uncaught error.
  return { kind: 'summary', summary: { ...summary, infrastructureError: why ?? exit } };
}

/** What Node printed about a process that could not report its own error: the last exception, or else the last line. */
export function causeIn(stderr: string): string | undefined {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  return lines.findLast((line) => /^\w*Error\b/.test(line)) ?? lines.at(-1);
}

async function timed(signal: AbortSignal, work: () => Promise<Result>): Promise<RunResult> {
  const startedAt = now().toISOString();
  const startMs = performance.now();
  if (signal.aborted) return { startedAt, wallMs: 0, result: { kind: 'interrupted' } };
  const result = await work();
  return { startedAt, wallMs: Math.round(performance.now() - startMs), result };
}

/** Executes a run in a new process, whose arguments make the CLI load the config, and patch Node for a simulation. */
export function runInChildProcess(
  unit: RunUnit,
  store: string,
  signal: AbortSignal,
  supervision: Supervision = {},
): Promise<RunResult> {
  const call = { unit, store, isShared: false };
  return timed(signal, () => execute(start(argumentsOf(unit.request)), call, signal, supervision));
}

/** A user's module may keep state from one run to the next, and a simulation patches Node. */
function canShareProcess({ request: { system, workload, environment } }: RunUnit): boolean {
  const hasUserCode = isModulePath(system) || isModulePath(workload) || configPath() !== undefined;
  return !hasUserCode && !outlivesRun(environment) && !hasVirtualTime(environment);
}

/** Reuses processes where that is safe. Loading and compiling the code takes half of the CPU time of a short run. */
export class RunPool {
  readonly #idle: { readonly child: RunProcess; readonly runs: number }[] = [];
  readonly #onWait: OnWait | undefined;

  constructor(onWait?: OnWait) {
    this.#onWait = onWait;
  }

  run(unit: RunUnit, store: string, signal: AbortSignal): Promise<RunResult> {
    const onWait = this.#onWait;
    if (unit.isTrial || !canShareProcess(unit)) return runInChildProcess(unit, store, signal, { onWait });
    return timed(signal, async () => {
      const startMs = performance.now();
      const { child, runs } = this.#idle.pop() ?? { child: start(['run']), runs: 0 };
      const result = await execute(child, { unit, store, isShared: true }, signal, { onWait });
      const isHealthy = result.kind === 'summary' && result.summary.infrastructureError === undefined;
      const isFresh = runs + 1 < maxRunsPerProcess && performance.now() - startMs <= maxSharingRunMs;
      if (isHealthy && isFresh && !signal.aborted) this.#idle.push({ child, runs: runs + 1 });
      else await child.end();
      return result;
    });
  }

  async close(): Promise<void> {
    await Promise.all(this.#idle.splice(0).map(({ child }) => child.end()));
  }
}
