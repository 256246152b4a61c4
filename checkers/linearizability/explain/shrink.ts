import type { Subproblem } from '../procedure.ts';
import { ClassTable } from '../search/class-table.ts';
import type { InSteps } from '../turns.ts';
import type { Decider } from './decider.ts';
import { classified, type Laws } from './laws/laws.ts';
import { Shrinker } from './shrinker.ts';

/** A small subproblem that is illegal for the same reason as the one it was derived from. */
export interface Shrunk {
  /** Its definite operations contradict each other, whatever the indeterminate ones did. */
  readonly subproblem: Subproblem;
  /** The operation, by number in the history, that determines the starting state. */
  readonly anchor: number | undefined;
  /** The state right after the anchor, formatted by the model; `undefined` if it only approximates the actual state. */
  readonly anchored: string | undefined;
  /** The set elements or registers that the subproblem was projected onto, if any. */
  readonly facets: readonly string[] | undefined;
  /** True if no single further step keeps it illegal; false if the decider's budget ran out. */
  readonly minimal: boolean;
}

export interface ShrinkOptions {
  /** Parts with more definite operations than this have their prefix truncated first. */
  readonly truncateAbove?: number;
}

/** Offset from the end, in operations, of the first attempt to truncate the history's prefix. */
const startDistance = 4;

/** Truncation is tried again if more definite operations than this remain, or more than twice as many in total. */
const maxSimpleSize = 3;

/** Candidates share one class table, unless it might be so large that each test would pay for it. */
const maxOpsForSharedClasses = 500;

/**
 * Shrinks an illegal subproblem using only steps that never make a legal one illegal:
 * - an observer is removed, since it changed nothing;
 * - any other definite operation becomes indeterminate: it may have taken effect at any time, or never;
 * - the model's laws remove indeterminate operations, facets of the object, and the prefix before a known state.
 *
 * Plain removal would be unsound: any read is illegal without its write. The contradiction that remains here was
 * already present in the whole history.
 *
 * `core` lists operations, by number in the history, that probably keep the part illegal when all others are
 * indeterminate. It is tried first, so that a long history shrinks as fast as a short one. Otherwise, reducing n
 * operations to c takes about `2c·log n` tests, the first few of them as large as the part.
 */
export function* shrink(
  subproblem: Subproblem,
  core: readonly number[],
  laws: Laws,
  decider: Decider,
  { truncateAbove = 48 }: ShrinkOptions = {},
): InSteps<Shrunk> {
  const isShort = subproblem.part.ops.length <= maxOpsForSharedClasses;
  const start = isShort ? { ...subproblem, classes: ClassTable.of(subproblem) } : subproblem;
  const shrinking = new Shrinker(start, laws, decider);
  if (core.length > 0) yield* shrinking.keepCore(new Set(core));
  yield* shrinking.prune();
  if (shrinking.definite.length > truncateAbove) yield* shrinking.truncatePrefix(startDistance);
  yield* shrinking.reduceFacets();
  yield* shrinking.reduce();
  if (shrinking.size > maxSimpleSize || shrinking.subproblem.part.ops.length > 2 * maxSimpleSize) {
    yield* shrinking.truncatePrefix(1);
    yield* shrinking.reduce();
  }
  yield* shrinking.restoreStart();
  const { anchor, facets } = shrinking;
  const anchored =
    anchor === undefined || laws.startIsState === false ? undefined : stateAfter(shrinking.subproblem, anchor);
  return { subproblem: shrinking.subproblem, anchor, anchored, facets, minimal: !decider.exhausted };
}

/** The state after applying the anchor to the initial state, formatted by the model. */
function stateAfter(subproblem: Subproblem, anchor: number): string | undefined {
  const known = classified(subproblem);
  if (known === undefined) return undefined;
  const opClass = known.classOf[subproblem.part.ops.indexOf(anchor)]!;
  const step = subproblem.model.step(subproblem.initial, known.inputs[opClass], known.seen[opClass]);
  return step.legal ? subproblem.model.show(step.state) : undefined;
}
