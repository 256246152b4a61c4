import { ABSENT, type History } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import type { SetElement } from './set-element.ts';

const quantiles = ['0', '0.5', '0.95', '0.99', '1'] as const;

const maxListedElements = 1000;

/** The statistics of Jepsen's `set-full`, which pools the reads of all nodes. */
export interface Stability {
  /** Elements that are in the last read to start, and in all final reads. */
  readonly stable: number;
  /** Elements that a final read lacks, or a read that started after they were known and after all reads with them. */
  readonly lost: number;
  /** All other elements with an add. */
  readonly neverRead: number;
  /** Stable elements with a latency above 0. */
  readonly stale: number;
  /** The first 1,000 elements of each of these three kinds. */
  readonly elements: Readonly<Record<'lost' | 'neverRead' | 'stale', readonly Value[]>>;
  /** By quantile, in whole milliseconds. Absent if no element is stable. */
  readonly stableLatenciesMs?: Readonly<Record<(typeof quantiles)[number], number>>;
}

/**
 * An element is known once its add is acknowledged or a read with it completes. Its stable latency lasts from then until
 * just after the start of the last read without it.
 */
export class StabilityTally {
  private readonly history: History;
  private readonly latencies: number[] = [];
  private readonly elements: Record<keyof Stability['elements'], Value[]> = { lost: [], neverRead: [], stale: [] };

  constructor(history: History) {
    this.history = history;
  }

  /** `reads` are the successful reads of the element's set, in order of invocation. */
  add(element: SetElement, value: Value, reads: readonly number[]): void {
    const { history, elements } = this;
    const { addedBy, acknowledgedBy, seenBy, lastPresent, lastGap, isLost } = element;
    if (addedBy === ABSENT) return;
    // A read that completed before the add started does not lack the element.
    let lastAbsent = reads.length - 1;
    while (lastAbsent > lastPresent && history.precedes(reads[lastAbsent]!, addedBy) && seenBy !== ABSENT) lastAbsent--;
    const witnesses = [acknowledgedBy, seenBy].filter((op) => op !== ABSENT);
    if (isLost || lastAbsent > lastPresent || seenBy === ABSENT) {
      const isGone = isLost || (reads.length > 0 && witnesses.some((op) => history.precedes(op, reads[lastAbsent]!)));
      elements[isGone ? 'lost' : 'neverRead'].push(value);
      return;
    }
    const knownNs = Math.min(...witnesses.map((op) => history.completedNs[op]!));
    const stableNs = lastGap === ABSENT ? 0 : history.invokedNs[reads[lastGap]!]! + 1;
    const latency = Math.floor(Math.max(0, stableNs - knownNs) / 1e6);
    this.latencies.push(latency);
    if (latency > 0) elements.stale.push(value);
  }

  result(): Stability {
    const { lost, neverRead, stale } = this.elements;
    const latencies = this.latencies.toSorted((a, b) => a - b);
    const stable = latencies.length;
    const listed = (values: readonly Value[]): Value[] => values.slice(0, maxListedElements);
    const entries = quantiles.map((q) => [q, latencies[Math.min(stable - 1, Math.floor(stable * Number(q)))]!]);
    return {
      stable,
      lost: lost.length,
      neverRead: neverRead.length,
      stale: stale.length,
      elements: { lost: listed(lost), neverRead: listed(neverRead), stale: listed(stale) },
      ...(stable > 0 && { stableLatenciesMs: Object.fromEntries(entries) }),
    };
  }
}
