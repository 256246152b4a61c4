import type { Checker } from '../checker.ts';
import { type PropertySpec, property } from '../framework/property.ts';
import type { History } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { LimitReached } from '../linearizability/limits.ts';
import type { TransactionOptions } from './anomaly-search.ts';
import { anomalyAsData } from './findings.ts';
import { type Isolation, type IsolationName, isolationNamed } from './isolation.ts';
import type { TransactionModel } from './model.ts';
import { strongestLevels } from './strongest.ts';
import { analyseTransactions, type TransactionResult } from './transactions.ts';

/** A checker that exposes its options, for callers that need the full result of `checkTransactions`. */
export interface IsolationChecker extends Checker {
  readonly isolates: {
    readonly model: TransactionModel;
    readonly isolation: Isolation;
    /** See `TransactionOptions`. */
    readonly initial?: Value;
  };
}

/**
 * Checks that transactions satisfy an isolation level, using `checkTransactions`.
 *
 * @example
 * import { isolated, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"txn","value":[["r","x",null],["append","y",1]]}
 * {"process":0,"type":"ok","f":"txn","value":[["r","x",[2]],["append","y",1]]}
 * {"process":1,"type":"invoke","f":"txn","value":[["r","y",null],["append","x",2]]}
 * {"process":1,"type":"ok","f":"txn","value":[["r","y",[1]],["append","x",2]]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(isolated('list-append', 'serializable').check(read.history, limits).verdict.kind); // violation
 */
export function isolated(
  model: TransactionModel = 'list-append',
  level: IsolationName = 'strict-serializable',
  initially: Pick<TransactionOptions, 'initial'> = {},
): IsolationChecker {
  const isolation = isolationNamed(level);
  // `checkTransactions` skips other operations itself, by the keys inside transactions.
  const spec: PropertySpec = {
    name: model,
    promise: `isolation is ${isolation}`,
    writes: ['txn', 'write'],
    reads: ['read'],
    others: 'ignored',
    prefixClosed: true,
    keySubsets: true,
  };
  const checker = property(spec, (history, budget) => {
    const checkpoint = (): void => {
      try {
        budget.checkDeadline();
      } catch (error) {
        throw new LimitReached((error as Error).message, { cause: error }); // anomalies found so far still count
      }
    };
    const analysis = analyseTransactions(model, history, { ...initially, isolation, checkpoint });
    const { result } = analysis;
    const strongest = strongestLevels(analysis);
    return { verdict: result.verdict, details: isolationDetails({ ...result, isolation, strongest }, history) };
  });
  return { ...checker, isolates: { ...initially, model, isolation } };
}

/** A result with the level that was checked and the strongest levels that held. */
export interface IsolationResult extends TransactionResult {
  readonly isolation: Isolation;
  readonly strongest: readonly Isolation[];
}

/**
 * The details of a finding: the levels, the names of the anomalies, the levels that they rule out, and the decisive
 * anomaly as data.
 */
export function isolationDetails(
  { shown, anomalies, violated, skipped, isolation, strongest }: IsolationResult,
  history: History,
): Readonly<Record<string, unknown>> {
  const details = { isolation, strongest, anomalies: anomalies.map(({ anomaly }) => anomaly), violated };
  const notes = skipped === undefined ? {} : { notes: [`not checked: ${skipped}`] };
  return shown === undefined ? details : { ...details, shown: anomalyAsData(shown, history), ...notes };
}
