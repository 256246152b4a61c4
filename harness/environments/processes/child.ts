/** Lifecycle helpers for child processes. */
import type { ChildProcess } from 'node:child_process';
import { signal } from '../../support/process-table.ts';

const exitGraceMs = 300;

/** "exit code 1", "SIGSEGV". */
export const describeExit = ({ exitCode, signalCode }: Pick<ChildProcess, 'exitCode' | 'signalCode'>): string =>
  signalCode ?? `exit code ${exitCode}`;

/** Resolves once the process has exited and been reaped, or immediately if it failed to spawn. */
export const waitForExit = (child: ChildProcess): Promise<void> =>
  new Promise((resolve) => {
    if (hasExited(child) || child.pid === undefined) resolve();
    else child.once('exit', () => resolve());
  });

/**
 * Calls `requestExit`, which closes the child's stdin or IPC channel, and kills the child if it does not exit shortly.
 * A process that is killed right away never writes its compile cache.
 */
export async function stopGracefully(
  child: ChildProcess,
  requestExit: () => void,
  graceMs = exitGraceMs,
): Promise<void> {
  if (hasExited(child)) return;
  requestExit();
  const timer = setTimeout(() => {
    if (!hasExited(child) && child.pid !== undefined) signal(child.pid, 'SIGKILL');
  }, graceMs);
  await waitForExit(child);
  clearTimeout(timer);
}

export const hasExited = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null;
