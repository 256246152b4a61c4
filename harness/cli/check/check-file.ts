import { check } from '../../../checkers/check.ts';
import { judge } from '../../../checkers/checker.ts';
import { Notes } from '../../../checkers/framework/notes.ts';
import { noteUnansweredFinalReads } from '../../../checkers/framework/unanswered-reads.ts';
import type { History } from '../../../checkers/history/history.ts';
import { isEvaluation } from '../../../checkers/history/named-events.ts';
import { headline } from '../../../checkers/linearizability/explain/headline.ts';
import { models } from '../../../checkers/models/models.ts';
import { heapFull, monotonicMs, residentBytes } from '../../../checkers/parallel/runtime.ts';
import { otherReadingOf } from '../../../checkers/readings/readings.ts';
import { guardModel } from '../../../checkers/user-model/guarded-model.ts';
import { graver, pass, undecided, type Verdict } from '../../../checkers/verdict.ts';
import { Budget, type FileLimits } from './budget.ts';
import type { PropertyCheck } from './property-check.ts';
import type { PropertyResult } from './property-result.ts';
import { type ReadSettings, readWithin } from './read.ts';
import { withRegisterDeletes } from './register-deletes.ts';

export interface CheckedFile {
  readonly file: string;
  readonly verdict: Verdict;
  readonly results: readonly PropertyResult[];
  /** Undefined if the file could not be read within the limits. */
  readonly history: History | undefined;
  readonly parseMs: number;
  readonly checkMs: number;
  /** Whether the check has used up its time limit. */
  readonly isOutOfTime?: boolean;
}

export interface FileRequest {
  /** `file` is the name as given by the user; `path` is the resolved history file. */
  readonly file: string;
  readonly path: string;
  readonly reading: ReadSettings;
  readonly properties: readonly PropertyCheck[];
  /** Default: `all`. */
  readonly explain?: ExplainedKeys;
}

/** Which violations of linearizability are explained: all, only the one that the verdict describes, or none. */
export type ExplainedKeys = 'all' | 'verdict' | false;

/** Reads a file and checks all requested properties. @throws UsageError if the file cannot be read or is malformed */
export async function checkFile(
  { file, path, reading: readOptions, properties, explain = 'all' }: FileRequest,
  limits: FileLimits,
): Promise<CheckedFile> {
  const budget = new Budget(limits);
  const startMs = monotonicMs();
  const reading = await readWithin(path, readOptions, budget);
  const parsedMs = monotonicMs();
  const common = { file, parseMs: parsedMs - startMs };
  if (!reading.done) {
    const verdict = undecided(reading.why);
    return { ...common, verdict, results: [], history: undefined, checkMs: 0, isOutOfTime: budget.msLeft === 0 };
  }
  const history = properties.reduce(prepared, reading.result);
  const ofRun = properties.find((property) => property.kind === 'run');
  if (ofRun === undefined && history.length === 0 && !history.named.some(isEvaluation)) {
    const verdict = undecided('the history has no operations');
    return { ...common, verdict, results: [], history, checkMs: 0 };
  }
  const results: PropertyResult[] = [];
  for (const property of properties.filter((one) => one.kind !== 'run')) {
    const result = await checkBothReadings(
      await withRegisterDeletes(property, history, path),
      history,
      budget,
      explain,
    );
    results.push(property.kind === 'other' ? result : withFinalReadNotes(result, history));
  }
  const verdict = results.map((propertyResult) => propertyResult.verdict).reduce(graver, pass as Verdict);
  const concluded = ofRun && (await import('./findings.ts')).concludeRun(ofRun, results, history);
  return {
    ...common,
    verdict,
    results,
    ...concluded,
    history,
    checkMs: monotonicMs() - parsedMs,
    isOutOfTime: budget.msLeft === 0,
  };
}

/** These checks need no final reads, but without one, the last writes are not tested. */
function withFinalReadNotes(result: PropertyResult, history: History): PropertyResult {
  if (result.verdict.kind !== 'pass') return result;
  const notes = new Notes(history);
  noteUnansweredFinalReads(history, ['read', 'txn'], notes);
  return { ...result, details: notes.details() };
}

const prepared = (history: History, property: PropertyCheck): History =>
  ('prepare' in property ? property.prepare?.(history) : undefined) ?? history;

/** The other kinds of check try the second reading themselves. */
async function checkBothReadings(
  property: Exclude<PropertyCheck, { kind: 'run' }>,
  history: History,
  budget: Budget,
  explain: ExplainedKeys,
): Promise<PropertyResult> {
  const result = await checkProperty(property, history, budget, explain);
  if (property.kind !== 'isolated') return result;
  const second = otherReadingOf(history, result.verdict);
  if (second === undefined) return result;
  const other = await checkBothReadings(property, second.history, budget, explain);
  const doubt = second.doubtOf(other.verdict);
  if (doubt === other.verdict) return other;
  const { checker, procedure } = result;
  return doubt === undefined ? result : { checker, procedure, verdict: doubt, perKey: [] };
}

