import { checkOptions, jsonValue, oneOf } from '../framework/options.ts';
import { withRefusalsFailed } from '../framework/results.ts';
import { ABSENT, type History, OK } from '../history/history.ts';
import { LimitReached } from '../linearizability/limits.ts';
import { otherReadingOf } from '../readings/readings.ts';
import { pass, undecided, type Verdict, violation } from '../verdict.ts';
import type { AnomalySearch, LevelSearcher, TransactionOptions } from './anomaly-search.ts';
import { findCycles } from './cycles.ts';
import { Dependencies } from './dependencies.ts';
import { type DependencyExplainer, describeCycle, reasonsOf } from './explain.ts';
import { AnomalyCollector, type AnomalyReport } from './findings.ts';
import type { Graph } from './graph.ts';
import {
  type Anomaly,
  forbids,
  type Isolation,
  isolationNamed,
  isolations,
  requiresRealTime,
  weakestViolated,
} from './isolation.ts';
import { findConflicts } from './lists/conflicts.ts';
import { listDependencyExplainer } from './lists/explain-dependency.ts';
import { findFracturedReads } from './lists/fractured-reads.ts';
import { ListAnalysis, listAppend } from './lists/lists.ts';
import { MicroOperations, transactionNames, WRITE } from './micro-operations.ts';
import { findMissedWrite } from './missed-writes.ts';
import { type TransactionModel, transactionModels } from './model.ts';
import { omitAmbiguousKeys, omitReadsAfterUnknownWrites, skipLookalikeKeys } from './omissions.ts';
import { INITIAL } from './registers/accesses.ts';
import { rwRegister } from './registers/registers.ts';
import { searchRegisters } from './registers/version-order-search.ts';

/** The verdict, and all anomalies. */
export interface TransactionResult {
  /** The verdict for the requested level. */
  readonly verdict: Verdict;
  /** The anomaly that the verdict reports. */
  readonly shown?: AnomalyReport;
  /** All anomalies, most severe first, including those that the level allows. */
  readonly anomalies: readonly AnomalyReport[];
  /** The weakest levels that the history violates. It also violates all stronger ones. */
  readonly violated: readonly Isolation[];
  /** Number of keys in the transactions. */
  readonly keys: number;
  /** Why a part of the history was not checked. This prevents a pass. */
  readonly skipped?: string;
}

/** The result for one level, and the means to check others without inferring the dependencies again. */
export interface TransactionAnalysis {
  readonly isolation: Isolation;
  readonly result: TransactionResult;
  /** The number of transactions. */
  readonly length: number;
  /**
   * True if the history is proven to satisfy the level. False if it violates the level or is undecided, as when `step`
   * throws `LimitReached`. `step` is called at each checkpoint.
   */
  readonly proves: (level: Isolation, step: () => void) => boolean;
}

/**
 * Decides whether a history of transactions satisfies an isolation level.
 *
 * Reads reveal dependencies between transactions (Adya, Liskov, O'Neil 2000). A cycle of dependencies, or a read that no
 * order explains, is an anomaly, and each level forbids some anomalies. The check is sound and complete: every reported
 * anomaly is real, and a history that passes has an order that the level allows.
 *
 * The writes of a failed transaction must not be observed. An indeterminate transaction counts as committed if one of its
 * writes was observed, and may take effect at any time after its invocation; otherwise it is ignored. Its reads are
 * unknown.
 *
 * An operation that is not understood, or a value that is written twice, prevents a pass. The reads that it cannot have
 * affected are still checked. A transaction whose `result` is false has failed.
 *
 * @throws TypeError if the model or an option is unknown or ill-typed.
 *
 * @example
 * import { checkTransactions, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"txn","value":[["append","x",1]]}
 * {"process":0,"type":"ok","f":"txn","value":[["append","x",1]]}
 * {"process":1,"type":"invoke","f":"txn","value":[["r","x",null]]}
 * {"process":1,"type":"ok","f":"txn","value":[["r","x",[]]]}
 * `);
 * if (read.kind === 'history') {
 *   const { verdict, violated } = checkTransactions('list-append', read.history);
 *   console.log(verdict.kind, violated); // violation [ 'strong-snapshot-isolation' ]
 * }
 */
export function checkTransactions(
  model: TransactionModel,
  history: History,
  options: TransactionOptions = {},
): TransactionResult {
  const { result } = analyseTransactions(model, history, options);
  const second = otherReadingOf(history, result.verdict);
  if (second === undefined) return result;
  const other = checkTransactions(model, second.history, options);
  const doubt = second.doubtOf(other.verdict);
  if (doubt === other.verdict) return other;
  return doubt === undefined ? result : { verdict: doubt, anomalies: [], violated: [], keys: result.keys };
}

/** @throws TypeError */
function checkArguments(model: TransactionModel, options: TransactionOptions): void {
  checkOptions('transactions', { model: model ?? null }, { model: oneOf(transactionModels) });
  const emptyList = {
    expected: 'null or [], because lists start empty,',
    accepts: (value: unknown) => value === null || (Array.isArray(value) && value.length === 0),
  };
  checkOptions(model, options, {
    isolation: { expected: 'the name of a level', accepts: (value) => typeof value === 'string' },
    initial: model === 'list-append' ? emptyList : jsonValue,
    checkpoint: { expected: 'a function', accepts: (value) => typeof value === 'function' },
  });
}

