/** What a run reports about a tracer that is missing, or that may have kept its nodes from starting. */
import type { SkippedFault } from '../../store/run-record.ts';
import { UsageError } from '../../support/errors.ts';
import { setting } from '../../support/settings.ts';

export type SkipReason = Omit<SkippedFault, 'name'>;

export const byName = (): string => `name it in ${setting('nemesis')}`;
export const notInAll = (): SkipReason => ({ reason: "it is not part of 'all' for this system", remedy: byName() });

export const withoutFastClocks = (obstacle: string): UsageError =>
  new UsageError(`fast clocks need the tracer, but ${obstacle}`);

export interface TracerSuspicion {
  /** The run could do without the tracer. */
  readonly isOptional?: true;
  /** Describes a failure of an optional tracer. That of a required one has its own message. */
  readonly obstacle?: string | undefined;
  /** The facilities that the tracer has denied the nodes, such as io_uring. */
  readonly denied?: readonly string[];
}

/** See `RunningCluster`. */
export interface MaybeTraced {
  tracer?(): TracerSuspicion | undefined;
  crashes?(): readonly { readonly how: string }[];
}

export const withoutTracer = 'FAULTLINE_TRACER=off';

/** For a failed start. A node that cannot use setuid or ptrace just exits. */
export function tracerAdvice(cluster: MaybeTraced, hasTimedOut: boolean): string | undefined {
  const tracer = cluster.tracer?.();
  const denied = tracer?.denied ?? [];
  const isSuspect = hasTimedOut || denied.length > 0 || Boolean(cluster.crashes?.().length);
  if (tracer === undefined || !isSuspect) return undefined;
  const limit = denied.length > 0 ? `denied them ${denied.join(' and ')}` : 'rules out sudo, setuid and debuggers';
  const otherFaults = tracer.isOptional ? '' : ', and choose faults that do not need it';
  return `The nodes ran under the tracer, which ${limit}. If they start only without it, set ${withoutTracer}${otherFaults}`;
}
