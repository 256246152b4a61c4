import { Worker } from 'node:worker_threads';
import type { ReadGuarantee } from '../../../system-under-test/contract/system.ts';

/** A history file, and the workload whose checkers apply. */
export interface WatchRequest {
  readonly path: string;
  /** The workload's name, or the path of its module. */
  readonly workload: string;
  readonly isolation?: string | undefined;
  readonly reads?: ReadGuarantee | undefined;
}

/** The thread's only message: a one-sentence description of the violation. */
export type WatchReport = string;

export interface ViolationWatch {
  /** Aborted when the history shows a violation; the reason is one sentence. */
  readonly seen: AbortSignal;
  /** Terminates the thread. */
  end(): Promise<void>;
}

/**
 * Follows the histories of a run's workloads, the main one first, in a worker thread, so that checking does not delay the event loop that orders the history.
 * `onError` is called if the thread fails; the run is still checked at its end.
 */
export function watchForViolation(requests: readonly WatchRequest[], onError: (why: string) => void): ViolationWatch {
  const seen = new AbortController();
  const thread = new Worker(new URL('./violation-watch-thread.ts', import.meta.url), { workerData: requests });
  thread.unref();
  thread.on('message', (why: WatchReport) => seen.abort(why));
  thread.on('error', (error) => onError(String(error)));
  return {
    seen: seen.signal,
    async end() {
      await thread.terminate();
    },
  };
}
