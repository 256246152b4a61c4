/** Finds the values that a counter of the server has put into ordinary columns, as with `SET version = nextval(…)`. */
import type { RowChange } from '../../checker/outcome.ts';
import { rangeWidth, type Sequence } from './sequences.ts';

export interface Counters {
  sequences(): Promise<Sequence[]>;
  /** Whether a counter other than a sequence has produced it, as `txid_current()` or `UUID_SHORT()`. */
  hasIssued(value: bigint): boolean;
}

/** An application's own counter can reach a lower range by chance. */
const minStart = 1000n;

/** Adds their columns to `generated`. `spread` has the start of each sequence's own range. */
export async function withDrawnValues(
  changes: readonly RowChange[],
  spread: readonly Sequence[],
  counters: Counters,
): Promise<RowChange[]> {
  const ids = new Set(changes.flatMap(({ generated = [], after }) => generated.map((name) => String(after![name]))));
  const candidates = changes.map(({ before, after = {} }) =>
    Object.entries(after).flatMap(([name, value]) => {
      const isNewInteger = typeof value !== 'object' && value !== before?.[name] && /^\d{1,20}$/.test(String(value));
      return isNewInteger && !ids.has(String(value)) ? { name, value: BigInt(value) } : [];
    }),
  );
  const values = candidates.flat().map(({ value }) => value);
  const starts = spread.filter(
    ({ next }) => next >= minStart && values.some((one) => one >= next && one < next + rangeWidth),
  );
  // Reading the sequences takes too long to do for every execution.
  const current = starts.length === 0 ? [] : await counters.sequences();
  const ranges = starts.map(({ database, sql, next }) => ({
    start: next,
    end: current.find((one) => one.database === database && one.sql === sql)?.next ?? next,
  }));
  return changes.map((change, at) => {
    const drawn = candidates[at]!.filter(
      ({ value }) => counters.hasIssued(value) || ranges.some(({ start, end }) => value >= start && value < end),
    ).map(({ name }) => name);
    return drawn.length === 0 ? change : { ...change, generated: [...(change.generated ?? []), ...drawn] };
  });
}
