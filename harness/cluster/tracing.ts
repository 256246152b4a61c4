/** How a run does without a tracer that it does not need. */
import type { SkippedFault } from '../store/run-record.ts';
import { EnvironmentError } from '../support/errors.ts';
import { describeTail } from './node-log.ts';

export type SkipReason = Omit<SkippedFault, 'name'>;

export const byName = 'name it in --nemesis';
export const notInAll: SkipReason = { reason: "it is not part of 'all' for this system", remedy: byName };

/** A failed start that may succeed without the tracer. */
export class TracedStartError extends EnvironmentError {
  readonly obstacle: string;

  constructor(obstacle: string, options: ErrorOptions = {}) {
    super(options.cause instanceof Error ? options.cause.message : obstacle, options);
    this.obstacle = obstacle;
  }
}

/** See `RunningCluster`. */
export interface MaybeTraced {
  optionalTracer?(): { readonly obstacle: string | undefined } | undefined;
  crashes?(): readonly Record<'node' | 'how' | 'logTail', string>[];
}

/**
 * The reason to start again without the tracer. A node that cannot use setuid or ptrace just exits. A timeout alone is no
 * reason, because every misconfigured system would then take twice as long to fail.
 */
export function obstacleAtStart(cluster: MaybeTraced): string | undefined {
  const tracer = cluster.optionalTracer?.();
  if (tracer === undefined) return undefined;
  const [crash] = cluster.crashes?.() ?? [];
  return (
    tracer.obstacle ?? (crash && `${crash.node} terminated under it with ${crash.how}; ${describeTail(crash.logTail)}`)
  );
}
