import type { Subproblem } from '../../procedure.ts';
import { contradiction, describeOp, type Illegal } from '../evidence.ts';
import type { Intervals } from '../intervals.ts';
import type { Stop } from './count.ts';
import { IRRELEVANT, OBSERVES, PINNED, type Tally, UNIT } from './tally.ts';

/** A few operations that contradict each other, whatever all others add. */
export function plainEvidence(subproblem: Subproblem, tally: Tally, intervals: Intervals): Illegal | undefined {
  const ordered = decreasingTotal(subproblem, tally) ?? overlapping(subproblem, tally);
  if (ordered !== undefined) return ordered;
  const op = firstOutOfBounds(subproblem, tally);
  return op === undefined ? undefined : outOfBounds(subproblem, tally, intervals, op);
}

function firstOutOfBounds({ part }: Subproblem, { kind, before, after, delta }: Tally): number | undefined {
  let started = 0;
  let returned = 0;
  for (const event of part.events) {
    const op = event >>> 1;
    const isReturn = (event & 1) === 1;
    const hasTotal = kind[op] === OBSERVES || kind[op] === PINNED;
    if (hasTotal && (isReturn ? after[op]! > started : before[op]! < returned)) return op;
    if (isReturn) returned += delta[op]!;
    else started += delta[op]!;
  }
  return undefined;
}

/** The operation observed less than was added before it started, or more than all adds started before it returned. */
function outOfBounds(
  subproblem: Subproblem,
  { before, delta }: Tally,
  { call, ret }: Intervals,
  op: number,
): Illegal | undefined {
  const { definite } = subproblem.part;
  const certain: number[] = [];
  let lowerBound = 0;
  let upperBound = 0;
  for (let add = 0; add < delta.length && call[add]! < ret[op]!; add++) {
    if (add === op || delta[add] === 0) continue;
    upperBound += delta[add]!;
    if (definite[add] === 0 || ret[add]! > call[op]! || lowerBound > before[op]!) continue;
    certain.push(add);
    lowerBound += delta[add]!;
  }
  if (lowerBound > before[op]!) {
    const why = `${describeOp(subproblem, op)} shows less than the sum of the ${certain.length} adds that had returned before it began`;
    return contradiction([...certain, op], why);
  }
  if (upperBound >= before[op]!) return undefined;
  return contradiction(
    [op],
    `${describeOp(subproblem, op)} shows more than the sum of all adds that had begun by then`,
  );
}

/** Finds an operation that observed a smaller total than an earlier one did. */
function decreasingTotal(subproblem: Subproblem, { kind, before, after }: Tally): Illegal | undefined {
  let highest = -1;
  for (const event of subproblem.part.events) {
    const op = event >>> 1;
    if (kind[op] === IRRELEVANT || kind[op] === UNIT) continue;
    if ((event & 1) === 0 && highest >= 0 && before[op]! < after[highest]!) {
      const why = `${describeOp(subproblem, highest)} had returned before ${describeOp(subproblem, op)} began, which shows a smaller total`;
      return contradiction([highest, op], why);
    }
    if ((event & 1) === 1 && (highest < 0 || after[op]! > after[highest]!)) highest = op;
  }
  return undefined;
}

/**
 * Finds two adds whose ranges overlap, or an add that skips over a total that another operation observed. O(n log n).
 */
function overlapping(subproblem: Subproblem, { kind, before, after }: Tally): Illegal | undefined {
  const observing = [...subproblem.part.ops.keys()].filter((op) => kind[op] !== IRRELEVANT && kind[op] !== UNIT);
  observing.sort((a, b) => before[a]! - before[b]! || after[a]! - after[b]!);
  let widest = -1;
  for (const op of observing) {
    if (widest >= 0 && before[op]! < after[widest]!) {
      const why = `the totals of ${describeOp(subproblem, widest)} and ${describeOp(subproblem, op)} contradict each other`;
      return contradiction([widest, op], why);
    }
    if (kind[op] === PINNED && (widest < 0 || after[op]! > after[widest]!)) widest = op;
  }
  return undefined;
}

/** Uses all definite operations started by then as the core, since later ones cannot help. */
export function prefixEvidence(
  subproblem: Subproblem,
  { kind }: Tally,
  { call }: Intervals,
  { op, at }: Stop,
): Illegal {
  const { definite } = subproblem.part;
  const core: number[] = [];
  for (let other = 0; other < kind.length && call[other]! <= at; other++) {
    if (definite[other] === 1 && kind[other] !== IRRELEVANT) core.push(other);
  }
  return contradiction(
    core,
    `no order of the ${core.length} operations that had begun by then explains ${describeOp(subproblem, op)}`,
  );
}
