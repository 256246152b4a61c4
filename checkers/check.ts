import { ABSENT, type History } from './history/history.ts';
import {
  conclude,
  confirmed,
  decideParts,
  forSecondReading,
  type LinearizabilityResult,
  type RunningCheck,
  refusedResult,
  secondReadingOf,
  startCheck,
} from './linearizability/linearizability.ts';
import type { LinearizabilityOptions } from './linearizability/options.ts';
import { atOnce, skippedAfterViolation } from './linearizability/turns.ts';
import { requireModelAndHistory } from './models/arguments.ts';
import { type CustomModel, toModel } from './models/custom-model.ts';
import { type AnyModel, type Recorded, type Refusal, refused } from './models/model.ts';
import { models } from './models/models.ts';
import { Interrupted } from './parallel/guard.ts';
import { type ModelSource, sourceOf } from './parallel/model-source.ts';
import { heapFull, monotonicMs, residentBytes, spareCores } from './parallel/runtime.ts';
import { TimeSlicer } from './parallel/time-slicer.ts';
import type { WorkerPool } from './parallel/worker-pool.ts';
import { guardModel, ModelFailure } from './user-model/guarded-model.ts';
import type { findLawViolation } from './user-model/laws.ts';

/** Options and resource limits of a check. */
export interface CheckOptions extends Omit<LinearizabilityOptions, 'now' | 'memoryUsed' | 'heapFull'> {
  /** Time limit in milliseconds, measured from the call. When it expires, the verdict is `undecided`. */
  readonly timeLimitMs?: number;
  /** Limit on the resident set size of the whole process, in bytes. */
  readonly memoryLimitBytes?: number;
  /**
   * Aborting stops the check with the verdict `undecided`, unless a violation was already found.
   *
   * Takes effect within 100 ms, but see `check` for long histories. An explanation in progress is replaced by a brief
   * one.
   */
  readonly signal?: AbortSignal;
  /** Maximum number of worker threads for hard keys; 0 disables them. Default: the number of cores minus one. */
  readonly workers?: number;
  /** Milliseconds before workers start, provided that at least two keys are still undecided. Default: 1000. */
  readonly helpAfterMs?: number;
  /** URL of the module that exports the model, so that worker threads can load it. Not needed for built-in models. */
  readonly modelUrl?: string;
  /** Called on Ctrl-C instead of the process's SIGINT handlers. The check then stops. */
  readonly onSigint?: () => void;
}

/** The overall verdict and the result for each key. */
export interface CheckResult extends LinearizabilityResult {
  readonly stats: LinearizabilityResult['stats'] & {
    /** Duration of the check in milliseconds. */
    readonly ms: number;
    /** Number of keys that were decided. */
    readonly keysDecided: number;
    /** Number of worker threads used. */
    readonly workers: number;
  };
}

/**
 * Workers take about 250 ms to start and search their keys from scratch. After this delay, that overhead is small even
 * if the check was nearly done.
 */
const defaultHelpAfterMs = 1000;

/** Longer histories are checked under the watchdog from the start. */
const maxUnguardedLength = 10_000;

/**
 * Decides whether a history is linearizable, without blocking the event loop and within limits on time and memory.
 *
 * See `checkLinearizability` for the definition, the guarantees and the cost.
 *
 * The work runs on the caller's thread in 25 ms time slices, because most histories are decided faster than they could be
 * copied to another thread. Worker threads take over some keys only if at least two are still undecided after one second
 * and the model can be loaded in another thread. They have exited by the time the promise resolves.
 *
 * The search and the explanation proceed in steps of a few milliseconds. The exceptions are passes over all operations of a
 * key: partitioning the history, linear-time procedures and search setup. These take 0.2 to 1.5 s per million operations,
 * so above about 50,000 operations on one key they may block the event loop, and delay an abort, for more than 100 ms.
 *
 * The memory limit applies to the whole process. Search tables are allocated only if they fit, so the process exceeds the
 * limit by at most 10%. Code that does not return by the deadline, such as a custom model's `step`, is terminated 200 ms
 * later.
 *
 * A faulty model or history never causes a rejection: the verdict is `undecided`, with the reason. An argument that is not
 * a model or not a history causes a `TypeError`.
 *
 *
 * @example
 * import { check, models, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"x","value":1}
 * {"process":0,"type":"ok","f":"write","key":"x","value":1}
 * {"process":1,"type":"invoke","f":"read","key":"x"}
 * {"process":1,"type":"ok","f":"read","key":"x","value":null}
 * `);
 * if (read.kind === 'history') {
 *   const { verdict, perKey } = await check(models.get('kv')!, read.history, { timeLimitMs: 10_000 });
 *   console.log(verdict.kind, perKey.length); // violation 1
 * }
 */
