import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, finiteNumber } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { withRefusalsFailed } from '../../framework/results.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { noteUnansweredFinalReads } from '../../framework/unanswered-reads.ts';
import { FAILED, type History, NEVER, OK } from '../../history/history.ts';
import { pass, undecided } from '../../verdict.ts';
import { counterOperations, deltaOf, totalAdded, totalRead } from './counter-operations.ts';
import { FixedPoint } from './fixed-point.ts';

/** Options of the counter checkers. */
export interface CounterOptions {
  /** The total before the first operation. Default: 0. */
  readonly initial?: number;
}

const spec: PropertySpec = {
  name: 'counter-bounds',
  ...counterOperations,
  summary: 'add and read: every read is within the bounds set by the adds so far; --initial NUMBER',
  promise: 'counters add up',
  prefixClosed: true,
  perKey: true,
  counterexample: 'counter',
};

/**
 * Checks that every read of a counter lies within the bounds set by the additions so far.
 *
 * Jepsen's `counter` is the increment-only case. For a total returned by an operation with interval [i, c]:
 *
 * - the lower bound is initial + positive additions completed before i + negative additions possibly started before c;
 * - the upper bound is the same with the signs swapped.
 *
 * An addition has possibly started once invoked, unless it failed, and is completed at its `ok`. The total returned by an
 * `add` includes that addition.
 *
 * Detects: lost, duplicated and phantom additions that exceed these bounds. Does not detect totals that are individually
 * possible but contradict each other (two reads out of order); linearizability with the `counter` model does.
 *
 * Runs in O(n log n) time. Each key is a separate counter; one that was written but never read prevents a pass.
 *
 * @example
 * import { counterBounds, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"add","value":2}
 * {"process":0,"type":"ok","f":"add","value":2}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":1}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(counterBounds().check(read.history, limits).verdict.kind); // violation
 */
export function counterBounds(options: CounterOptions = {}): Checker {
  checkOptions('counterBounds', options, { initial: finiteNumber });
  const { initial = 0 } = options;
  return property(spec, (recorded, budget, { violations, skipped }) => {
    const history = withRefusalsFailed(recorded, spec.writes);
    const notes = new Notes(history);
    noteUnansweredFinalReads(history, spec.reads, notes);
    budget.claim(96 * history.length);
    let totals = 0;
    let unread: string | undefined;
    const outOfBounds: (Bounds & { readonly key: number })[] = [];
    for (const { key, operations } of byKey(history)) {
      const steps = stepsOf(history, operations, initial, { budget, skipped, notes });
      const observed = steps.filter(({ total }) => total !== undefined).length;
      totals += observed;
      if (observed === 0 && steps.length > 0) unread ??= `the counter${ofKey(history, key)} was written and never read`;
      for (const bounds of skipped.key(() => exceededBounds(history, steps, initial)) ?? [])
        outOfBounds.push({ ...bounds, key });
    }
    outOfBounds.sort((a, b) => history.completedAt[a.op]! - history.completedAt[b.op]!);
    for (const { op, key, total, low, high } of outOfBounds) {
      const subject = `${history.names.get(history.f[op]!) === 'read' ? 'a read' : 'an add'}${ofKey(history, key)}`;
      const why = `${subject} shows ${total}, but only ${low} to ${high} is possible`;
      violations.add(total < low ? 'too-low' : 'too-high', op, () => ({ why, operations: [op] }));
    }
    const details = { totals, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    const undecidedReason = totals === 0 ? 'no operation returned a total' : unread;
    return { verdict: undecidedReason === undefined ? pass : undecided(undecidedReason), details };
  });
}

/** An add that may have taken effect, or a successful read, whose `delta` is 0. */
interface Step {
  readonly op: number;
  readonly delta: number;
  readonly total: number | undefined;
}

/** A total that an operation returned, and the range that it had to be in. */
interface Bounds {
  readonly op: number;
  readonly total: number;
  readonly low: number;
  readonly high: number;
}

function stepsOf(
  history: History,
  operations: Int32Array,
  initial: number,
  { budget, skipped, notes }: { readonly budget: Budget; readonly skipped: Skipped; readonly notes: Notes },
): Step[] {
  const add = history.names.find('add');
  const read = history.names.find('read');
  const steps: Step[] = [];
  const note = (op: number): void => {
    const outcome = history.outcome[op];
    if (history.f[op] === read && outcome === OK) steps.push({ op, delta: 0, total: totalRead(history, op, initial) });
    if (history.f[op] !== add) return;
    const delta = deltaOf(history, op, notes);
    if (outcome !== FAILED) steps.push({ op, delta, total: outcome === OK ? totalAdded(history, op) : undefined });
  };
  for (const op of operations) {
    budget.step();
    skipped.operation(op, note);
  }
  return steps;
}

/** Replays one counter's invocations and completions in order. @throws CannotCheck if the sums cannot be exact */
function exceededBounds({ invokedAt, completedAt }: History, steps: readonly Step[], initial: number): Bounds[] {
  const fixedPoint = new FixedPoint([initial, ...steps.map(({ delta }) => delta)]);
  const completions = [...steps.keys()]
    .filter((at) => completedAt[steps[at]!.op] !== NEVER)
    .sort((a, b) => completedAt[steps[a]!.op]! - completedAt[steps[b]!.op]!);
  // A bound is one sum of completed additions, which includes the initial total, and one of additions that have started.
  let doneUp = fixedPoint.units(initial);
  let doneDown = fixedPoint.units(initial);
  let startedUp = 0;
  let startedDown = 0;
  const doneUpBefore = new Float64Array(steps.length);
  const doneDownBefore = new Float64Array(steps.length);
  const exceeded: Bounds[] = [];
  let next = 0;
  for (const at of completions) {
    const { op, total } = steps[at]!;
    for (; next < steps.length && invokedAt[steps[next]!.op]! < completedAt[op]!; next++) {
      const started = fixedPoint.units(steps[next]!.delta);
      if (started > 0) startedUp += started;
      else startedDown += started;
      doneUpBefore[next] = doneUp;
      doneDownBefore[next] = doneDown;
    }
    const delta = fixedPoint.units(steps[at]!.delta);
    const low = doneUpBefore[at]! + startedDown + Math.max(delta, 0);
    const high = doneDownBefore[at]! + startedUp + Math.min(delta, 0);
    if (total !== undefined && (fixedPoint.units(total) < low || fixedPoint.units(total) > high))
      exceeded.push({ op, total, low: fixedPoint.amount(low), high: fixedPoint.amount(high) });
    if (delta > 0) doneUp += delta;
    else doneDown += delta;
  }
  return exceeded;
}
