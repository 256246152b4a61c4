import type { Procedure, Subproblem } from '../procedure.ts';
import { type Blocks, blocksOf, findBlockConflict } from './blocks.ts';
import type { Conflict } from './conflict.ts';
import { denied, unreplaced } from './denied.ts';
import { Evidence } from './evidence.ts';
import { explainConflict } from './explain-conflict.ts';
import { type Extent, extentOf } from './extent.ts';
import type { Illegal } from './illegal.ts';
import { readCell } from './reading.ts';
import { type Segments, segmentsOf } from './segments.ts';
import { witness } from './witness.ts';

/**
 * Decides a register or compare-and-set register (`Model.cell`) in which every value has one possible writer and
 * differs from the initial value. Every read then identifies the write that it observed, and the values' zones in time
 * decide (Gibbons and Korach, "Testing shared memories", 1997, section 4, extended to compare-and-set and indeterminate
 * operations). O(events). Uses 13 bytes per operation, 34 with compare-and-sets, and 18 more if some were denied or the
 * order is requested.
 *
 * A compare-and-set that reported a mismatch adds a constraint that zones do not capture. A part that is illegal
 * without it stays illegal. Otherwise, the part is legal if the order built for the rest has a valid point for every
 * such operation, and illegal if one lies entirely within the period in which its expected value was held. Any other
 * case is left to the search.
 */
export const zones: Procedure = {
  name: 'zones',
  decide(subproblem, checkpoint) {
    const finding = checkZones(subproblem, extentOf(subproblem), checkpoint);
    switch (finding?.kind) {
      case 'legal':
        return { kind: 'linearizable', order: () => orderOf(subproblem) };
      case 'illegal':
        return { kind: 'illegal', ...explainConflict(new Evidence(subproblem, finding), finding.conflict) };
      default:
        return undefined;
    }
  },
};

/** The result of the zones check, with the intermediate data needed for explanations. */
export type Finding =
  | { readonly kind: 'legal'; readonly blocks: Blocks; readonly order: Int32Array | undefined }
  | Illegal;

export function checkZones(subproblem: Subproblem, extent: Extent, checkpoint: () => void): Finding | undefined {
  const cell = readCell(subproblem, extent, checkpoint);
  if (cell === undefined) return undefined;
  const segments = segmentsOf(cell, checkpoint);
  if (segments.conflict !== undefined) return illegal(segments.conflict, segments);
  const { part } = subproblem;
  const blocks = blocksOf(part, extent, segments, checkpoint);
  if (blocks.conflict !== undefined) return illegal(blocks.conflict, segments, blocks);
  const conflict = findBlockConflict(part, extent, blocks, checkpoint);
  if (conflict !== undefined) return illegal(conflict, segments, blocks);
  if (!cell.denials) return { kind: 'legal', blocks, order: undefined };
  return withDenials(subproblem, extent, blocks, checkpoint);
}

function withDenials(
  subproblem: Subproblem,
  extent: Extent,
  blocks: Blocks,
  checkpoint: () => void,
): Finding | undefined {
  const { order, stuck } = witness(subproblem.part, extent, blocks, checkpoint);
  if (order !== undefined) return { kind: 'legal', blocks, order };
  const conflict = denied(subproblem, blocks, checkpoint) ?? unreplaced(subproblem, blocks, stuck, checkpoint);
  return conflict && illegal(conflict, blocks.segments, blocks);
}

const illegal = (conflict: Conflict, segments: Segments, blocks?: Blocks): Illegal => ({
  kind: 'illegal',
  conflict,
  segments,
  blocks,
});

/** Repeats the check, so that nothing has to be retained for callers that never request the order. */
function orderOf(subproblem: Subproblem): Int32Array {
  const order = explainedBefore(subproblem, subproblem.part.events.length);
  if (order === undefined) throw new Error('expected a linearization for a part that zones found legal, got none');
  return order;
}

/**
 * A linearization of the first `end` events of a part, as if nothing had been recorded after them; `undefined` if zones
 * find none. O(events).
 */
export function explainedBefore(subproblem: Subproblem, end: number): Int32Array | undefined {
  const extent = extentOf(subproblem, end);
  const finding = checkZones(subproblem, extent, unlimited);
  if (finding?.kind !== 'legal') return undefined;
  return finding.order ?? witness(subproblem.part, extent, finding.blocks, unlimited).order;
}

const unlimited = (): void => {};
