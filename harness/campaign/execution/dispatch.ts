/** Starts jobs in order, as many at a time as there is room for, and collects their results. */
import { hasVirtualTime } from '../../environments/catalogue.ts';
import { classOf } from '../../run/jobs/combine.ts';
import { type Executor, keyOf, type WorkUnit } from '../../run/jobs/job.ts';
import { type RunUnit, summaryIn } from '../../run/jobs/run-unit.ts';
import { blamesOverload } from '../../store/doubts.ts';
import type { FirstAttempt, RunSummary } from '../../store/run-summary.ts';
import { isExclusive, isRun, type JobPlan } from '../planning/job-plan.ts';
import { type FinishedRun, finishedRun, isFinding, outcomeOf, runsOfCluster } from './finished-run.ts';

export interface DispatchOptions {
  readonly executor: Pick<Executor, 'capacity' | 'run' | 'withdraw'>;
  /** See `RunRecord.campaign`. */
  readonly id?: string;
  readonly signal: AbortSignal;
  /** Each run ends at its first violation, unless it is simulated and must stay repeatable. */
  readonly stopOnViolation?: boolean;
  /** See `RunUnit`. */
  readonly reportsEachCompanion?: boolean;
  /** Asked before a run joins `active` others, until it resolves to true. See `hasIdleCpu`. */
  readonly hasRoom?: ((active: number, plan: JobPlan, totalRunMs: number) => Promise<boolean>) | undefined;
  /** The most runs at once while this one executes. The executor's capacity applies too. */
  readonly maxActive?: ((plan: JobPlan) => number) | undefined;
  /** Asked for another run whenever none is waiting. If it has none, it is asked again after each `onEnd` has resolved. */
  readonly more?: (() => JobPlan | undefined) | undefined;
  /** Asked once there is room for that run, which may be much later. Returns the run that starts in its place, if any. */
  readonly admit?: (() => { readonly plan: JobPlan; readonly unit: Partial<RunUnit> } | undefined) | undefined;
  readonly onStart: (plan: JobPlan) => void;
  /** Adds `FinishedRun.triage`. The run keeps its place meanwhile, because that takes replays. */
  readonly triage?: (run: FinishedRun) => Promise<FinishedRun>;
  /** Called again for a plan, with the run that it `replaces`, if an earlier attempt turns out to be a violation. */
  readonly onEnd: (ended: FinishedRun, replaces?: FinishedRun) => unknown;
  /** If set, it replaces `onEnd` for a run that an overload left undecided. That run is repeated once, alone. */
  readonly onOverload?: ((first: FinishedRun) => void) | undefined;
  /** Other runs make up for one that has only too little evidence, so it is not repeated. */
  readonly toleratesThin?: boolean;
  /** See `Leftovers.doubt`. */
  readonly onDoubt?: (why: string) => void;
}

interface Job {
  readonly plan: JobPlan;
  readonly unit: WorkUnit;
}

/** Executes the plans in order, as many at a time as the executor takes and the machine has room for. */
export async function dispatchJobs(plans: readonly JobPlan[], options: DispatchOptions): Promise<FinishedRun[]> {
  const { executor, signal, onOverload } = options;
  const jobs = plans.map((plan, place): Job => ({ plan, unit: unitOf(plan, place, options) }));
  const ended: FinishedRun[] = [];
  const overloaded: { readonly job: Job; readonly first: FinishedRun; readonly summary: RunSummary }[] = [];
  const execute = async ({ plan, unit }: Job): Promise<FinishedRun> => {
    options.onStart(plan);
    const run = finishedRun(plan, await executor.run(unit, signal));
    if (options.triage === undefined) return run;
    const companionRuns: FinishedRun[] = [];
    for (const own of run.companionRuns ?? []) companionRuns.push(await options.triage(own));
    return { ...(await options.triage(run)), ...(run.companionRuns && { companionRuns }) };
  };
  const end = async (run: FinishedRun): Promise<void> => {
    ended.push(run);
    await options.onEnd(run);
  };

  const admit = (waiting: Job): Job | undefined => {
    if (options.admit === undefined) return waiting;
    const admitted = options.admit();
    if (admitted === undefined) return undefined;
    const job = { plan: admitted.plan, unit: { ...unitOf(admitted.plan, 0, options), ...admitted.unit } };
    jobs.push(job);
    return job;
  };

  await startEach(jobs, admit, options, async (job) => {
    const first = await execute(job);
    const summary = summaryIn(first);
    // A repetition would discard what the companions have found.
    const isFinal = signal.aborted || first.companionRuns !== undefined;
    if (onOverload === undefined || summary === undefined || isFinal || !isSpoiled(first, summary, options))
      return end(first);
    overloaded.push({ job, first, summary });
    onOverload(first);
  });

  for (const { job, first, summary } of overloaded) {
    const unit = { ...job.unit, isRepetition: true } as const;
    const second = signal.aborted ? undefined : await execute({ plan: job.plan, unit });
    const isCutShort = second === undefined || (signal.aborted && !hasViolation(second));
    await end(isCutShort ? first : { ...second, firstAttempt: firstAttemptOf(summary) });
  }

  const { violations, doubt } = await executor.withdraw();
  for (const { plan, unit } of jobs) {
    const late = violations.get(keyOf(unit));
    if (late?.result === undefined) continue;
    const run = finishedRun(plan, late);
    const at = ended.findIndex((one) => one.plan === plan);
    const earlier = ended[at];
    if (earlier !== undefined && hasViolation(earlier)) continue;
    ended[at === -1 ? ended.length : at] = run;
    options.onEnd(run, earlier);
  }
  if (doubt !== undefined) options.onDoubt?.(doubt);
  return ended;
}

