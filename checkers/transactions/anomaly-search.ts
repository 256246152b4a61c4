import type { Value } from '../history/operation.ts';
import type { Dependencies } from './dependencies.ts';
import type { AnomalyCollector } from './findings.ts';
import type { Isolation, IsolationName } from './isolation.ts';
import type { MicroOperations } from './micro-operations.ts';

/** Options for `checkTransactions`. */
export interface TransactionOptions {
  /** The isolation level to check. Default: `strict-serializable`. */
  readonly isolation?: IsolationName;
  /**
   * The value of registers before the first write. Default: null.
   *
   * A read of null also counts as the initial value. Lists always start empty.
   */
  readonly initial?: Value;
  /**
   * Called periodically. It may throw to abort the check.
   *
   * If it throws `LimitReached`, the check returns the anomalies found so far.
   */
  readonly checkpoint?: () => void;
}

export interface SearchOptions extends TransactionOptions {
  /** An earlier search of this history has reported its cycles, which do not depend on the level. */
  readonly areCyclesKnown?: boolean;
}

/** The shared state of a search for anomalies. */
export interface AnomalySearch extends SearchOptions {
  readonly isolation: Isolation;
  readonly checkpoint: () => void;
  readonly micro: MicroOperations;
  readonly dependencies: Dependencies;
  readonly findings: AnomalyCollector;
}
