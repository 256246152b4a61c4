import { setTimeout as pause } from 'node:timers/promises';
import { guarded, Interrupted } from '../../../checkers/parallel/guard.ts';
import { interruptAll, isInterruptible, withoutSignalHandlers } from '../../support/interrupt.ts';

/** Nearly every run is checked in less time. */
const uninterruptedMs = 3000;

/**
 * Runs a synchronous check, during which no signal handler can run. A slow check is abandoned so that pending signals are
 * handled, and is then repeated in a way that Ctrl-C can stop. `check` must have no side effects, and must use a short
 * time limit once `signal` is aborted.
 */
export async function checkInterruptibly<Result>(check: () => Result, signal: AbortSignal): Promise<Result> {
  if (!isInterruptible() || signal.aborted) return check();
  const quick = attempt(check, { timeoutMs: uninterruptedMs });
  if (quick !== undefined) return quick.result;
  // Node reads signals in the poll phase; the second timer cannot fire before one has passed.
  await pause(1);
  await pause(1);
  if (signal.aborted) return check();
  const onSigint = (): void => void interruptAll('stopped by SIGINT');
  const slow = withoutSignalHandlers(() => attempt(check, { timeoutMs: Number.POSITIVE_INFINITY, onSigint }));
  return slow === undefined ? check() : slow.result;
}

function attempt<Result>(
  check: () => Result,
  options: Parameters<typeof guarded>[1],
): { readonly result: Result } | undefined {
  try {
    return { result: guarded(check, options) };
  } catch (error) {
    if (error instanceof Interrupted) return undefined;
    throw error;
  }
}
