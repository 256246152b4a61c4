/**
 * The result of checking a history. `violation` requires evidence and `pass` a complete check; anything else is `undecided`.
 *
 * @example
 * import type { Verdict } from 'faultline/checkers';
 *
 * export const exitCodeOf = ({ kind }: Verdict) => ({ pass: 0, violation: 1, undecided: 2 })[kind];
 */
export type Verdict =
  | { readonly kind: 'pass' }
  | {
      readonly kind: 'undecided';
      readonly why: string;
      /** The history shows a violation, but something else may explain it. */
      readonly isExcused?: true;
    }
  | {
      readonly kind: 'violation';
      readonly why: string;
      /** The `index` of each invocation involved, ascending. */
      readonly operations: readonly number[];
    };

/**
 * The verdict `pass`.
 *
 * @example
 * import { pass } from 'faultline/checkers';
 *
 * console.log(pass.kind); // pass
 */
export const pass: Verdict = { kind: 'pass' };
/**
 * Creates the verdict `undecided`, with the reason.
 *
 * @example
 * import { undecided } from 'faultline/checkers';
 *
 * console.log(undecided('no reads').kind); // undecided
 */
export const undecided = (why: string): Verdict => ({ kind: 'undecided', why });
/**
 * Creates the verdict `violation`, with the reason and the `index` of each invocation involved.
 *
 * @example
 * import { violation } from 'faultline/checkers';
 *
 * console.log(violation('a value was lost', [0, 4]).kind); // violation
 */
export const violation = (why: string, operations: readonly number[]): Verdict => ({
  kind: 'violation',
  why,
  operations,
});

const severity = { pass: 0, undecided: 1, violation: 2 } as const satisfies Record<Verdict['kind'], number>;

/**
 * Returns the worse of two verdicts: `violation` before `undecided` before `pass`.
 *
 * One undecided checker is enough to keep a run from passing. On a tie, returns the first.
 *
 * @example
 * import { graver, pass, undecided } from 'faultline/checkers';
 *
 * console.log(graver(pass, undecided('no reads')).kind); // undecided
 */
export const graver = (a: Verdict, b: Verdict): Verdict => (severity[b.kind] > severity[a.kind] ? b : a);

/** The verdict for a violation that `cause` may explain. @internal */
export const excused = (cause: string, violation: string): Extract<Verdict, { kind: 'undecided' }> => ({
  kind: 'undecided',
  why: `${cause}, which may explain: ${violation}`,
  isExcused: true,
});