/** Whether an overload may have left the run undecided. The doubt `overload` can also hide a defect. */
function isSpoiled(run: FinishedRun, summary: RunSummary, { toleratesThin }: DispatchOptions): boolean {
  const outcome = outcomeOf(run);
  if (isFinding(outcome)) return summary.overload !== undefined;
  if ([outcome, ...(summary.companions ?? [])].some(({ doubts }) => blamesOverload(doubts))) return true;
  return summary.overload !== undefined && !(toleratesThin && classOf(outcome) === 'thin');
}

/** Resolves when every job that was started has ended. */
async function startEach(
  jobs: readonly Job[],
  admit: (waiting: Job) => Job | undefined,
  options: DispatchOptions,
  work: (job: Job) => Promise<void>,
): Promise<void> {
  const { executor, more, hasRoom, maxActive = () => executor.capacity, signal } = options;
  const { capacity } = executor;
  const waiting = [...jobs];
  const active = new Map<Job, Promise<unknown>>();
  let totalRunMs = 0;
  let updatedMs = performance.now();
  /** Must be called before each change of `active`. */
  const updateRunTime = (): number => {
    const nowMs = performance.now();
    totalRunMs += active.size * (nowMs - updatedMs);
    updatedMs = nowMs;
    return totalRunMs;
  };
  while (!signal.aborted) {
    const next = waiting.length === 0 ? more?.() : undefined;
    if (next !== undefined) waiting.push({ plan: next, unit: unitOf(next, 0, options) });
    if (waiting.length + active.size === 0) break;
    const isClusterInUse = [...active.keys()].some(({ plan }) => isExclusive(plan));
    const job = waiting.find(({ plan }) => !isClusterInUse || !isExclusive(plan));
    const isAtLimit = ({ plan }: Job): boolean => active.size >= Math.min(capacity, maxActive(plan));
    if (job === undefined || [job, ...active.keys()].some(isAtLimit)) {
      await Promise.race(active.values());
      continue;
    }
    // The end of a run makes the measurement obsolete.
    const mayStart =
      hasRoom === undefined ||
      active.size === 0 ||
      (await Promise.race([hasRoom(active.size, job.plan, updateRunTime()), ...active.values()]));
    if (mayStart !== true || signal.aborted) continue;
    const started = admit(job);
    waiting.splice(waiting.indexOf(job), 1);
    if (started === undefined) continue;
    updateRunTime();
    active.set(
      started,
      work(started).then(() => {
        updateRunTime();
        active.delete(started);
      }),
    );
  }
  await Promise.all(active.values());
}

function unitOf(plan: JobPlan, place: number, options: DispatchOptions): WorkUnit | RunUnit {
  const { id: campaign, stopOnViolation, reportsEachCompanion } = options;
  if (!isRun(plan)) return { kind: plan.jobKind.name, request: plan.request, place };
  return {
    kind: 'run',
    request: plan.request,
    ...(campaign !== undefined && { campaign }),
    place,
    ...(reportsEachCompanion && { reportsEachCompanion }),
    ...(stopOnViolation && !hasVirtualTime(plan.environment) && { stopOnViolation }),
  };
}

/** Whether or not it is accepted. */
const hasViolation = (cluster: FinishedRun): boolean =>
  runsOfCluster(cluster).some(({ triage: _, ...run }) => outcomeOf(run).verdict === 'violation');

const firstAttemptOf = ({ dir, why, overload = '' }: RunSummary): FirstAttempt => ({ dir, why, overload });