async function checkProperty(
  property: Exclude<PropertyCheck, { kind: 'run' }>,
  history: History,
  budget: Budget,
  explain: ExplainedKeys,
): Promise<PropertyResult> {
  switch (property.kind) {
    case 'linearizable':
      return await linearizability(property, history, budget, explain);
    case 'sequential':
      return await sequential(property, history, budget);
    case 'isolated':
      return await isolated(property, history, budget);
    case 'other': {
      const { checker } = property;
      const limits = { timeMs: budget.msLeft, memoryBytes: budget.limits.memoryBytes, now: monotonicMs };
      const checking = budget.within(() => judge([checker], history, limits));
      const { verdict, details } = checking.done ? checking.result[0]! : { verdict: undecided(checking.why) };
      const own = property.own && { own: property.own };
      return { checker: checker.name, procedure: checker.name, verdict, details, perKey: [], ...own };
    }
    default:
      return property satisfies never;
  }
}

async function isolated(
  { checker }: Extract<PropertyCheck, { kind: 'isolated' }>,
  history: History,
  budget: Budget,
): Promise<PropertyResult> {
  const { analyseTransactions } = await import('../../../checkers/transactions/transactions.ts');
  const { model, ...isolationOptions } = checker.isolates;
  const { strongestLevels } = await import('../../../checkers/transactions/strongest.ts');
  const options = { ...isolationOptions, checkpoint: budget.checkpoint };
  const checking = budget.within(() => analyseTransactions(model, history, options));
  const common = { checker: checker.name, procedure: 'dependencies', perKey: [] };
  if (!checking.done) return { ...common, verdict: undecided(checking.why) };
  const analysis = checking.result;
  const { result } = analysis;
  const levels = budget.within(() => strongestLevels(analysis));
  const strongest = levels.done ? levels.result : result.verdict.kind === 'pass' ? [isolationOptions.isolation] : [];
  return {
    ...common,
    verdict: result.verdict,
    isolation: { ...result, isolation: isolationOptions.isolation, strongest },
  };
}

const unexplainedNote = 'the cause may be earlier than the named operation; check without --no-explain to find it';

async function linearizability(
  { checker, modelUrl }: Extract<PropertyCheck, { kind: 'linearizable' }>,
  history: History,
  budget: Budget,
  explain: ExplainedKeys,
): Promise<PropertyResult> {
  const { model, ...options } = checker.asks;
  const { verdict, perKey } = await check(model, history, {
    ...options,
    ...(explain === 'all' ? {} : { explain }),
    timeLimitMs: budget.msLeft,
    memoryLimitBytes: budget.limits.memoryBytes,
    signal: budget.limits.signal,
    onSigint: budget.limits.onSigint,
    ...(modelUrl === undefined ? {} : { modelUrl }),
  });
  const procedures = [...new Set(perKey.map(({ procedure }) => procedure))].sort();
  const propertyResult: PropertyResult = {
    checker: checker.name,
    procedure: procedures.join(', ') || checker.name,
    verdict,
    perKey,
  };
  const violated = headline(
    history,
    perKey.filter((key) => key.kind === 'violation'),
  );
  if (violated === undefined) return propertyResult;
  if (!explain) return { ...propertyResult, unexplained: true, details: { notes: [unexplainedNote] } };
  const { staleButOrdered } = await import('../../../checkers/sequential/stale-but-ordered.ts');
  const limits = {
    now: monotonicMs,
    timeLimitMs: Math.min(budget.msLeft, maxWeakerCheckMs),
    ...(explain === 'verdict' && { stateLimit: maxWeakerCheckStates }),
  };
  const guard = models.get(model.name) === model ? 'sure to end' : 'guarded';
  const weakerCheck = budget.within(
    () => staleButOrdered(model, history, violated.key, { ...options, ...limits }),
    guard,
  );
  return weakerCheck.done && weakerCheck.result !== undefined
    ? { ...propertyResult, weaker: weakerCheck.result }
    : propertyResult;
}

/** Time limit for deciding whether a violation is "stale but ordered". */
const maxWeakerCheckMs = 500;

/** Every order of appends gives another state, so an unlimited search would take far longer than the check itself. */
const maxWeakerCheckStates = 2000;

async function sequential(
  { model, url, ...options }: Extract<PropertyCheck, { kind: 'sequential' }>,
  history: History,
  budget: Budget,
): Promise<PropertyResult> {
  const { checkSequential } = await import('../../../checkers/sequential/sequential.ts');
  const { findLawViolation } = await import('../../../checkers/user-model/laws.ts');
  const { memoryBytes, signal } = budget.limits;
  const limits = {
    now: monotonicMs,
    timeLimitMs: budget.msLeft,
    memoryLimitBytes: memoryBytes,
    memoryUsed: residentBytes(memoryBytes),
    heapFull,
    cancelled: () => signal.aborted,
  };
  const checkedModel = url === undefined ? model : guardModel(model);
  const checking = budget.within(() => {
    const broken =
      url === undefined ? undefined : findLawViolation(checkedModel, history, options.failedCas ?? 'ignore');
    return broken === undefined
      ? checkSequential(checkedModel, history, { ...options, ...limits }).verdict
      : undecided(broken);
  });
  const verdict = checking.done ? checking.result : undecided(`sequential consistency: ${checking.why}`);
  return { checker: `sequential ${model.name}`, procedure: 'sequential', verdict, perKey: [] };
}
