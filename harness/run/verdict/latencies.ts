import { type History, OK } from '../../../checkers/history/history.ts';
import { cellOf } from '../../diagnosis/history-columns.ts';
import type { Latencies, Latency } from '../../store/run-record.ts';
import { defined } from '../../support/defined.ts';
import { nsPerMs } from '../../support/time.ts';
import type { Interval } from '../availability/periods.ts';

/**
 * Latencies of the successful load operations by operation name, split by whether they overlapped a fault. `disturbed`
 * holds the intervals from the start of each injection to the end of its healing. Quantiles are exact, by the
 * nearest-rank method.
 */
export function latenciesOf(history: History, disturbed: readonly Interval[]): Record<string, Latencies> {
  const byKind = new Map<number, { readonly with: number[]; readonly without: number[] }>();
  for (let op = 0; op < history.length; op++) {
    const phase = history.phase(op);
    if (history.outcome[op] !== OK || (phase !== undefined && phase !== 'load')) continue;
    const fromNs = cellOf(history.invokedNs, op);
    const toNs = cellOf(history.completedNs, op);
    const kind = cellOf(history.f, op);
    const took = byKind.get(kind) ?? { with: [], without: [] };
    byKind.set(kind, took);
    const isDisturbed = disturbed.some((one) => one.toNs >= fromNs && one.fromNs <= toNs);
    took[isDisturbed ? 'with' : 'without'].push(toNs - fromNs);
  }
  return Object.fromEntries(
    [...byKind].map(([kind, took]) => [
      history.names.get(kind),
      {
        ...(took.with.length === 0 ? {} : { withFaults: latencyOf(took.with) }),
        ...(took.without.length === 0 ? {} : { withoutFaults: latencyOf(took.without) }),
      },
    ]),
  );
}

function latencyOf(tookNs: readonly number[]): Latency {
  const sorted = Float64Array.from(tookNs).sort();
  const rank = (percent: number): number =>
    defined(sorted[Math.ceil((sorted.length * percent) / 100) - 1], 'a latency has a sample') / nsPerMs;
  return { count: sorted.length, medianMs: rank(50), p99Ms: rank(99), maxMs: rank(100) };
}
