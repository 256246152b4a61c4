export interface Sequence {
  /** If `sql` does not name it. */
  readonly database?: string;
  readonly sql: string;
  readonly next: bigint;
  /** PostgreSQL's `last_value` is the value before `next`. */
  readonly isCalled?: boolean;
  readonly increment: bigint;
  readonly max: bigint;
}

export const rangeWidth = 100_003n;

/** Moves each ascending sequence to a range of its own, and leaves it at least half of its remaining values. */
export function spread<One extends Sequence>(sequences: readonly One[], round: number): One[] {
  return sequences.flatMap((sequence, at) => {
    const { next, increment, max } = sequence;
    const room = (max - next) / 2n;
    if (increment <= 0n || room <= 0n) return [];
    const fitting = sequences.filter((other) => other.next <= next + room / 2n);
    const largest = fitting.reduce((most, other) => (other.next > most ? other.next : most), next);
    const share = (next + room - largest) / BigInt(sequences.length + 1);
    const width = share < rangeWidth ? share : rangeWidth;
    const distance = largest - next + width * BigInt(at + 1) + (BigInt(101 * round) % (width || 1n));
    return distance < increment ? [] : [{ ...sequence, next: next + distance - (distance % increment) }];
  });
}
