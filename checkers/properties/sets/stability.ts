import { ABSENT, type History } from '../../history/history.ts';
import type { Sightings } from './element-sightings.ts';

const quantiles = ['0', '0.5', '0.95', '0.99', '1'] as const;

/** The statistics of Jepsen's `set-full`, which pools the reads of all nodes. */
export interface Stability {
  /** Elements that are in the last read to start. */
  readonly stable: number;
  /** Elements that a read lacks which started after they were known, and after all reads that have them. */
  readonly lost: number;
  /** All other elements with an add. */
  readonly neverRead: number;
  /** Stable elements with a latency above 0. */
  readonly stale: number;
  /** By quantile, in whole milliseconds. Absent if no element is stable. */
  readonly stableLatenciesMs?: Readonly<Record<(typeof quantiles)[number], number>>;
}

/**
 * An element is known once its add is acknowledged or a read with it completes. Its stable latency lasts from then until
 * just after the start of the last read without it.
 */
export function stabilityOf(history: History, elements: readonly Sightings[]): Stability {
  const added = elements.filter(({ add }) => add !== ABSENT);
  const latencies: number[] = [];
  let lost = 0;
  for (const { acknowledged, firstPresent, lastPresent, lastAbsent } of added) {
    const witnesses = [acknowledged, firstPresent].filter((op) => op !== ABSENT);
    if (lastPresent > lastAbsent) {
      const knownNs = Math.min(...witnesses.map((op) => history.completedNs[op]!));
      const stableNs = lastAbsent === ABSENT ? 0 : history.invokedNs[lastAbsent]! + 1;
      latencies.push(Math.floor(Math.max(0, stableNs - knownNs) / 1e6));
    } else if (lastAbsent !== ABSENT && witnesses.some((op) => history.precedes(op, lastAbsent))) lost++;
  }
  latencies.sort((a, b) => a - b);
  const stable = latencies.length;
  const counts = { stable, lost, neverRead: added.length - stable - lost, stale: latencies.filter(Boolean).length };
  if (stable === 0) return counts;
  const entries = quantiles.map((q) => [q, latencies[Math.min(stable - 1, Math.floor(stable * Number(q)))]!]);
  return { ...counts, stableLatenciesMs: Object.fromEntries(entries) };
}
