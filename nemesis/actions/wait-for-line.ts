import type { Time } from '../fault.ts';
import type { LogLine, Logs } from '../trigger.ts';

interface WaitContext {
  readonly logs?: Logs | undefined;
  readonly time: Time;
  readonly signal: AbortSignal;
}

/** Times in milliseconds have rounding errors, which must not move an action on virtual time. */
export const roundingErrorMs = 1e-4;
/** The deadline may move, and the time of a replay may stand still. */
const deadlinePollMs = 100;

/** Resolves to undefined if no line matches before the deadline, or if the wait is aborted. */
export async function waitForLine(
  { logs, time, signal }: WaitContext,
  pattern: string,
  deadlineMs: () => number,
): Promise<LogLine | undefined> {
  if (logs === undefined) throw new Error(`cannot wait for ${pattern}: the logs of these nodes are not collected`);
  const leftMs = (): number => deadlineMs() - time.nowMs();
  if (signal.aborted || leftMs() <= 0) return undefined;
  const over = new AbortController();
  const stop = AbortSignal.any([signal, over.signal]);
  const timeOut = async (): Promise<void> => {
    do await time.sleep(Math.min(leftMs(), deadlinePollMs), stop);
    while (!stop.aborted && leftMs() > roundingErrorMs);
    over.abort('timed out');
  };
  void timeOut();
  try {
    return await logs.nextMatch(pattern, stop);
  } finally {
    over.abort('done');
  }
}
