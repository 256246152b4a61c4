import { type Affected, packOperations } from '../affected.ts';
import { ABSENT, type History } from '../history/history.ts';
import { type Verdict, violation } from '../verdict.ts';
import type { Budget } from './budget.ts';

/** The details keep this many examples and the first of each further kind, but count all violations. */
const maxExamples = 10;

/** One violation of a property, with its evidence. */
export interface PropertyViolation {
  readonly why: string;
  /** The operations that show it (rows of the history, not event numbers). */
  readonly operations: readonly number[];
  /** The values that `why` mentions, for the templates of its `ViolationKind`. */
  readonly fields?: Readonly<Record<string, string | number>>;
  /**
   * The skipped writes that cannot explain the violation. By default, any write invoked before the last of `operations`
   * completed can. `earlier-writes`: the operations contradict each other from any initial state, so a write that
   * completed before the first of them was invoked is irrelevant. `all-writes`: no change of state explains them.
   */
  readonly despite?: 'earlier-writes' | 'all-writes';
}

/** Counts violations by kind and keeps the first few as examples. The first one becomes the verdict's reason. */
export class Violations {
  readonly counts: Record<string, number> = {};
  private readonly maxAffected: number | undefined;
  private readonly examples: (PropertyViolation & { readonly kind: string })[] = [];
  private readonly affected = new Map<string, number[]>();
  private total = 0;
  private readonly isExcused: ((found: PropertyViolation) => boolean) | undefined;

  /** A violation for which `isExcused` returns true is dropped. */
  constructor({ limits }: Budget, isExcused?: (found: PropertyViolation) => boolean) {
    this.maxAffected = limits.affectedMax;
    this.isExcused = isExcused;
  }

  /**
   * `op` is the offending operation, or `ABSENT` if the caller reports it through `affect`. `explain` is called lazily.
   */
  add(kind: string, op: number, explain: () => PropertyViolation): void {
    if (this.isExcused?.(explain())) return;
    this.total++;
    this.counts[kind] = (this.counts[kind] ?? 0) + 1;
    if (op !== ABSENT) this.affect(kind, op);
    if (this.examples.length < maxExamples || this.counts[kind] === 1) this.examples.push({ kind, ...explain() });
  }

  /** Marks the operation as affected by this kind of violation. */
  affect(kind: string, op: number): void {
    const known = this.affected.get(kind);
    if (known === undefined) this.affected.set(kind, [op]);
    else known.push(op);
  }

  get any(): boolean {
    return this.total > 0;
  }

  /** The verdict, based on the first example. Requires at least one violation. */
  verdict(history: History): Verdict {
    const first = this.examples[0]!;
    const more = this.total > 1 ? ` (and ${this.total - 1} more)` : '';
    return violation(`${first.why}${more}`, indexes(history, first.operations));
  }

  /** The counts, the examples (with the file's own event indexes) and the packed lists of affected operations. */
  details(history: History): Readonly<Record<string, unknown>> {
    if (!this.any) return {};
    const examples = this.examples.map(({ kind, why, operations, fields }) => ({
      kind,
      why,
      operations: indexes(history, operations),
      ...(fields && { fields }),
    }));
    const affected: Affected = Object.fromEntries(
      Array.from(this.affected, ([kind, operations]) => [kind, packOperations(operations, this.maxAffected)]),
    );
    return { violations: this.counts, examples, affected };
  }
}

/** The event numbers of the operations' invocations, each once, in history order. */
function indexes(history: History, operations: readonly number[]): number[] {
  return [...new Set(operations)].sort((a, b) => a - b).map((op) => history.index(op));
}
