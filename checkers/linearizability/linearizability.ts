import type { Affected } from '../affected.ts';
import type { History } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { requireModelAndHistory } from '../models/arguments.ts';
import { type CustomModel, toModel } from '../models/custom-model.ts';
import { type AnyModel, type Refusal, refused } from '../models/model.ts';
import { show } from '../models/value.ts';
import { otherReadingOf } from '../readings/readings.ts';
import type { SecondReading } from '../readings/second-reading.ts';
import { pass, undecided, type Verdict, violation } from '../verdict.ts';
import { AnomalyCollector } from './affected/affected.ts';
import { Attempt, type CheckContext } from './attempt.ts';
import type { Explanation } from './explain/explanation.ts';
import { headline, othersViolated, provenFirst } from './explain/headline.ts';
import { Explainer } from './explainer.ts';
import { interpret, refusalOfOptions } from './interpret.ts';
import { leasesFromGrant } from './lease-start.ts';
import { LimitReached, Limits } from './limits.ts';
import { nilReadNote, nilReadsIn, restsOnNilReads } from './nil-reads.ts';
import type { LinearizabilityOptions } from './options.ts';
import { split } from './part.ts';
import { proceduresFor } from './procedures.ts';
import { ClassTable } from './search/class-table.ts';
import { refusalOfFailed } from './search/recorded.ts';
import { atOnce, decideAll, type InSteps } from './turns.ts';
import { replaceAffectedAttempts } from './unrecognized/attempts.ts';
import { refusalOfKeyless } from './unrecognized/operations.ts';
import { whyVacuous } from './vacuity.ts';

/** The verdict, and what was found for each key. */
export interface LinearizabilityResult {
  /** The verdict for the whole history. */
  readonly verdict: Verdict;
  /** The result for each key; a single result if the model is not split by key. */
  readonly perKey: readonly KeyResult[];
  /** Statistics of the check. */
  readonly stats: {
    /** Number of operations checked, excluding failed ones. */
    readonly operations: number;
    /** Number of keys. */
    readonly keys: number;
    /** Number of configurations that searches visited. */
    readonly configurations: number;
    /** How long it took, in milliseconds. */
    readonly ms?: number;
  };
  /** The anomalous operations of all keys, by kind: `stale`, `unwritten`, `lost`, or otherwise `unexplained`. */
  readonly affected?: Affected;
  /** Why the history could not be checked, usually because it does not fit the model. */
  readonly refusal?: string;
}

/** The result for one key. */
export type KeyResult = {
  /** Missing if the operations have no key. */
  readonly key: Value | undefined;
  readonly operations: number;
  /** The procedure that decided the key, such as `search` or `zones`. */
  readonly procedure: string;
  readonly configurations: number;
} & (
  | { readonly kind: 'pass'; readonly linearization?: readonly number[] }
  | {
      readonly kind: 'violation';
      readonly explanation: Explanation;
      /** The key passes with `nilReads: 'unknown'`. */
      readonly restsOnNilReads?: true;
    }
  | { readonly kind: 'undecided'; readonly why: string; readonly explained: number }
);

/**
 * Decides synchronously whether a history is linearizable. It has no clock unless `now` is given. `check` is the
 * non-blocking variant.
 *
 * A history is linearizable with respect to a sequential specification (Herlihy and Wing 1990) if some total order of
 * its operations respects real time and produces the results that the clients observed. Indeterminate operations may
 * take effect at any time after their invocation, or never.
 *
 * A pass or violation is exact. If a limit on time, memory or steps is reached first, the verdict is `undecided` and
 * reports the progress made. The problem is NP-complete even for one register (Gibbons and Korach 1997). Linear-time
 * procedures decide the tractable kinds of histories (`procedures.ts`); see `search/search.ts` for the cost of the
 * rest.
 *
 * Anomalies that span several keys are not detected, unless the model is not split by key.
 *
 * An operation that the model does not recognize prevents a pass. A violation is still reported if it holds whatever
 * that operation did to its key (`unrecognized/`).
 *
 * A vacuous history, in which nothing was read, is undecided. So is a history that has only completions, because the
 * invocation times are unknown.
 *
 * @example
 * import { checkLinearizability, models, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"x","value":1}
 * {"process":0,"type":"ok","f":"write","key":"x","value":1}
 * {"process":1,"type":"invoke","f":"read","key":"x"}
 * {"process":1,"type":"ok","f":"read","key":"x","value":null}
 * `);
 * if (read.kind === 'history') console.log(checkLinearizability(models.get('kv')!, read.history).verdict.kind); // violation
 */
export function checkLinearizability(
  model: CustomModel,
  history: History,
  options: LinearizabilityOptions = {},
): LinearizabilityResult {
  requireModelAndHistory(model, history);
  const running = startCheck(toModel(model), history, options);
  if ('why' in running) return refusedResult(running);
  atOnce(decideParts(running));
  const result = atOnce(conclude(running));
  const second = secondReadingOf(history, result, model, options);
  if (second === undefined) return result;
  const again = checkLinearizability(second.model ?? model, second.history, forSecondReading(options, result));
  return confirmed(result, second, again);
}

