import { GONE, KEPT, MAYBE, type Part, weakened } from '../part.ts';
import type { Subproblem } from '../procedure.ts';
import { DROPPED } from '../search/class-table.ts';
import type { InSteps } from '../turns.ts';
import { type Classified, classified, type Laws } from './laws/laws.ts';

export function* classifyAndYield(subproblem: Subproblem): InSteps<Classified | undefined> {
  const known = classified(subproblem);
  yield;
  return known;
}

/** For each operation, the number of non-observers that overlap it in time. */
export function overlapping({ subproblem: { part }, classOf, observer }: Classified): Int32Array {
  const counts = new Int32Array(part.ops.length);
  let invoked = 0;
  let returned = 0;
  for (const event of part.events) {
    const op = event >>> 1;
    const changes = observer[classOf[op]!] === 1 ? 0 : 1;
    if ((event & 1) === 0) {
      counts[op] = -returned;
      invoked += changes;
    } else {
      counts[op]! += invoked;
      returned += changes;
    }
  }
  return counts;
}

export const definiteOf = (part: Part): number[] => Array.from(part.ops).filter((_, own) => part.definite[own] === 1);

export const withFates = (subproblem: Subproblem, fateOf: (op: number, own: number) => number): Subproblem => ({
  ...subproblem,
  part: weakened(subproblem.part, new Uint8Array(subproblem.part.ops.map(fateOf))),
});

/** Makes the chosen operations (by number in the history) indeterminate, and drops those that are observers. */
export function weakenChosen(
  { subproblem, classOf, observer }: Classified,
  chosen: (op: number) => boolean,
): Subproblem {
  return withFates(subproblem, (op, own) => {
    if (!chosen(op) || subproblem.part.definite[own] === 0) return KEPT;
    return observer[classOf[own]!] === 1 ? GONE : MAYBE;
  });
}

/** Drops indeterminate observers, and the indeterminate operations that the laws prove redundant. */
export function* withoutRedundant(subproblem: Subproblem, laws: Laws): InSteps<Subproblem> {
  const known = yield* classifyAndYield(subproblem);
  if (known === undefined) return subproblem;
  const fate = new Uint8Array(known.classOf.map((opClass) => (opClass === DROPPED ? GONE : KEPT)));
  for (const op of laws.redundant?.(known) ?? []) fate[op] = GONE;
  yield;
  if (!fate.includes(GONE)) return subproblem;
  const part = weakened(subproblem.part, fate);
  yield;
  return { ...subproblem, part };
}
