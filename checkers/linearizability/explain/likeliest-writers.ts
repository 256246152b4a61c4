import { OK } from '../../history/outcome-codes.ts';
import type { Subproblem } from '../procedure.ts';
import { classified, operationsOf } from './laws/laws.ts';

/**
 * The indeterminate operations of a shrunk subproblem, by number in the history, adjusted to those a reader would
 * expect.
 *
 * Shrinking keeps the earliest of several identical calls (`redundantWriters`). A write that returned long ago is an
 * implausible source for a read's value, so it is replaced by the latest identical call that started before the read
 * returned. The subproblem stays illegal, because a later call has fewer points at which it can take effect.
 */
export function likeliestWriters(whole: Subproblem, shrunk: Subproblem): number[] {
  const { history, model, part } = shrunk;
  const named = new Set(Array.from(part.ops).filter((_, own) => part.definite[own] === 0));
  const known = named.size === 0 ? undefined : classified(shrunk);
  if (known === undefined || model.effect === undefined) return [...named];
  const effectOf = (own: number) => model.effect!(known.inputs[known.classOf[own]!], known.seen[known.classOf[own]!]);
  const { definite, unknown } = operationsOf(known);
  const waiting = new Set(definite);
  const taken = new Set(part.ops);
  for (const own of unknown) {
    const op = part.ops[own]!;
    const made = effectOf(own);
    if (history.outcome[op] !== OK || made === undefined || !('makes' in made)) continue;
    const needing = [...waiting].find((other) => {
      const effect = effectOf(other);
      return effect !== undefined && 'needs' in effect && effect.needs === made.makes;
    });
    if (needing === undefined) continue;
    waiting.delete(needing);
    const until = history.completedAt[part.ops[needing]!]!;
    const likeliest = whole.part.ops.findLast(
      (other) => other > op && history.invokedAt[other]! < until && !taken.has(other) && areEqual(whole, op, other),
    );
    if (likeliest === undefined) continue;
    named.delete(op);
    named.add(likeliest);
    taken.add(likeliest);
  }
  return [...named].sort((a, b) => a - b);
}

/** Whether two operations are the same call with the same result. */
const areEqual = ({ history: { f, key, input, outcome, result } }: Subproblem, a: number, b: number): boolean =>
  [f, key, input, outcome, result].every((column) => column[a] === column[b]);
