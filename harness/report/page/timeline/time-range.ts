import type { Operations } from '../../data/operations.ts';
import type { Report } from '../../data/report.ts';
import { clamped, type View } from '../view.ts';
import type { TimelineState } from './link.ts';

/** The time range that a timeline state shows. */
export const viewOf = ({ fromNs, toNs }: TimelineState, endNs: number): View =>
  clamped(fromNs === undefined || toNs === undefined ? { fromNs: 0, toNs: endNs } : { fromNs, toNs }, endNs);

/** A view around an operation: wide enough for context, narrow enough to read its label. */
export function viewAround(row: number, { columns }: Operations, endNs: Float64Array, runEndNs: number): View {
  const startNs = columns.invokedNs[row]!;
  const lengthNs = endNs[row]! - startNs;
  const width = Math.max(lengthNs * 12, runEndNs / 2000, 2_000_000);
  const middle = startNs + Math.min(lengthNs, width / 2) / 2;
  return clamped({ fromNs: middle - width / 2, toNs: middle + width / 2 }, runEndNs);
}

/** The last of these rows that is inside the view, or else the last of all. */
export function lastWithin({ fromNs, toNs }: View, { columns }: Operations, rows: Int32Array): number | undefined {
  const isWithin = (row: number): boolean => columns.invokedNs[row]! >= fromNs && columns.invokedNs[row]! <= toNs;
  return rows.findLast(isWithin) ?? rows.at(-1);
}

/** The window of the violation. Undefined if there is none, or if it has no time, as with replicas that differ. */
export function openingViewOf({ verdict, endNs }: Report): View | undefined {
  if (verdict?.diagnosis === undefined) return undefined;
  const { operations, affected, story, window } = verdict.diagnosis;
  // The first line of a story only describes the cluster.
  const hasTime = operations.length > 0 || affected.count > 0 || story.length > 1;
  return hasTime ? clamped(window, endNs) : undefined;
}

/** A view of the whole violation; undefined if there is none. */
export function violationViewOf(
  { verdict, endNs: runEndNs }: Report,
  { columns }: Operations,
  endNs: Float64Array,
  involved: Int32Array,
): View | undefined {
  if (verdict?.diagnosis !== undefined) return clamped(verdict.diagnosis.window, runEndNs);
  const first = involved[0];
  const last = involved.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const fromNs = columns.invokedNs[first]!;
  const toNs = endNs[last]!;
  const margin = Math.max((toNs - fromNs) * 0.15, 1_000_000);
  return clamped({ fromNs: fromNs - margin, toNs: toNs + margin }, runEndNs);
}
