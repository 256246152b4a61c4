import { FAILED } from '../../history/history.ts';
import type { Part } from '../part.ts';
import type { Subproblem } from '../procedure.ts';
import { DROPPED } from '../search/class-table.ts';
import { indexInPart } from './cuts.ts';
import { classified } from './laws/laws.ts';
import { exhaustive } from './states.ts';

/**
 * A subproblem with failed operations added back. Parts omit them because they never take effect, but they matter for
 * explanations. Until its failure was reported, such an operation was pending and might have taken effect. And a client
 * that reports a timeout as a failure is the usual cause of a value that was apparently never written.
 */
export interface WithFailures {
  readonly subproblem: Subproblem;
  /** By number in the part: 1 for an operation that failed. */
  readonly failed: Uint8Array;
}

/**
 * The failed operations on the object that started before `moment` and would have changed it, by number in the history.
 */
export function failuresBefore(subproblem: Subproblem, moment: number): number[] {
  const { history, part, model } = subproblem;
  const found: number[] = [];
  const { outcome, invokedAt } = history;
  for (let op = outcome.indexOf(FAILED); op >= 0 && invokedAt[op]! < moment; op = outcome.indexOf(FAILED, op + 1)) {
    if (indexInPart(part, op) >= 0) continue;
    if ((model.partition === 'whole' && history.part === undefined) || (history.part ?? history.key)[op] === part.key)
      found.push(op);
  }
  return mutating(subproblem, found);
}

/** Filters `ops` to those that would change the object if they took effect. Empty if the model refuses one. */
function mutating(subproblem: Subproblem, ops: readonly number[]): number[] {
  const part: Part = {
    key: subproblem.part.key,
    ops: Int32Array.from(ops),
    definite: new Uint8Array(ops.length),
    events: Int32Array.from(ops, (_, own) => 2 * own),
  };
  const known = classified({ ...subproblem, part }, exhaustive);
  return known === undefined ? [] : ops.filter((_, own) => known.classOf[own] !== DROPPED);
}

/** Inserts the given failed operations into the subproblem as if they had returned. O(events). */
export function withFailures(subproblem: Subproblem, failures: readonly number[]): WithFailures {
  const { history, part } = subproblem;
  const ops = new Int32Array(part.ops.length + failures.length);
  ops.set(part.ops);
  ops.set(failures, part.ops.length);
  ops.sort();
  const definite = new Uint8Array(ops.length).fill(1);
  const failed = new Uint8Array(ops.length).fill(1);
  const numbers = new Int32Array(part.ops.length);
  for (let own = 0, op = 0; own < part.ops.length; own++) {
    while (ops[op] !== part.ops[own]) op++;
    numbers[own] = op;
    definite[op] = part.definite[own]!;
    failed[op] = 0;
  }
  const added = Array.from(failed.keys())
    .filter((op) => failed[op] === 1)
    .flatMap((op) => [
      { event: 2 * op, at: history.invokedAt[ops[op]!]! },
      { event: 2 * op + 1, at: history.completedAt[ops[op]!]! },
    ])
    .sort((a, b) => a.at - b.at);
  const events = new Int32Array(part.events.length + added.length);
  let next = 0;
  let filled = 0;
  for (const event of part.events) {
    const op = part.ops[event >>> 1]!;
    const at = (event & 1) === 0 ? history.invokedAt[op]! : history.completedAt[op]!;
    while (next < added.length && added[next]!.at < at) events[filled++] = added[next++]!.event;
    events[filled++] = 2 * numbers[event >>> 1]! + (event & 1);
  }
  while (next < added.length) events[filled++] = added[next++]!.event;
  return { subproblem: { ...subproblem, part: { key: part.key, ops, definite, events } }, failed };
}
