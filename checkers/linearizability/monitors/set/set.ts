import type { Value } from '../../../history/operation.ts';
import type { Decision, Procedure, Subproblem } from '../../procedure.ts';
import { contradiction, describeOp, type Illegal } from '../evidence.ts';
import { NONE } from '../id-index.ts';
import { type Intervals, intervalsOf } from '../intervals.ts';
import { type LevelConflict, Levels, UNPLACED } from '../levels.ts';
import { type Chain, chainOf } from './chain.ts';
import { type Contents, contentsOf } from './contents.ts';
import { SetElements } from './elements.ts';

/**
 * Decides a grow-only set that is read as a whole. Exact for all histories, in time linear in the number of operations
 * and the total length of the distinct lists that reads returned.
 *
 * The observed states form a chain, which forces the order (`Levels`): reads of the first state, first adds of the
 * elements that are new in the second, reads of the second, and so on. Definite adds of unread elements come after all
 * reads, and indeterminate ones can be omitted. One add suffices for each element. The one invoked first is best, since
 * all others can follow it: they change nothing, and like the first, need only follow the reads of states without their
 * element.
 */
export const setMonitor: Procedure = {
  name: 'set',
  decide(subproblem, checkpoint): Decision | undefined {
    const elements = new SetElements(subproblem);
    if (!elements.readAdds(checkpoint)) return undefined;
    const contents = contentsOf(subproblem, elements, checkpoint);
    if (contents === undefined || 'kind' in contents) return contents;
    const initial = subproblem.initial as readonly string[];
    const start = elements.ofAll(initial.map((text) => JSON.parse(text) as Value));
    const chain = chainOf(subproblem, elements, contents, start);
    if ('kind' in chain) return chain;
    checkpoint();
    return checkRealTime(subproblem, elements, contents, chain);
  },
};

function checkRealTime(subproblem: Subproblem, elements: SetElements, contents: Contents, chain: Chain): Decision {
  const intervals = intervalsOf(subproblem.part);
  const { of, first } = place(subproblem, elements, contents, chain);
  const levels = new Levels(2 * chain.reads.length, of, intervals);
  const last = levels.lastInvoked(first);
  const clash = levels.clash(last);
  if (clash !== undefined) return evidence(subproblem, elements, chain, clash, of);
  return {
    kind: 'linearizable',
    order: () => new Levels(levels.count, settled(of, first, last, intervals), intervals).order(),
  };
}

/**
 * Assigns levels: 2·s for a read of state s, and 2·s - 1 for an add of an element that first appears in it. `first` is
 * 0 for adds that follow another add of the same element.
 */
function place(
  { part }: Subproblem,
  { addedBy, count }: SetElements,
  contents: Contents,
  { reads, stateOf, firstState }: Chain,
) {
  const of = new Int32Array(part.ops.length).fill(UNPLACED);
  const first = new Uint8Array(part.ops.length).fill(1);
  const has = new Uint8Array(count);
  const behindAll = 2 * reads.length - 1;
  for (let op = 0; op < part.ops.length; op++) {
    const element = addedBy[op]!;
    if (element === NONE) {
      if (part.definite[op] === 1) of[op] = 2 * stateOf[contents.of[op]!]!;
      continue;
    }
    const state = firstState[element]!;
    const needed = state > 0 && has[element] === 0;
    has[element] = 1;
    if (!needed) first[op] = 0;
    if (needed || part.definite[op] === 1) of[op] = state === NONE ? behindAll : Math.max(0, 2 * state - 1);
  }
  return { of, first };
}

/**
 * Final levels for the linearization. A repeated add moves up to the first level, at or above its own, by which some
 * operation was invoked at least as late as it.
 */
function settled(of: Int32Array, first: Uint8Array, last: Int32Array, { call }: Intervals): Int32Array {
  const levels = of.slice();
  let level = 0;
  for (let op = 0; op < of.length; op++) {
    while (level < last.length - 1 && (last[level]! < 0 || call[last[level]!]! < call[op]!)) level++;
    if (of[op] !== UNPLACED && first[op] === 0) levels[op] = Math.max(of[op]!, level);
  }
  return levels;
}

function evidence(
  subproblem: Subproblem,
  { addedBy }: SetElements,
  { reads }: Chain,
  { early, late }: LevelConflict,
  level: Int32Array,
): Illegal {
  const before = describeOp(subproblem, late);
  const after = describeOp(subproblem, early);
  const core = [early, late];
  const add = (op: number): boolean => addedBy[op] !== NONE;
  if (!add(late)) {
    const clash = add(early) ? 'has an element before any add of it had started' : `has more than ${after} found later`;
    const when = add(early) ? `: the first add was ${after}` : ', but elements are never removed';
    return contradiction(core, `${before} ${clash}${when}`);
  }
  if (!add(early)) return contradiction(core, `${after} misses the element added by ${before}`);
  const read = reads[(level[early]! + 1) / 2]!;
  const why = `${describeOp(subproblem, read)} has the element first added by ${after}, but misses the one added earlier by ${before}`;
  return contradiction([...core, read], why);
}