/** What else the verdict must hold for. The check of that reading may have a second reading in turn. */
export const secondReadingOf = (
  history: History,
  { verdict }: LinearizabilityResult,
  model: Pick<AnyModel, 'initial' | 'cell'>,
  { initial }: LinearizabilityOptions,
): SecondReading | undefined =>
  otherReadingOf(history, verdict, { model, initial }) ?? leasesFromGrant(history, verdict, model);

export const forSecondReading = <Options extends LinearizabilityOptions>(
  options: Options,
  { stats }: LinearizabilityResult,
): Options => ({
  ...options,
  explain: 'verdict',
  vacuous: 'pass',
  ...(options.timeLimitMs !== undefined && { timeLimitMs: Math.max(0, options.timeLimitMs - (stats.ms ?? 0)) }),
});

/** A pass holds only for the keys that also pass in the second reading. */
export function confirmed<Result extends LinearizabilityResult>(
  result: Result,
  second: SecondReading,
  { verdict, perKey }: LinearizabilityResult,
): Result {
  const doubt = second.doubtOf(verdict);
  if (doubt === undefined) return result;
  if (doubt === verdict) return { ...result, verdict, perKey };
  const passed = new Set(perKey.filter(({ kind }) => kind === 'pass').map(({ key }) => JSON.stringify(key)));
  return {
    ...result,
    verdict: doubt,
    perKey: result.perKey.map((one) =>
      one.kind === 'pass' && passed.has(JSON.stringify(one.key)) ? one : asUndecided(one, second.doubtOfKey),
    ),
  };
}

/** A check in progress. Pass it to `decideParts`, then to `conclude`. */
export interface RunningCheck {
  readonly history: History;
  readonly model: AnyModel;
  readonly options: LinearizabilityOptions;
  readonly startedMs: number | undefined;
  /** One for each part. */
  readonly attempts: Attempt[];
  readonly shared: CheckContext;
  /** Set once an operation is found that the model does not recognize. The history cannot pass then. */
  refusal: Refusal | undefined;
  /** Maps the number of each key with such an operation to a message that describes the operation and the problem. */
  readonly unrecognized: Map<number, string>;
}

/** Decides all parts. Only when the model refuses an operation are the parts scanned for more of them. */
export function* decideParts(running: RunningCheck): InSteps<void> {
  running.refusal ??= yield* decideAll(running.attempts, running.shared);
  if (running.refusal === undefined) return;
  yield* replaceAffectedAttempts(running.attempts, running.shared, running.unrecognized);
  yield* decideAll(running.attempts, running.shared);
}

/** Measured peak memory of splitting. */
const partBytesPerOperation = 32;

/** Starts a check, or returns why the model cannot check the history. O(events). */
export function startCheck(model: AnyModel, given: History, options: LinearizabilityOptions): RunningCheck | Refusal {
  const startedMs = options.now?.();
  const initial = refusalOfOptions(options) ?? initialState(model, options.initial);
  if (initial.kind === 'refused') return initial;
  const { history, doubt } = interpret(model, given);
  const unknownName = refusalOfFailed(model, history);
  if (!history.invocationsKnown) return unknownName ?? refused(withoutInvocations);
  const shared: CheckContext = {
    classes: new ClassTable(model, history),
    procedures: options.searchOnly === true ? [] : proceduresFor(model),
    limits: new Limits(options),
    transitions: undefined,
    bytes: 0,
    searching: false,
    violatedElsewhere: false,
  };
  const tooLarge = shared.limits.checkAllocation(partBytesPerOperation * history.length);
  if (tooLarge !== undefined) return refused(tooLarge);
  const hasUnknownResult = options.nilReads === 'unknown' ? nilReadsIn(model, history) : undefined;
  const parts = split(history, model.partition, options.failedCas ?? 'ignore', hasUnknownResult);
  const attempts = parts.map((part) => new Attempt({ history, part, model, initial: initial.state }, shared));
  // Before anything is decided: an operation without a key may have changed every key.
  const refusal = unknownName ?? doubt ?? refusalOfKeyless(model, history, parts);
  return { history, model, options, startedMs, attempts, shared, refusal, unrecognized: new Map() };
}

const withoutInvocations =
  'linearizability depends on when each operation began, and the history has only completions; ' +
  '--consistency sequential does not need that';

