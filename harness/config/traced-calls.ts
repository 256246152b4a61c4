import { faultNameIn, splitDuration } from '../../nemesis/fault-length.ts';
import type { System } from '../../system-under-test/contract/system.ts';

/** The system calls that must be intercepted. Tracing slows a node down, so only a chosen fault turns it on. */
export interface TracedCalls {
  readonly clock: boolean;
  readonly storage: boolean;
  readonly reads: boolean;
  /** The faults come from `all`, which skips those that are impossible. */
  readonly isOptional: boolean;
  /** Why an earlier attempt at this run failed under the tracer. The nodes then run without it. */
  readonly obstacle?: string | undefined;
}

export function tracedCallsFor(nemesis: string, { clocks, disks }: System): TracedCalls {
  const faults = nemesis.split(',').map((fault) => splitDuration(fault.trim()).name);
  const has = (...names: string[]): boolean => faults.some((fault) => names.includes(faultNameIn(fault)));
  const reads = faults.includes('disk:error');
  // A reference system has hooks for these.
  const slowsOrFills = has('slow-disk') || faults.includes('disk') || faults.includes('disk:full');
  return {
    clock: has('clock', 'all') && clocks?.hooks === undefined,
    storage: reads || has('power', 'stuck-disk') || (slowsOrFills && disks === undefined),
    reads,
    isOptional: has('all'),
  };
}
