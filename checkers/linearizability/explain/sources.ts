import type { Value } from '../../history/operation.ts';
import type { Subproblem } from '../procedure.ts';
import { CellView, NO_VALUE } from './cell-view.ts';
import { indexInPart } from './cuts.ts';

/** An acknowledged operation, by its number in the history, that wrote a value of the counterexample. */
export interface Source {
  readonly op: number;
  readonly value: Value;
  /** The value that a swap replaced. Undefined for a write. */
  readonly replaced: Value | undefined;
  /** Nothing else can have produced the value. */
  readonly isOnly: boolean;
}

const maxSources = 3;

/**
 * Shrinking makes an operation indeterminate if its response is not needed for the contradiction. This finds those among
 * `maybe` that wrote a value which `core` observed, last observation first, and follows chains of swaps.
 */
export function sourcesOf(whole: Subproblem, core: readonly number[], maybe: readonly number[]): Source[] {
  const view = maybe.length === 0 ? undefined : CellView.of(whole);
  if (view === undefined) return [];
  const { part } = whole;
  const ownOf = (ops: readonly number[]) =>
    ops.map((op) => indexInPart(part, op)).filter((own) => part.definite[own] === 1);
  const acknowledged = ownOf(maybe);
  const wanted = new Set(
    ownOf(core)
      .reverse()
      .map((own) => view.finds(own)),
  );
  const sources: Source[] = [];
  for (const value of wanted) {
    const writer = acknowledged.findLast((own) => view.makes(own) === value);
    if (value === NO_VALUE || writer === undefined) continue;
    const found = view.finds(writer);
    sources.push({
      op: part.ops[writer]!,
      value: view.valueOf(value),
      replaced: found === NO_VALUE ? undefined : view.valueOf(found),
      isOnly: value !== view.initial && part.ops.every((_, own) => own === writer || view.makes(own) !== value),
    });
    if (sources.length === maxSources) break;
    wanted.add(found);
  }
  return sources;
}