/** The result, with an explanation of every part in violation. */
export function* conclude(running: RunningCheck): InSteps<LinearizabilityResult> {
  const { history, model, options, startedMs, shared, refusal, unrecognized } = running;
  const attempts = running.attempts.map(({ reported }) => reported);
  const violated = attempts.some(({ outcome }) => outcome?.kind === 'illegal');
  if (refusal !== undefined && !violated) return refusedResult(refusal);
  let perKey: KeyResult[] = [];
  const first = options.explain === 0 || options.explain === false ? undefined : yield* provenFirst(attempts, shared);
  const explainer = new Explainer(shared, options);
  const firstResult = first && (yield* resultOf(first, explainer, options));
  const anomalies = new AnomalyCollector();
  for (const attempt of attempts) {
    if (attempt.outcome?.kind === 'illegal') yield;
    const result =
      firstResult !== undefined && attempt === first ? firstResult : yield* resultOf(attempt, explainer, options);
    const problem = result.kind === 'pass' ? unrecognized.get(attempt.subproblem.part.key) : undefined;
    perKey.push(problem === undefined ? result : asUndecided(result, problem));
    if (result.kind === 'violation' && options.explain !== false && options.explain !== 'verdict')
      anomalies.add(attempt.subproblem, result.explanation.operation);
  }
  const legal = perKey.every(({ kind }) => kind === 'pass');
  const vacuity = legal && options.vacuous !== 'pass' ? vacuityOf(history, model, attempts, shared) : undefined;
  if (vacuity !== undefined) perKey = perKey.map((key) => asUndecided(key, vacuity));
  const configurations = perKey.reduce((sum, key) => sum + key.configurations, 0);
  const operations = perKey.reduce((sum, key) => sum + key.operations, 0);
  const stats = { operations, keys: attempts.length, configurations };
  return {
    verdict: vacuity === undefined ? summary(history, perKey) : undecided(vacuity),
    perKey,
    stats: startedMs === undefined ? stats : { ...stats, ms: options.now!() - startedMs },
    ...(anomalies.any ? { affected: anomalies.affected(options.affectedMax) } : {}),
  };
}

/** Explains why a history without a contradiction is vacuous, if it is. */
function vacuityOf(
  history: History,
  model: AnyModel,
  attempts: readonly Attempt[],
  { limits }: CheckContext,
): string | undefined {
  const parts = attempts.map(({ subproblem }) => subproblem.part);
  try {
    return whyVacuous(model, history, parts, limits.checkpoint);
  } catch (error) {
    if (!(error instanceof LimitReached)) throw error;
    return error.why;
  }
}

const asUndecided = ({ key, operations, procedure, configurations }: KeyResult, why: string): KeyResult => ({
  key,
  operations,
  procedure,
  configurations,
  kind: 'undecided',
  why,
  explained: operations,
});

function initialState(model: AnyModel, value: Value | undefined) {
  return value === undefined ? ({ kind: 'state', state: model.initial } as const) : model.startingFrom(value);
}

export const refusedResult = ({ why }: Refusal): LinearizabilityResult => ({
  verdict: undecided(why),
  perKey: [],
  stats: { operations: 0, keys: 0, configurations: 0 },
  refusal: why,
});

function* resultOf(attempt: Attempt, explainer: Explainer, options: LinearizabilityOptions): InSteps<KeyResult> {
  const { key, length: operations, configurations } = attempt;
  const outcome = attempt.outcome!;
  const common = { key, operations, configurations, procedure: outcome.procedure };
  switch (outcome.kind) {
    case 'linearizable': {
      if (options.linearizations !== true) return { ...common, kind: 'pass' };
      const { ops } = attempt.subproblem.part;
      return { ...common, kind: 'pass', linearization: Array.from(outcome.order(), (op) => ops[op]!) };
    }
    case 'illegal': {
      const explanation = yield* explainer.explain(attempt, outcome);
      const rests = explainer.canContinue && (yield* restsOnNilReads(attempt, explanation, explainer.shared));
      return { ...common, kind: 'violation', explanation, ...(rests ? { restsOnNilReads: true } : {}) };
    }
    case 'undecided':
      return { ...common, kind: 'undecided', why: outcome.why, explained: outcome.explained };
    default:
      return outcome satisfies never;
  }
}

function summary(history: History, perKey: readonly KeyResult[]): Verdict {
  const violations = perKey.filter((key) => key.kind === 'violation');
  const first = headline(history, violations);
  if (first !== undefined) {
    const others = violations.length > 1 ? ` (and ${othersViolated(violations.length - 1)})` : '';
    const indexes = first.explanation.involved.map((op) => history.index(op));
    const note = first.restsOnNilReads === true ? `; ${nilReadNote}` : '';
    return violation(`not linearizable: ${first.explanation.why}${others}${note}`, indexes);
  }
  const open = perKey.filter((key) => key.kind === 'undecided');
  const sample = open[0];
  if (sample === undefined) return pass;
  const where = sample.key === undefined ? '' : ` on key ${show(sample.key)}`;
  const many = open.length > 1 ? `, and ${open.length - 1} more keys are undecided` : '';
  const far = `after ${sample.explained} of ${sample.operations} operations`;
  return undecided(
    `linearizability: ${sample.why}${where} ${far}${many} (${perKey.length === 1 ? '1 key' : `${perKey.length} keys`} in total)`,
  );
}
