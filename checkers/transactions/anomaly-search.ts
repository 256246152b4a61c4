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

/** The shared state of a search for anomalies. */
export interface AnomalySearch extends Pick<TransactionOptions, 'initial'> {
  readonly checkpoint: () => void;
  readonly micro: MicroOperations;
  readonly dependencies: Dependencies;
  readonly findings: AnomalyCollector;
}

/** A search for the anomalies that depend on the level. It starts after the cycles are known. */
export interface LevelSearch extends AnomalySearch {
  readonly isolation: Isolation;
  /** Whether an anomaly will be shown, so that a small example is worth finding. */
  readonly needsExample: boolean;
}

/** Adds the anomalies of one level to the findings. May be called for any number of levels. */
export type LevelSearcher = (search: LevelSearch) => void;
