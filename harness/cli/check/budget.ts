import { LimitReached } from '../../../checkers/linearizability/limits.ts';
import { guarded, Interrupted } from '../../../checkers/parallel/guard.ts';
import { heapFull, monotonicMs, residentBytes } from '../../../checkers/parallel/runtime.ts';
import { ModelFailure } from '../../../checkers/user-model/guarded-model.ts';

/**
 * Limits for checking one file. The time limit is per file and includes reading; the memory limit is for the process.
 */
export interface FileLimits {
  readonly timeMs: number;
  /** The start of the time limit, on the `monotonicMs` clock. */
  readonly sinceMs: number;
  readonly memoryBytes: number;
  readonly signal: AbortSignal;
  /** Called on Ctrl-C during synchronous work. At other times, Ctrl-C aborts `signal`. */
  readonly onSigint: () => void;
}

/** Tracks and enforces the limits of one file. */
export class Budget {
  readonly limits: FileLimits;
  private readonly deadlineMs: number;
  private readonly resident: () => number;
  private gaugeAtMs = 0;

  constructor(limits: FileLimits) {
    this.limits = limits;
    this.deadlineMs = limits.sinceMs + limits.timeMs;
    this.resident = residentBytes(limits.memoryBytes);
  }

  get msLeft(): number {
    return Math.max(0, this.deadlineMs - monotonicMs());
  }

  /** @throws LimitReached */
  readonly checkpoint = (): void => {
    const nowMs = monotonicMs();
    if (nowMs >= this.deadlineMs) throw new LimitReached('out of time');
    if (this.limits.signal.aborted) throw new LimitReached('cancelled');
    if (nowMs < this.gaugeAtMs) return;
    this.gaugeAtMs = nowMs + gaugeEveryMs;
    if (this.resident() > this.limits.memoryBytes) throw new LimitReached('out of memory');
    if (heapFull()) throw new LimitReached('out of memory: the JavaScript heap is full');
  };

  /** Runs synchronous work. Returns its result, or the limit that stopped it. */
  within<Result>(work: () => Result, guard: 'guarded' | 'sure to end' = 'guarded'): BudgetResult<Result> {
    const { onSigint } = this.limits;
    const unbounded = { timeoutMs: Number.POSITIVE_INFINITY };
    try {
      const options = guard === 'guarded' ? { timeoutMs: this.msLeft + graceMs, onSigint } : unbounded;
      return { done: true, result: guarded(work, options) };
    } catch (error) {
      return stoppedBy(error);
    }
  }

  /** Like `within`, for asynchronous work. The signal aborts at the deadline, after which `checkpoint` throws. */
  async withinAsync<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<BudgetResult<Result>> {
    const deadline = new AbortController();
    // Timers can fire slightly early, so check the deadline again.
    const checkDeadline = (): void => {
      if (this.msLeft === 0) deadline.abort();
      else timer = setTimeout(checkDeadline, this.msLeft);
    };
    let timer = setTimeout(checkDeadline, this.msLeft);
    try {
      return { done: true, result: await work(AbortSignal.any([deadline.signal, this.limits.signal])) };
    } catch (error) {
      return stoppedBy(error);
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Converts a limit error or model failure into a result. @throws any other error */
function stoppedBy(error: unknown): { readonly done: false; readonly why: string } {
  if (error instanceof Interrupted || error instanceof LimitReached) return { done: false, why: error.why };
  if (error instanceof ModelFailure) return { done: false, why: error.message };
  throw error;
}

/** The result of some work, or the reason it was stopped. */
export type BudgetResult<Result> =
  | { readonly done: true; readonly result: Result }
  | { readonly done: false; readonly why: string };

/** Measuring the memory after every chunk of a file would take a twentieth of the time. */
const gaugeEveryMs = 5;

/** Work is expected to observe its limits. If it does not, it is terminated this long after the deadline. */
const graceMs = 200;
