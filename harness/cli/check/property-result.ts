import type { Finding } from '../../../checkers/checker.ts';
import type { KeyResult } from '../../../checkers/linearizability/linearizability.ts';
import type { IsolationResult } from '../../../checkers/transactions/checker.ts';
import type { Verdict } from '../../../checkers/verdict.ts';

/** The result of checking one property. */
export interface PropertyResult {
  /** The name of the property or model. */
  readonly checker: string;
  /** The algorithm that decided the verdict. */
  readonly procedure: string;
  readonly verdict: Verdict;
  /** Linearizability checks only. */
  readonly perKey: readonly KeyResult[];
  /** For a history that is not linearizable, a sentence on whether it is at least sequentially consistent. */
  readonly weaker?: string;
  /** Transaction checks only. */
  readonly isolation?: IsolationResult;
  /** With `--no-explain`: the violation was neither located exactly nor shrunk. */
  readonly unexplained?: true;
  /** The checker is the user's, whatever its name. */
  readonly own?: true;
  /** For linearizability and transactions, only notes. */
  readonly details?: Finding['details'];
}
