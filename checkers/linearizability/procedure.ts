import type { History } from '../history/history.ts';
import type { AnyModel } from '../models/model.ts';
import type { Part } from './part.ts';
import type { ClassTable } from './search/class-table.ts';

/** One part of a history, with the model and initial state against which it is checked. */
export interface Subproblem {
  readonly history: History;
  readonly part: Part;
  readonly model: AnyModel;
  /** The model's initial state, unless the caller supplied another. */
  readonly initial: unknown;
  /** A table that the subproblems derived from this one may share. See `ClassTable.of`. */
  readonly classes?: ClassTable;
}

/** The decision on a subproblem, with its evidence. Operations are identified by their number in the part. */
export type Decision =
  | {
      readonly kind: 'linearizable';
      /**
       * Computes a linearization on demand: every definite operation, and the indeterminate ones that must have taken
       * effect.
       */
      readonly order: () => Int32Array;
    }
  | {
      readonly kind: 'illegal';
      /** One human-readable sentence on which operations conflict and why. */
      readonly why: string;
      /** The anomaly's name, such as `stale read`. If set, `why` starts with it, and `core` has only a few operations. */
      readonly anomaly?: string;
      /**
       * The operations involved in the contradiction, ascending. The part stays illegal if all others become
       * indeterminate. As few as the procedure can identify cheaply; shrinking starts from here.
       */
      readonly core: readonly number[];
    };

/** Decides parts of a certain kind faster than the search. Exact where its precondition holds. */
export interface Procedure {
  /** For reports: `zones`, `fifo-queue`, ... */
  readonly name: string;
  /** Its illegal decisions have an `anomaly`. */
  readonly namesAnomalies?: true;
  /**
   * Returns `undefined` if the precondition does not hold; the next procedure is then tried, and finally the search.
   * Must call `checkpoint` at least every 2^18 steps of work, which throws when the check has to stop.
   */
  decide(subproblem: Subproblem, checkpoint: () => void): Decision | undefined;
}
