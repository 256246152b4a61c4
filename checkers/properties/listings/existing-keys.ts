import { firstIndex } from '../common/first-index.ts';
import type { KeyStates, Span } from './key-states.ts';

interface Presence extends Span {
  /** The position of the key among all keys. */
  readonly rank: number;
}

/** Finds the keys that certainly existed at some moment of a window, without visiting those that were long deleted. */
export class ExistingKeys {
  /** In order of their start. */
  readonly #presences: readonly Presence[];
  /** A binary heap whose leaves are the ends of the presences, and whose other nodes have the latest end below them. */
  readonly #latestEnd: Float64Array;
  readonly #leaves: number;

  /** O(n log n) for n changes. */
  constructor(states: readonly KeyStates[]) {
    const presences = states.flatMap((ofKey, rank) => ofKey.certainlyPresent().map((span) => ({ ...span, rank })));
    this.#presences = presences.sort((a, b) => a.from - b.from);
    this.#leaves = 2 ** Math.ceil(Math.log2(presences.length + 1));
    const ends = new Float64Array(2 * this.#leaves).fill(-Infinity);
    for (const [at, { until }] of presences.entries()) ends[this.#leaves + at] = until;
    for (let node = this.#leaves - 1; node > 0; node--) ends[node] = Math.max(ends[2 * node]!, ends[2 * node + 1]!);
    this.#latestEnd = ends;
  }

  /** Their ranks, ascending, or undefined if there are more than `limit`. O(log n) for each key that it finds. */
  during({ from, until }: Span, limit: number): number[] | undefined {
    const started = firstIndex(this.#presences, (presence) => presence.from > until);
    const ranks = new Set<number>();
    const visit = (node: number, first: number, width: number): void => {
      if (first >= started || this.#latestEnd[node]! < from || ranks.size > limit) return;
      if (width === 1) ranks.add(this.#presences[first]!.rank);
      else {
        visit(2 * node, first, width / 2);
        visit(2 * node + 1, first + width / 2, width / 2);
      }
    };
    visit(1, 0, this.#leaves);
    return ranks.size > limit ? undefined : [...ranks].sort((a, b) => a - b);
  }
}
