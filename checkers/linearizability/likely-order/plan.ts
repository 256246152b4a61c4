import { orderHintOf } from '../../models/optional-members.ts';
import type { ClassTable } from '../search/class-table.ts';
import type { Window } from '../search/window.ts';

/** The order in which the definite operations of a window are tried. */
export interface Plan {
  readonly targets: readonly number[];
  /** By operation: the position of its invocation. */
  readonly calls: Int32Array;
  /** By operation: it takes effect just after this position at the latest. Within its interval, and ascending in `targets`. */
  readonly deadlines: Int32Array;
  /** By operation; `NaN` if it has none. */
  readonly hints: Float64Array;
  /** By operation: 1 if it never changes the object. */
  readonly readOnly: Uint8Array;
}

/** Follows the hints as far as real time allows, and otherwise the order of the returns. */
export function planOf(
  { ops, events, classOf, slots }: Window,
  { model, inputs, seen, observer, narrowing }: ClassTable,
): Plan {
  const calls = new Int32Array(ops.length);
  const deadlines = new Int32Array(ops.length);
  for (const [at, event] of events.entries()) {
    if ((event & 1) === 0) calls[event >>> 1] = at;
    else deadlines[event >>> 1] = at - 1;
  }
  const hints = Float64Array.from(classOf, (id) => orderHintOf(model, inputs[id], seen[id]) ?? Number.NaN);
  const readOnly = Uint8Array.from(classOf, (id) => (narrowing[id] ? 1 : observer[id]!));
  const definite = Array.from(ops.keys()).filter((op) => slots[op]! >= 0);
  const hinted = definite.filter((op) => !Number.isNaN(hints[op]));
  // A read with the revision of an update comes after it.
  hinted.sort((a, b) => hints[a]! - hints[b]! || readOnly[a]! - readOnly[b]! || deadlines[a]! - deadlines[b]!);
  let latest = events.length;
  for (const op of hinted.toReversed()) {
    latest = Math.min(latest, deadlines[op]!);
    deadlines[op] = Math.max(latest, calls[op]!);
  }
  const targets = [...hinted, ...definite.filter((op) => Number.isNaN(hints[op]))];
  return { targets: targets.sort((a, b) => deadlines[a]! - deadlines[b]!), calls, deadlines, hints, readOnly };
}