export async function check(by: CustomModel, history: History, options: CheckOptions = {}): Promise<CheckResult> {
  requireModelAndHistory(by, history);
  return await checkReading(by, history, options, (models.get(by.name) as unknown) === by);
}

/** A second reading may vary a built-in model, which then needs no guards either. */
async function checkReading(
  by: CustomModel,
  history: History,
  options: CheckOptions,
  isBuiltIn: boolean,
): Promise<CheckResult> {
  const model = toModel(by);
  const startedMs = monotonicMs();
  const deadlineMs = startedMs + (options.timeLimitMs ?? Number.POSITIVE_INFINITY);
  const trusted = isBuiltIn && history.length <= maxUnguardedLength;
  const checkLaws = isBuiltIn ? undefined : (await import('./user-model/laws.ts')).findLawViolation;
  const pace = new TimeSlicer({ deadlineMs, onSigint: options.onSigint, trusted });
  try {
    const begun = pace.once(() => prepare(isBuiltIn ? model : guardModel(model), history, options, checkLaws));
    if ('why' in begun) return withStats(refusedResult(begun), startedMs, 0);
    const result = await decide(begun, pace, { model, options, startedMs, deadlineMs });
    const second = secondReadingOf(history, result, by, options);
    if (second === undefined) return result;
    return confirmed(
      result,
      second,
      await checkReading(second.model ?? by, second.history, forSecondReading(options, result), isBuiltIn),
    );
  } catch (error) {
    if (!(error instanceof ModelFailure || error instanceof Interrupted)) throw error;
    return withStats(refusedResult(refused(describeError(error, history))), startedMs, 0);
  }
}

/** Prepares the check. A custom model is first validated against the operations of the history. */
function prepare(
  model: AnyModel,
  history: History,
  options: CheckOptions,
  checkLaws?: typeof findLawViolation,
): RunningCheck | Refusal {
  const begun = startCheck(model, history, withResourceProbes(options));
  const broken = 'why' in begun ? undefined : checkLaws?.(model, history, options.failedCas ?? 'ignore');
  return broken === undefined ? begun : refused(broken);
}

interface CheckCall {
  readonly model: AnyModel;
  readonly options: CheckOptions;
  readonly startedMs: number;
  readonly deadlineMs: number;
}

async function decide(begun: RunningCheck, pace: TimeSlicer, call: CheckCall): Promise<CheckResult> {
  const help = new OnDemandWorkers(begun, call);
  let explained = begun.options.explain;
  try {
    await decideWithWorkers(begun, pace, help);
  } catch (error) {
    if (!(error instanceof Interrupted || error instanceof ModelFailure)) throw error;
    const why = describeError(error, begun.history);
    await help.dismiss(why);
    for (const attempt of begun.attempts) attempt.abandon(why);
    if (explained !== false) explained = 0;
  } finally {
    await help.dismiss('cancelled');
  }
  const result = await explain(begun, pace, explained);
  return withStats(result, call.startedMs, help.threads);
}

/** Decides all partitions, with worker threads if they are worthwhile. */
async function decideWithWorkers(begun: RunningCheck, pace: TimeSlicer, help: OnDemandWorkers): Promise<void> {
  const work = decideParts(begun);
  while (pace.runSlice(work).done !== true) {
    await pace.yieldToEventLoop();
    await help.startIfWorthwhile();
  }
  await help.settle();
}

