import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { argumentsOf } from '../../run/plan.ts';
import { errorFields, type RunSummary } from '../../store/run-summary.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { now } from '../../support/host.ts';
import { root, runningBundle } from '../../support/installation.ts';
import type { RunResult, RunUnit } from './unit.ts';

/** A run that is checking a long history does not read its input, but reacts to SIGINT. */
export const sigintDelayMs = 2000;

/** The CLI of child processes. They stay on this process's bundle, even if the sources of a clone change meanwhile. */
export const launcher =
  runningBundle === undefined
    ? join(root, 'harness/cli/faultline.js')
    : fileURLToPath(new URL('../../cli/child-main.ts', import.meta.url));

/**
 * Each run is a separate process, so a crash affects no other run and the timestamps in its history depend only on its own
 * event loop. The caller holds the run's stdin open, so the run exits with it even if it is killed. An abort only asks
 * the run to stop, which a hung process ignores; with `killAfterMs`, it is killed that much later.
 */
export async function runInChildProcess(
  { request, campaign: id, scheduleFile }: RunUnit,
  store: string,
  signal: AbortSignal,
  killAfterMs?: number,
): Promise<RunResult> {
  const startedAt = now().toISOString();
  if (signal.aborted) return { startedAt, wallMs: 0, result: { kind: 'interrupted' } };
  const hidden = id === undefined ? [] : ['--campaign', id];
  if (request.hasDrawnFaults) hidden.push('--drawn-faults');
  if (scheduleFile !== undefined) hidden.push('--candidate', scheduleFile);
  const child = execa(
    process.execPath,
    [launcher, ...argumentsOf(request), '--store', store, ...hidden, '--json', '--end-with-stdin'],
    {
      stdin: 'pipe',
      stdout: 'pipe',
      stderr: 'pipe',
      reject: false,
      // Ctrl-C reaches the terminal's whole process group. In all other cases, closing stdin stops the run.
      cleanup: true,
    },
  );
  const timers: NodeJS.Timeout[] = [];
  const stop = (): void => {
    child.stdin.end();
    timers.push(setTimeout(() => child.kill('SIGINT'), sigintDelayMs));
    if (killAfterMs !== undefined) timers.push(setTimeout(() => child.kill('SIGKILL'), killAfterMs));
  };
  signal.addEventListener('abort', stop, { once: true });
  const { stdout, stderr, exitCode, durationMs } = await child;
  for (const timer of timers) clearTimeout(timer);
  signal.removeEventListener('abort', stop);
  const isInterrupted = signal.aborted && exitCode === undefined && stdout === '';
  const result = isInterrupted ? ({ kind: 'interrupted' } as const) : resultOf(stdout, stderr, exitCode);
  return { startedAt, wallMs: durationMs, result };
}

function resultOf(stdout: string, stderr: string, exitCode: number | undefined): RunResult['result'] {
  try {
    const summary = JSON.parse(stdout) as RunSummary;
    if (exitCode !== exitCodes.error || summary.infrastructureError !== undefined) return { kind: 'summary', summary };
    // The run has a verdict, but its process also hit an uncaught error.
    return {
      kind: 'summary',
      summary: { ...summary, ...errorFields(causeIn(stderr) ?? `the run exited with code ${exitCode}`) },
    };
  } catch {
    return failureOf(stderr, exitCode);
  }
}

/** The result of a process that ended without a summary. */
export const failureOf = (stderr: string, exitCode: number | undefined): RunResult['result'] => ({
  kind: 'error',
  why: causeIn(stderr) ?? `the run exited with code ${exitCode} and no message`,
});

/** Extracts the cause of a failure from a run's stderr: the last error message, or else the last line. */
export function causeIn(stderr: string): string | undefined {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  const errorLine = lines.findLast((line) => /^(faultline: |\w*Error\b)/.test(line));
  return (errorLine ?? lines.at(-1))?.replace(/^faultline: /, '');
}
