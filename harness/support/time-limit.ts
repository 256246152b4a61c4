import { maxTimerMs } from './time.ts';

export interface TimeLimit extends Disposable {
  /** Aborted at the limit, or with the signal that the limit was given. */
  readonly signal: AbortSignal;
}

/**
 * A limit in real time. Disposing of it cancels the timer, which does not keep the process alive in any case.
 *
 * Not `AbortSignal.timeout`: inside `AbortSignal.any`, Node 20 collects that signal as garbage, and it never fires.
 */
export function timeLimit(limitMs: number, signal?: AbortSignal, reason?: string): TimeLimit {
  const expiry = new AbortController();
  const timer = setTimeout(() => expiry.abort(reason), Math.min(Math.max(0, Math.ceil(limitMs)), maxTimerMs)).unref();
  return {
    signal: signal === undefined ? expiry.signal : AbortSignal.any([signal, expiry.signal]),
    [Symbol.dispose]: () => clearTimeout(timer),
  };
}
