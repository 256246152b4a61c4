import type { Checker, Finding, Limits } from '../checker.ts';
import type { History } from '../history/history.ts';
import { inEveryReading } from '../readings/every-reading.ts';
import type { Traits } from '../traits.ts';
import { undecided, type Verdict } from '../verdict.ts';
import { Budget, CannotCheck } from './budget.ts';
import { notesOf } from './notes.ts';
import { Skipped, type Vocabulary } from './skipped.ts';
import { SkippedWrites } from './skipped-writes.ts';
import { type PropertyViolation, Violations } from './violations.ts';

/** The verdict of a property, with counts and examples. */
export interface PropertyResult {
  readonly verdict: Verdict;
  readonly details: Readonly<Record<string, unknown>>;
}

/** Describes a property: its name, the operations that it supports, and its traits. */
export interface PropertySpec extends Vocabulary, Traits {
  readonly name: string;
  /**
   * `ignored`: operations with other names are left to the other checkers of a workload. They count only when the
   * property is checked `standalone`.
   */
  readonly others?: 'ignored';
  /** `shared`: an operation can change the state behind any key, as a saga changes accounts. */
  readonly keys?: 'shared';
}

/** Where a check records its results. */
export interface Evidence {
  readonly violations: Violations;
  readonly skipped: Skipped;
  /** Skipped operations that may have changed state. Violations that they can explain are dropped. */
  readonly skippedWrites: SkippedWrites;
}

/** Checks one property. It ignores operations whose name is not in its spec, and may run twice on one history. */
export type PropertyCheck = (history: History, budget: Budget, evidence: Evidence) => PropertyResult;

const standaloneCheckers = new WeakMap<Checker, Checker>();

/**
 * Builds a checker that applies the rules common to all properties. Anything that was skipped prevents a pass, and
 * hides only the violations that it can explain. Neither a skip nor an exceeded limit hides a violation that was
 * already found.
 */
export function property(spec: PropertySpec, check: PropertyCheck): Checker {
  const { others, ...strict } = spec;
  const checker: Checker = {
    name: spec.name,
    operations: [...spec.writes, ...spec.reads],
    traits: spec,
    check: (history: History, limits: Limits): Finding =>
      inEveryReading(history, limits, (reading, left) => ({
        checker: spec.name,
        ...decide(spec, check, reading, new Budget(left)),
      })),
  };
  if (others === 'ignored') standaloneCheckers.set(checker, property(strict, check));
  return checker;
}

/** The variant of a checker to use when it is the only one: an operation that it does not support prevents a pass. */
export const standalone = (checker: Checker): Checker => standaloneCheckers.get(checker) ?? checker;

type Decision = Pick<Finding, 'verdict' | 'details'>;

function decide(spec: PropertySpec, check: PropertyCheck, history: History, budget: Budget): Decision {
  const attempt = (writes: readonly number[]): [Decision, Skipped] => {
    const skipped = new Skipped(history, spec);
    if (spec.others !== 'ignored') skipped.unknownNames();
    const skippedWrites = new SkippedWrites(history, writes, spec.keys === 'shared');
    const isExcused = (violation: PropertyViolation): boolean => {
      budget.checkDeadline();
      return skippedWrites.explain(violation);
    };
    const violations = new Violations(budget, writes.length === 0 ? undefined : isExcused);
    try {
      return [check(history, budget, { violations, skipped, skippedWrites }), skipped];
    } catch (error) {
      if (!(error instanceof CannotCheck)) throw error;
      if (!violations.any) return [{ verdict: undecided(error.message) }, skipped];
      return [{ verdict: violations.verdict(history), details: violations.details(history) }, skipped];
    }
  };
  // Malformed writes are known only after one pass, and may explain violations that were found before them.
  const [first, skipped] = attempt([]);
  const [decision] =
    first.verdict.kind === 'violation' && skipped.writes.length > 0 ? attempt(skipped.writes) : [first];
  if (skipped.reason === undefined) return decision;
  if (decision.verdict.kind !== 'violation') return { ...decision, verdict: undecided(skipped.reason) };
  const notes = [...notesOf(decision.details), `not checked: ${skipped.reason}`];
  return { ...decision, details: { ...decision.details, notes } };
}
