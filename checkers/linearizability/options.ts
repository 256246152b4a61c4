import type { Value } from '../history/operation.ts';
import type { LimitOptions } from './limits.ts';
import type { NilReads } from './nil-reads.ts';
import type { FailedCas } from './part.ts';

/** How a history is interpreted, and the resource limits of the check. */
export interface LinearizabilityOptions extends LimitOptions {
  /** What a failed compare-and-set means. Default: `ignore`. */
  readonly failedCas?: FailedCas;
  /** What a read of nil means. Default: `absent`. */
  readonly nilReads?: NilReads;
  /** The value before the first operation. Default: the model's own. */
  readonly initial?: Value;
  /**
   * The verdict for a vacuous history, in which nothing was read and so no result could be wrong. Default: `undecided`.
   *
   * `pass` suits tests with small histories whose contents are known.
   */
  readonly vacuous?: 'undecided' | 'pass';
  /** Also return a linearization for each key. */
  readonly linearizations?: boolean;
  /**
   * How many violations are shrunk and explained in full; the others are explained in brief. Default: 20.
   *
   * `verdict` gives the same verdict, operations and text as the default, but explains only the key that the verdict
   * describes. `affected` is missing, and so are `shrunk`, `prefix` and the states unless the text needs them.
   *
   * `false` is the fastest: the verdict is the same, each violation has only one sentence, and `affected` is missing.
   * The `operation` of a brief explanation may be later than the first one that no order explains.
   */
  readonly explain?: number | false | 'verdict';
  /** The maximum number of operations that `affected` lists per kind of anomaly. Default: 10 000. */
  readonly affectedMax?: number;
  /** Decide every key by search, even if a faster procedure applies. Useful for comparing the two. */
  readonly searchOnly?: boolean;
}
