/** How a run does without a tracer that it does not need. */
import type { SkippedFault } from '../store/run-record.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { setting } from '../support/settings.ts';
import { describeTail } from './node-log.ts';

export type SkipReason = Omit<SkippedFault, 'name'>;

export const byName = (): string => `name it in ${setting('nemesis')}`;
export const notInAll = (): SkipReason => ({ reason: "it is not part of 'all' for this system", remedy: byName() });

export const withoutFastClocks = (obstacle: string): UsageError =>
  new UsageError(`fast clocks need the tracer, but ${obstacle}`);

/** A failed start that may succeed without the tracer. */
export class TracedStartError extends EnvironmentError {
  readonly obstacle: string;

  constructor(obstacle: string, options: ErrorOptions = {}) {
    super(options.cause instanceof Error ? options.cause.message : obstacle, options);
    this.obstacle = obstacle;
  }
}

export interface TracerSuspicion {
  /** The facilities that the tracer has denied the nodes, such as io_uring. */
  readonly denied: readonly string[];
}

export interface OptionalTracer extends Partial<TracerSuspicion> {
  /** Describes a failure of the tracer. */
  readonly obstacle: string | undefined;
}

/** A failed start under a tracer that the run needs. */
export class SuspectedTracerError extends EnvironmentError {
  readonly suspicion: TracerSuspicion;

  constructor(suspicion: TracerSuspicion, options: { readonly cause: Error }) {
    super(options.cause.message, options);
    this.suspicion = suspicion;
  }
}

/** See `RunningCluster`. */
export interface MaybeTraced {
  optionalTracer?(): OptionalTracer | undefined;
  requiredTracer?(): TracerSuspicion | undefined;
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
  if (tracer.obstacle !== undefined || crash === undefined) return tracer.obstacle;
  const denial = tracer.denied?.length ? `, after the tracer had denied ${tracer.denied.join(' and ')}` : '';
  return `${crash.node} terminated under it with ${crash.how}${denial}; ${describeTail(crash.logTail)}`;
}

/** Defined if a start has failed in a way that a required tracer could explain. As above, a timeout alone is not enough. */
export function suspicionAtStart(cluster: MaybeTraced): TracerSuspicion | undefined {
  const tracer = cluster.requiredTracer?.();
  return tracer?.denied.length || cluster.crashes?.().length ? tracer : undefined;
}
