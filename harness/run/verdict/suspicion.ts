import type { Observations } from '../../store/observations.ts';
import { nsPerMs } from '../../support/time.ts';
import { type Interval, lengthOf } from '../availability/periods.ts';
import type { ProgressFailure } from '../drivers/progress-test.ts';
import { lostTimeIn } from './host-load.ts';

/** A missed bound, and the reason that it is no violation, if any. */
export interface Suspicion {
  readonly failure: ProgressFailure;
  readonly doubt?: { readonly cause: 'busy' | 'unproven' | 'no bound'; readonly what: string } | undefined;
}

/** Nodes that hardly run miss their heartbeats and start over, so their work does not add up. */
export const starvedShare = 2 / 3;

/** An overload explains a delay only if the bound would have held without the time that was lost. */
export function overloadDuring(
  delay: Interval,
  nodes: readonly string[],
  { host, guarantees }: Observations,
): Suspicion['doubt'] {
  if (host === undefined || guarantees.progress === undefined) return undefined;
  const { ms, cause } = lostTimeIn(host, delay, nodes);
  const delayMs = lengthOf(delay) / nsPerMs;
  const isExplained = ms > 0 && (delayMs - ms <= guarantees.progress.withinMs || ms >= starvedShare * delayMs);
  return isExplained ? { cause: 'busy', what: `${cause} for ${(ms / 1000).toFixed(2)} s of that time` } : undefined;
}