/** Starts worker threads on demand. */
class OnDemandWorkers {
  private readonly begun: RunningCheck;
  private readonly call: CheckCall;
  private readonly workers: number;
  private readonly source: ModelSource | undefined;
  private helpers: WorkerPool | undefined;

  constructor(begun: RunningCheck, call: CheckCall) {
    this.begun = begun;
    this.call = call;
    this.workers = call.options.workers ?? spareCores();
    this.source = sourceOf(call.model, call.options.modelUrl);
  }

  get threads(): number {
    return this.helpers?.count ?? 0;
  }

  /** Starts the workers if they are worthwhile by now. Call this between time slices. */
  async startIfWorthwhile(): Promise<void> {
    const { attempts, shared } = this.begun;
    const { startedMs, deadlineMs, options } = this.call;
    if (this.helpers !== undefined || this.source === undefined || this.workers < 1 || !shared.searching) return;
    const late = monotonicMs() - startedMs >= (options.helpAfterMs ?? defaultHelpAfterMs);
    if (!late || attempts.filter(({ open, portable }) => open && portable).length < 2) return;
    const { WorkerPool } = await import('./parallel/worker-pool.ts');
    this.helpers = new WorkerPool(this.begun, {
      model: this.source,
      workers: this.workers,
      memoryLimitBytes: options.memoryLimitBytes ?? Number.POSITIVE_INFINITY,
      msLeft: deadlineMs - monotonicMs(),
    });
  }

  /** Waits for the workers. Call this when the main thread has no work left. */
  async settle(): Promise<void> {
    const { attempts, shared } = this.begun;
    if (attempts.some(({ outcome }) => outcome?.kind === 'illegal')) this.helpers?.stop(skippedAfterViolation);
    await this.helpers?.settle(() => shared.limits.exceeded());
  }

  async dismiss(why: string): Promise<void> {
    await this.helpers?.terminate(why);
  }
}

/** Builds the result. If the explanation fails, returns a result without one. */
async function explain(
  begun: RunningCheck,
  pace: TimeSlicer,
  explained: CheckOptions['explain'],
): Promise<LinearizabilityResult> {
  const options = explained === undefined ? begun.options : { ...begun.options, explain: explained };
  try {
    return await pace.finish(conclude({ ...begun, options }));
  } catch (error) {
    if (!(error instanceof Interrupted || error instanceof ModelFailure)) throw error;
    // A brief violation report does not call the model, so it always terminates.
    const violated = begun.attempts.some(({ outcome }) => outcome?.kind === 'illegal');
    if (violated)
      return atOnce(conclude({ ...begun, options: { ...begun.options, explain: 0, linearizations: false } }));
    return refusedResult(refused(describeError(error, begun.history)));
  }
}

function withResourceProbes({ signal, cancelled, ...options }: CheckOptions): LinearizabilityOptions {
  const { memoryLimitBytes } = options;
  return {
    ...options,
    now: monotonicMs,
    heapFull,
    cancelled: () => signal?.aborted === true || cancelled?.() === true,
    ...(memoryLimitBytes === undefined ? {} : { memoryUsed: residentBytes(memoryLimitBytes) }),
  };
}

function withStats(result: LinearizabilityResult, startedMs: number, workers: number): CheckResult {
  const keysDecided = result.perKey.filter(({ kind }) => kind !== 'undecided').length;
  return { ...result, stats: { ...result.stats, ms: monotonicMs() - startedMs, keysDecided, workers } };
}

function describeError(error: Interrupted | ModelFailure, history: History): string {
  if (error instanceof Interrupted) return error.why;
  const { recorded } = error;
  const op = recorded === undefined ? -1 : indexOf(recorded, history);
  return op < 0 ? error.message : `${error.message} (index ${history.index(op)})`;
}

/** Finds the first operation with the same name, input and outcome. */
function indexOf({ f, input, outcome }: Recorded, history: History): number {
  const name = history.names.find(f);
  const value = input === undefined ? ABSENT : history.values.find(input);
  for (let op = 0; op < history.length; op++) {
    if (history.f[op] === name && history.input[op] === value && history.operation(op).outcome === outcome) return op;
  }
  return -1;
}
