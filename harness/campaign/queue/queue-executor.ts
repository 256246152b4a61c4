import { UsageError } from '../../support/errors.ts';
import type { Executor } from '../work/unit.ts';

export interface QueueOptions {
  /** May contain a password. */
  readonly url: string;
  /** Unique to the command, and the same when it is resumed. Part of the id of each job. */
  readonly submission: string;
  /** Receives the evidence of runs. */
  readonly store: string;
  /** The time limit of one attempt. By default it depends on the unit. */
  readonly jobTimeoutMs: number | undefined;
  /** Aborted by an interrupt, with a reason such as `stopped by SIGINT`. */
  readonly signal: AbortSignal;
  notify(line: string): void;
}

/** @throws UsageError if BullMQ is not installed or the URL is invalid; EnvironmentError if the server cannot be used */
export async function openQueue(_options: QueueOptions): Promise<Executor> {
  throw new UsageError('--queue is not available yet');
}
