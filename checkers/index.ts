/**
 * The checkers as a library: they turn a recorded history into a verdict. They use no I/O, no randomness and, except
 * for `check`, no clock.
 */
export { type CheckOptions, type CheckResult, check } from './check.ts';
export type { Checker, Finding, Limits } from './checker.ts';
export { judge } from './checker.ts';
export { notesOf } from './framework/notes.ts';
/**
 * Sentinel values and outcome codes used in the columns of a `History`.
 *
 * @example
 * import { codes, type History } from 'faultline/checkers';
 *
 * export const failures = ({ outcome }: History) => outcome.filter((code) => code === codes.FAILED).length;
 */
export * as codes from './history/codes.ts';
export { detectFormat, type Format, formats, HistoryReader, readHistory } from './history/format.ts';
export type { History, NamedEvent, Names, Operation } from './history/history.ts';
export { HistoryBuilder } from './history/history-builder.ts';
export type { EventType, HistoryEvent, Outcome, ProcessId, Value } from './history/operation.ts';
export type { Paired } from './history/pairing.ts';
export type { Problem } from './history/problem.ts';
export type { ReadOptions } from './history/read-options.ts';
export type { ValueTable } from './history/tables/values.ts';
export { linearizable } from './linearizability/checker.ts';
export type { Attempt, Explanation } from './linearizability/explain/explanation.ts';
export { checkLinearizability, type KeyResult, type LinearizabilityResult } from './linearizability/linearizability.ts';
export type { NilReads } from './linearizability/nil-reads.ts';
export type { LinearizabilityOptions } from './linearizability/options.ts';
export type { FailedCas } from './linearizability/part.ts';
export {
  type LinearizationPoint,
  type LinearizationPoints,
  linearizationPoints,
  type PointsOptions,
  type RefusedStep,
} from './linearizability/points.ts';
export type { CustomModel } from './models/custom-model.ts';
export { drainsAsDequeues } from './models/drains.ts';
export type { AnyModel, Effect, Growth, Key, Model, Recorded, Refusal, Step, Understanding } from './models/model.ts';
export { modelSummaries, models } from './models/models.ts';
export { calls } from './properties/applications/calls.ts';
export { consistentCut } from './properties/applications/consistent-cut.ts';
export { idempotency } from './properties/applications/idempotency.ts';
export { jobQueue } from './properties/applications/job-queue.ts';
export { jobs } from './properties/applications/jobs.ts';
export { oneChain } from './properties/applications/one-chain.ts';
export { placement } from './properties/applications/placement.ts';
export { saga } from './properties/applications/saga.ts';
export { tcc } from './properties/applications/tcc.ts';
export { type BankOptions, bank } from './properties/counters/bank.ts';
export { type CounterOptions, counterBounds } from './properties/counters/counter-bounds.ts';
export { pnCounter } from './properties/counters/pn-counter.ts';
export { uniqueIds } from './properties/counters/unique-ids.ts';
export { listings } from './properties/listings/listings.ts';
export { definiteHoldOverlap, type HoldOptions } from './properties/locks/definite-hold.ts';
export { type FencingOptions, fencing } from './properties/locks/fencing.ts';
export { type LostUpdatesOptions, lostUpdates } from './properties/locks/lost-updates.ts';
export { tokenOrder } from './properties/locks/token-order.ts';
export { kafka } from './properties/queues/kafka.ts';
export { log } from './properties/queues/log.ts';
export { queue } from './properties/queues/queue.ts';
export { queueOrder } from './properties/queues/queue-order.ts';
export { type QueueOptions, totalQueue } from './properties/queues/total-queue.ts';
export { type ConvergentOptions, convergent } from './properties/registers/convergent.ts';
export { causal } from './properties/sessions/causal.ts';
export { causalReverse } from './properties/sessions/causal-reverse.ts';
export {
  monotonicReads,
  monotonicWrites,
  readYourWrites,
  writesFollowReads,
} from './properties/sessions/session-guarantees.ts';
export type { SessionOptions } from './properties/sessions/session-property.ts';
export { deletedKeys } from './properties/sets/deleted-keys.ts';
export { broadcast, gSet, type SetOptions, setFull } from './properties/sets/set-full.ts';
export { watch } from './properties/watches/watch.ts';
export { checkSequential, type SequentialOptions, type SequentialResult } from './sequential/sequential.ts';
export { staleButOrdered } from './sequential/stale-but-ordered.ts';
export type { TransactionOptions } from './transactions/anomaly-search.ts';
export { isolated } from './transactions/checker.ts';
export type { AnomalyReport } from './transactions/findings.ts';
export { type Anomaly, type Isolation, type IsolationName, isolations } from './transactions/isolation.ts';
export type { TransactionModel } from './transactions/model.ts';
export { checkTransactions, type TransactionResult } from './transactions/transactions.ts';
export { loadModel } from './user-model/load.ts';
export type { Verdict } from './verdict.ts';
export { graver, pass, undecided, violation } from './verdict.ts';