/** Like `checkTransactions`, but keeps what a check of other levels needs. */
export function analyseTransactions(
  model: TransactionModel,
  recorded: History,
  options: TransactionOptions,
): TransactionAnalysis {
  checkArguments(model, options);
  const history = withRefusalsFailed(recorded, transactionNames);
  const { checkpoint = () => {} } = options;
  const isolation = isolationNamed(options.isolation ?? 'strict-serializable');
  const findings = new AnomalyCollector();
  const micro = new MicroOperations(history, model === 'list-append' ? listAppend : rwRegister);
  const search = { ...options, micro, findings, checkpoint, dependencies: new Dependencies(history) };
  let searchLevel: LevelSearcher | undefined;
  const unfinished = whyUnfinished(() => {
    checkpoint();
    omitReadsAfterUnknownWrites(micro, findings);
    omitAmbiguousKeys(micro, options.initial);
    skipLookalikeKeys(micro);
    searchLevel =
      model === 'list-append'
        ? searchLists(search)
        : searchRegisters(search, (because) => searchCycles(search, because));
    searchLevel({ ...search, isolation, needsExample: true });
  });
  const proves = (level: Isolation, step: () => void): boolean => {
    const searchOther = searchLevel;
    const isRuledOut = (): boolean => findings.has((anomaly) => forbids(level, anomaly));
    if (searchOther === undefined || isRuledOut() || verdictOf(micro, level).kind !== 'pass') return false;
    const counting = (): void => {
      checkpoint();
      step();
    };
    const other = { ...search, isolation: level, checkpoint: counting, needsExample: false };
    return whyUnfinished(() => searchOther(other)) === undefined && !isRuledOut();
  };
  return { isolation, result: resultOf(search, isolation, unfinished), length: history.length, proves };
}

/** Runs the search, and returns the limit that ended it, if any. */
function whyUnfinished(search: () => void): string | undefined {
  try {
    search();
    return undefined;
  } catch (error) {
    if (!(error instanceof LimitReached)) throw error;
    return error.why;
  }
}

function resultOf(
  { micro, findings }: AnomalySearch,
  isolation: Isolation,
  unfinished: string | undefined,
): TransactionResult {
  const anomalies = findings.reports(micro).sort((a, b) => severityRank(a) - severityRank(b));
  const violated = weakestViolated(anomalies.map(({ anomaly }) => anomaly));
  const forbidden = anomalies.filter(({ anomaly }) => forbids(isolation, anomaly));
  const shown = forbidden.find(({ anomaly }) => anomaly === mostInformative(forbidden));
  const verdict = verdictOf(micro, isolation, shown, unfinished);
  const skipped = micro.skipped === undefined ? {} : { skipped: micro.skipped };
  return { verdict, ...(shown === undefined ? {} : { shown }), anomalies, violated, keys: micro.keyCount, ...skipped };
}

function searchLists(search: AnomalySearch): LevelSearcher {
  const { micro, dependencies, findings, checkpoint } = search;
  const lists = new ListAnalysis(micro, dependencies, findings);
  const explain = listDependencyExplainer(micro, lists);
  checkpoint();
  const graph = searchCycles(search, explain);
  if (!findings.has()) return () => {};
  checkpoint();
  // A fractured read implies a cycle of data dependencies.
  const isRuledOut = (level: Isolation): boolean => findings.has((anomaly) => forbids(level, anomaly));
  if (isRuledOut('repeatable-read') && !isRuledOut('read-atomic')) findFracturedReads(lists);
  return (level) => {
    findConflicts(level, graph, lists, explain);
    findMissedWrite(level, graph, explain, (row) => {
      if (lists.seen[row] === ABSENT) return ABSENT;
      return lists.source[row] === ABSENT ? INITIAL : lists.source[row]!;
    });
  };
}

/** Returns the graph of all dependencies. */
function searchCycles(
  { micro: { history }, dependencies, findings, checkpoint }: AnomalySearch,
  explain: DependencyExplainer,
): Graph {
  const graph = dependencies.graph();
  for (const cycle of findCycles(graph, history, checkpoint)) {
    const reasons = reasonsOf(cycle, history, explain);
    findings.add(cycle.anomaly, describeCycle(reasons), { reasons });
  }
  return graph;
}

function verdictOf(
  { history, kind, value, skipped }: MicroOperations,
  isolation: Isolation,
  shown?: AnomalyReport,
  unfinished?: string,
): Verdict {
  if (shown !== undefined) {
    const indexes = shown.operations.map((op) => history.index(op)).sort((a, b) => a - b);
    return violation(`not ${isolation}: ${shown.anomaly}: ${shown.why}`, indexes);
  }
  if (skipped !== undefined) return undecided(skipped);
  if (unfinished !== undefined) return undecided(unfinished);
  if (!history.outcome.includes(OK)) return undecided('no transaction is known to have committed');
  // A single transaction is trivially isolated, whatever it read.
  if (history.length > 1 && !kind.some((each, row) => (each & WRITE) === 0 && value[row] !== ABSENT))
    return undecided('no transaction is known to have read anything');
  if (!history.invocationsKnown && requiresRealTime(isolation)) {
    const suggestion = `--isolation ${isolation.replace('strict-', '').replace('strong-', 'strong-session-')}`;
    return undecided(`the history has no invoke events, which ${isolation} requires; try ${suggestion}`);
  }
  return pass;
}

/** Picks the most informative anomaly. `reports` is sorted by severity. */
function mostInformative(reports: readonly AnomalyReport[]): Anomaly | undefined {
  const has = (kind: Anomaly): boolean => reports.some(({ anomaly }) => anomaly === kind);
  // A lost update causes contradictions of every kind, none of which shows the cause.
  if (has('lost-update')) return 'lost-update';
  // The cycle shows which transaction wrote between the two differing reads.
  const mostSevere = reports[0]?.anomaly;
  return mostSevere === 'internal' && has('G-single') ? 'G-single' : mostSevere;
}

/** Lower is more severe: the index of the weakest level that the anomaly violates. */
const severityRank = ({ anomaly }: AnomalyReport): number =>
  isolations.findIndex((isolation) => forbids(isolation, anomaly));
