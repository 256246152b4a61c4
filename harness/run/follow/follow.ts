import { setTimeout as pause } from 'node:timers/promises';
import type { Follower } from '../../../checkers/follow/follower.ts';
import { undecided, type Verdict } from '../../../checkers/verdict.ts';
import { monotonicMs } from '../../support/host.ts';
import { Tail } from './tail.ts';

const pollMs = 100;
/** The maximum share of one CPU spent on checking, so that the system under test is not slowed down. */
const maxCpuShare = 0.1;
const checkIntervalMs = 300;
/** A check may take this long, or `maxCpuShare` of the time since following started if that is longer. */
const minCheckTimeoutMs = 2000;

export interface FollowFileOptions {
  /** If undefined, nothing is checked until the file is complete. */
  readonly follower: Follower | undefined;
  /** Stops following. */
  readonly signal: AbortSignal;
  /** Polled periodically. Resolves to true once nothing more will be written. */
  readonly isOver: () => Promise<boolean>;
  /** The file is considered complete after it has not grown for this long. */
  readonly idleMs?: number;
  readonly memoryBytes: number;
  /** The share of the usual CPU time that checking may take. Default: 1. */
  readonly effort?: number;
  /** Called with each intermediate verdict. */
  readonly onVerdict?: (verdict: Verdict) => void;
}

const notYetChecked: Verdict = undecided('the history is checked when it is complete');

/** The reason that following stopped. */
export type FollowEnd = 'violation' | 'over' | 'idle' | 'interrupted';

export interface FollowResult {
  readonly end: FollowEnd;
  /** The verdict on the events read so far. */
  readonly verdict: Verdict;
  /** Time spent reading and checking, excluding waits. */
  readonly workMs: number;
}

/**
 * Checks a JSON Lines file while it is being written, until it shows a violation or is complete.
 *
 * @throws FileChanged if the file is truncated or replaced, or any file system error.
 */
export async function followFile(path: string, options: FollowFileOptions): Promise<FollowResult> {
  const tail = new Tail(path);
  try {
    return await followUntilEnd(tail, options);
  } finally {
    tail.close();
  }
}

async function followUntilEnd(tail: Tail, options: FollowFileOptions): Promise<FollowResult> {
  const { signal, isOver, idleMs = Number.POSITIVE_INFINITY, effort = 1, onVerdict } = options;
  const startMs = monotonicMs();
  let size = 0;
  let grewAtMs = startMs;
  let checkedSize = 0;
  let dueAtMs = startMs;
  let workMs = 0;
  let verdict = notYetChecked;
  for (;;) {
    // Poll before reading, so that the last read includes everything written before the end.
    const isLast = signal.aborted || (await isOver());
    const nowMs = monotonicMs();
    if (tail.size() > size) {
      size = tail.size();
      grewAtMs = nowMs;
    }
    const end = signal.aborted ? 'interrupted' : isLast ? 'over' : nowMs - grewAtMs >= idleMs ? 'idle' : undefined;
    if (size > checkedSize && (nowMs >= dueAtMs || end !== undefined)) {
      checkedSize = size;
      const usedMs = cpuTimeMs();
      const timeMs = Math.max(minCheckTimeoutMs, maxCpuShare * (nowMs - startMs));
      verdict = checkTail(tail, timeMs, options);
      workMs += monotonicMs() - nowMs;
      dueAtMs = nowMs + Math.max(checkIntervalMs, (cpuTimeMs() - usedMs) / (effort * maxCpuShare));
      if (verdict.kind === 'violation') return { end: 'violation', verdict, workMs };
      onVerdict?.(verdict);
    }
    if (end !== undefined) return { end, verdict, workMs };
    await pause(pollMs, undefined, { signal }).catch(() => undefined); // an abort is seen above
  }
}

/** CPU time of this thread, or of the process if Node lacks `threadCpuUsage`. */
function cpuTimeMs(): number {
  const { user, system } = (process.threadCpuUsage ?? process.cpuUsage)();
  return (user + system) / 1000;
}

/** Checks the current contents of the file. */
function checkTail(tail: Tail, timeMs: number, { follower, memoryBytes }: FollowFileOptions): Verdict {
  if (follower === undefined) return notYetChecked;
  const reading = follower.read();
  tail.seek(follower.from);
  for (let chunk = tail.next(); chunk !== undefined; chunk = tail.next()) reading.push(chunk);
  return follower.check(reading, { timeMs, memoryBytes, now: monotonicMs });
}
