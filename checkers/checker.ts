import type { History } from './history/history.ts';
import { inEveryReading } from './readings/every-reading.ts';
import type { Traits } from './traits.ts';
import { undecided, type Verdict } from './verdict.ts';

/**
 * Checks one property of a history.
 *
 * A checker is deterministic: it does no I/O, uses no randomness and reads no clock except `limits.now`.
 *
 * @example
 * import { type Checker, pass, violation } from 'faultline/checkers';
 *
 * // A failure must name its reason.
 * export const reasons: Checker = {
 *   name: 'reasons',
 *   check(history) {
 *     const silent: number[] = [];
 *     for (let op = 0; op < history.length; op++) {
 *       const { error, index, outcome } = history.operation(op);
 *       if (outcome === 'failed' && error === undefined) silent.push(index);
 *     }
 *     const verdict = silent.length === 0 ? pass : violation('failures without a reason', silent);
 *     return { checker: 'reasons', verdict };
 *   },
 * };
 */
export interface Checker {
  /** The name, for reports. */
  readonly name: string;
  /** The operation names that the checker supports, if it has a fixed list. */
  readonly operations?: readonly string[];
  /** @internal */
  readonly traits?: Traits;
  /** Checks a history within the given limits. */
  check(history: History, limits: Limits): Finding;
}

/** Resource limits. A checker that exceeds one returns `undecided`. */
export interface Limits {
  /** Milliseconds, on the clock `now`. */
  readonly timeMs: number;
  /** Bytes. */
  readonly memoryBytes: number;
  /** A monotonic clock in milliseconds. */
  readonly now: () => number;
  /** Maximum number of operations that `details.affected` lists per kind of error. Default: 10 000. */
  readonly affectedMax?: number;
}

/** The result of one checker. */
export interface Finding {
  /** The name of the checker. */
  readonly checker: string;
  /** The verdict. */
  readonly verdict: Verdict;
  /** Counts, elements and the like, as JSON. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/**
 * Runs several checkers on one history. If one throws, its verdict is `undecided` and the others still run. A violation
 * that a misread response could explain is `undecided` too.
 *
 * @example
 * import { judge, linearizable, readHistory, setFull } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"add","value":1}
 * {"process":0,"type":"ok","f":"add","value":1}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":[]}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":[1]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') {
 *   const findings = judge([linearizable('set'), setFull({ linearizable: false })], read.history, limits);
 *   console.log(findings.map(({ verdict }) => verdict.kind)); // [ 'violation', 'pass' ]
 * }
 */
export function judge(checkers: readonly Checker[], history: History, limits: Limits): Finding[] {
  return checkers.map((checker) => {
    try {
      // The checker of a model tries the other readings itself, because they depend on the initial state.
      if ('asks' in checker) return checker.check(history, limits);
      return inEveryReading(history, limits, (reading, left) => checker.check(reading, left));
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      return { checker: checker.name, verdict: undecided(`the checker crashed: ${why}`) };
    }
  });
}
