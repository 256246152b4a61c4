/** The second step of a campaign: tests the kept findings, measures the system, and executes and records the jobs. */
import { environmentNamed } from '../environments/catalogue.ts';
import { describeNetwork } from '../environments/cluster/network-choice.ts';
import type { Wait } from '../run/attempts/waits.ts';
import type { Executor } from '../run/jobs/job.ts';
import { maxPacedRuns, Pacer } from '../run/jobs/pacing.ts';
import { runKindWith } from '../run/jobs/run-kind.ts';
import type { RunResult, RunUnit } from '../run/jobs/run-unit.ts';
import { defined } from '../support/defined.ts';
import { duration as formatDuration } from '../support/format.ts';
import { monotonicMs, now } from '../support/host.ts';
import { oneLine } from '../support/terminal.ts';
import { nsPerMs } from '../support/time.ts';
import { type DispatchOptions, dispatchJobs } from './execution/dispatch.ts';
import { type FinishedRun, isFinding, jsonOf, outcomeOf, runsOfCluster } from './execution/finished-run.ts';
import { KeptInCampaign } from './execution/kept-findings.ts';
import { type Progress, progressOf, showTrialProgress, silentProgress } from './execution/progress.ts';
import type { ExecutedCampaign } from './judge.ts';
import { describePace } from './pace/describe.ts';
import { measurePace, needsTrial } from './pace/measure-pace.ts';
import { maxRunsAt, type Pace } from './pace/pace.ts';
import type { PlannedCampaign, PlannedRun } from './plan.ts';
import { defaultBudgetMs, maxBudgetMs } from './planning/budget.ts';
import { isRun, type JobPlan } from './planning/job-plan.ts';
import { promisedInPlans } from './planning/promised.ts';
import { withoutBlindFaults } from './planning/scope.ts';
import { TimedRuns } from './planning/timed-runs.ts';
import { campaignRun, companionEntries, prunedIfPass } from './record/entry.ts';
import type { CampaignScope } from './record/record.ts';
import { CampaignRecordWriter } from './record/record-writer.ts';
import type { Checkpoint } from './resume/checkpoint.ts';
import type { CampaignSettings } from './settings.ts';
import { byReason, describeOmission } from './summary/left-out.ts';

/** How many runs this machine takes at once. */
interface Room {
  readonly jobs: number;
  /** For the runs whose number follows the load of the machine. */
  readonly maxPaced: number;
}

/** Downloads and builds what the nodes need. */
export async function prepareMachine(
  { runs }: PlannedCampaign,
  { machines, terminal }: CampaignSettings,
): Promise<Room> {
  const plans = runs.map(({ plan }) => plan);
  const local = machines.isLocal ? plans : [];
  const distinct = new Map(local.map((plan) => [`${plan.environment} ${plan.system.name}`, plan]));
  for (const plan of distinct.values()) await environmentNamed(plan.environment).prepare?.(plan, terminal.log);
  const networks = new Set<string>();
  for (const plan of local.filter(isRun)) {
    const network = await environmentNamed(plan.environment).expectedNetwork?.(plan);
    if (network !== undefined) networks.add(describeNetwork(network));
  }
  if (!terminal.printJson) for (const network of networks) terminal.log(`network: ${network}`);
  const environments = [...new Set(local.map(({ environment }) => environmentNamed(environment)))];
  const maxPaced = maxPacedRuns(Math.min(...(await Promise.all(environments.map((one) => one.cores?.() ?? Infinity)))));
  const wanted = new Set(runs.map(({ jobs }) => (jobs === 'auto' ? maxPaced : jobs)));
  return { jobs: machines.parallelRuns(Math.max(1, ...wanted), plans), maxPaced };
}

interface Start {
  readonly planned: PlannedCampaign;
  readonly room: Room;
  readonly checkpoint: Checkpoint;
  readonly settings: CampaignSettings;
  readonly interrupt: AbortSignal;
}

export class Execution implements AsyncDisposable {
  readonly #settings: CampaignSettings;
  readonly #checkpoint: Checkpoint;
  readonly #room: Room;
  readonly #kept: KeptInCampaign;
  /** Aborted by `--stop-on-violation`. */
  readonly #found = new AbortController();
  /** Aborted by that, or by an interrupt. */
  readonly #signal: AbortSignal;
  /** What the trial and each active run are waiting for. */
  readonly #waits = new Map<string, Wait | undefined>();
  readonly #runsByPlan = new Map<JobPlan, PlannedRun>();
  /** The runs that `--stop-on-violation` has left without a result. */
  readonly #cutShort = new Set<FinishedRun>();
  #planned: PlannedCampaign;
  #timed: TimedRuns | undefined;
  /** Includes the trials, and the time before a `--resume`, but not the kept findings. */
  #budgetMs: number | undefined;
  #beganMs: number | undefined;
  #pace: Pace | undefined;
  #writer!: CampaignRecordWriter;
  #executor!: Executor;
  /** In order, because a run may replace an earlier one. */
  #writing = Promise.resolve();
  /** Trials come before the planned runs. */
  #trialPlace = 0;
  #hasTrialFailed = false;
  #firstPlan: JobPlan | undefined;

  private constructor({ planned, room, checkpoint, settings, interrupt }: Start) {
    this.#settings = settings;
    this.#checkpoint = checkpoint;
    this.#room = room;
    this.#planned = planned;
    this.#setBudget();
    this.#signal = AbortSignal.any([interrupt, this.#found.signal]);
    const plans = planned.runs.map(({ plan }) => plan);
    this.#kept = new KeptInCampaign(settings, { plans, jobs: room.jobs, sharding: planned.sharding });
  }

  /** Creates the campaign's record, and opens its executor. */
  static async open(start: Start): Promise<Execution> {
    const execution = new Execution(start);
    await execution.#beginRecord();
    await execution.#openExecutor();
    return execution;
  }

  async testKeptFindings(): Promise<void> {
    const kept = await this.#kept.test(this.#signal);
    if (kept.length > 0) this.#writer.update({ kept });
    if (this.#settings.stopsOnViolation && kept.some(({ verdict }) => verdict === 'violation')) this.#found.abort();
  }

  /** A search first measures its system with trials, fits its runs to the result, and announces its end. */
  async fitToSystem(): Promise<void> {
    const { request, terminal } = this.#settings;
    const { scope } = this.#planned;
    const { choices, startedAt, earlierMs } = this.#checkpoint;
    choices.preparationMs ??= now().getTime() - startedAt.getTime();
    this.#beganMs = monotonicMs() - Math.max(0, earlierMs - Number(choices.preparationMs));
    if (scope === undefined || this.#found.signal.aborted) return;
    const note = terminal.printJson ? () => undefined : terminal.log;
    if (needsTrial(request)) await this.#fitToTrials(scope, note);
    if (this.#budgetMs === undefined || this.#signal.aborted) return;
    note(`the search will end after ${formatDuration(this.#budgetMs * nsPerMs)} in all`);
  }

  async #fitToTrials(scope: CampaignScope, note: (line: string) => void): Promise<void> {
    const { terminal } = this.#settings;
    note('measuring the system; a slow start or failover can take minutes');
    const pace = await this.#measure();
    const { whyProxies: why, blind = [] } = pace.base;
    if (why !== undefined) note(`network: ${describeNetwork({ name: 'proxies', why })}`);
    if (blind.length > 0) {
      const narrowed = withoutBlindFaults(scope, blind);
      this.#writer.update({ scope: narrowed });
      for (const one of byReason(narrowed.blind ?? []))
        terminal.warn(oneLine(`left untested: ${describeOmission(one)}`));
    }
    this.#pace = pace;
    this.#planned = this.#planned.atPace(pace);
    this.#setBudget();
    if (!this.#signal.aborted) note(describePace(pace));
  }

  #setBudget(): void {
    const { duration, request } = this.#settings;
    const { isTimed, sharding } = this.#planned;
    this.#budgetMs = duration?.ms ?? (isTimed ? defaultBudgetMs(request, this.#pace, sharding?.of) : undefined);
    if (this.#budgetMs !== undefined) this.#timed = new TimedRuns(this.#planned, this.#leftMs, this.#checkpoint);
  }

  readonly #leftMs = (): number => (this.#budgetMs ?? Infinity) - this.spentMs;

  get spentMs(): number {
    return monotonicMs() - (this.#beganMs ?? monotonicMs());
  }

  /** Executes the planned jobs, and ends the record. */
  async runJobs(): Promise<ExecutedCampaign> {
    const { machines, stopsOnViolation } = this.#settings;
    const timed = this.#timed;
    const { runs } = this.#planned;
    const plans = runs.map((run) => this.#remember(run));
    const progress = this.#progressOf(plans);
    let doubt: string | undefined;
    const all = await dispatchJobs(timed === undefined ? plans : [], {
      ...this.#admission(),
      executor: this.#executor,
      id: this.#writer.id,
      signal: this.#signal,
      // An accepted violation must not end a run.
      stopOnViolation: stopsOnViolation && !this.#kept.hasAccepted,
      reportsEachCompanion: this.#kept.hasAccepted,
      triage: (run) => this.#kept.triage(run, this.#signal),
      onStart: (plan) => this.#onStart(plan, progress),
      onEnd: (run, replaces) => {
        this.#onEnd(run, replaces, progress);
        // The next run depends on this one's entry. An error is thrown after the last run.
        return this.#writing.catch(() => undefined);
      },
      // A worker executes the jobs of other commands too, so no run is alone there.
      onOverload: machines.isLocal ? progress.overload : undefined,
      toleratesThin: this.#planned.isTimed,
      onDoubt: (why) => {
        doubt = why;
      },
    });
    await this.#writing;
    const ended = all.filter((run) => !this.#cutShort.has(run)).map(({ plan }) => this.#plannedRun(plan));
    const hasStoppedEarly = this.#found.signal.aborted;
    const expected = hasStoppedEarly ? ended : (timed?.expectedAtEnd(this.#signal.aborted) ?? runs);
    this.#writer.update(timed?.recordFields(expected) ?? { planned: expected.length });
    const isComplete = ended.length >= expected.length;
    return { ...(await this.#writer.end(now())), expected, isComplete, hasStoppedEarly, doubt };
  }

  /** Keeps the checkpoint only if work is left. */
  end(isCutShort: boolean): void {
    const hasGivenUp = this.#planned.steering?.hasGivenUp === true;
    if (hasGivenUp) this.#settings.terminal.log('the search ended early, because several runs in a row had an error');
    this.#settings.machines.end(this.#checkpoint, this.#executor, isCutShort || hasGivenUp);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _ = this.#kept;
    await this.#executor[Symbol.asyncDispose]();
  }

  async #beginRecord(): Promise<void> {
    const { store, duration, tolerance } = this.#settings;
    const { choices, startedAt } = this.#checkpoint;
    const { command, planned, sharding, scope, runs } = this.#planned;
    const plans = runs.map(({ plan }) => plan).filter(isRun);
    const start = {
      startedAt,
      command: duration === undefined ? command : [...command, '--for', duration.text],
      ...(scope && { scope }),
      promised: promisedInPlans(plans, Object.keys(scope?.allowed ?? {})),
      ...tolerance,
      ...(this.#timed?.recordFields() ?? { planned, ...(sharding && { sharding }) }),
    };
    this.#writer = await CampaignRecordWriter.begin(store, start, choices.id?.toString());
    choices.id = this.#writer.id;
  }

  async #openExecutor(): Promise<void> {
    const runs = runKindWith((unit, wait) =>
      this.#waits.set(unit.isTrial ? 'trial' : JSON.stringify(unit.request), wait),
    );
    const others = new Set(this.#planned.runs.flatMap(({ plan }) => (isRun(plan) ? [] : plan.jobKind)));
    const local = { kinds: [runs, ...others], jobs: this.#room.jobs };
    this.#executor = await this.#settings.machines.openExecutor(this.#checkpoint, local, this.#signal);
  }

  async #measure(): Promise<Pace> {
    const { request, duration, terminal } = this.#settings;
    using _ = terminal.printJson ? undefined : showTrialProgress(() => this.#waits.get('trial'));
    return await measurePace(request, {
      executor: this.#executor as Executor<RunUnit, RunResult>,
      signal: this.#signal,
      campaign: this.#writer.id,
      budgetMs: duration?.ms ?? maxBudgetMs,
      onFinding: (trial) => this.#onTrialFinding(trial),
    });
  }

  async #onTrialFinding(trial: FinishedRun): Promise<void> {
    const { store, terminal } = this.#settings;
    const run = await this.#kept.triage(trial, this.#signal);
    const outcome = outcomeOf(run);
    // A trial need not have the coverage of a run.
    if (isFinding(outcome))
      this.#writer.add({ ...(await campaignRun(store, this.#writer.id, run)), place: --this.#trialPlace });
    if (terminal.printJson) terminal.printJson(jsonOf(run));
    else terminal.log(oneLine(`[trial] ${outcome.verdict}  ${outcome.headline}`));
    this.#hasTrialFailed ||= outcome.verdict === 'violation';
  }

  /** Which job comes next, and when it may start. */
  #admission(): Pick<DispatchOptions, 'more' | 'admit' | 'maxActive' | 'hasRoom'> {
    const { isLocal, isPaced } = this.#settings.machines;
    const timed = this.#timed;
    const pacer = new Pacer();
    return {
      ...(timed && {
        more: () => {
          const run = timed.next();
          return run && this.#remember(run);
        },
        admit: () => {
          const run = timed.admit();
          return run && { plan: this.#remember(run), unit: run.unit };
        },
      }),
      ...(isPaced && {
        maxActive: (plan) => {
          const { jobs } = this.#plannedRun(plan);
          return Math.min(this.#maxAtPace, jobs === 'auto' ? this.#room.maxPaced : jobs);
        },
        hasRoom: async (active, plan, runMs) => this.#plannedRun(plan).jobs !== 'auto' || pacer.hasRoom(active, runMs),
      }),
      // A queue takes thousands of jobs, and all of them would have to finish.
      ...(timed && !isLocal && { maxActive: () => this.#executor.slots + 2 }),
    };
  }

  #onStart(plan: JobPlan, progress: Progress): void {
    if (plan.nemesis !== 'none') this.#firstPlan ??= plan;
    if (this.#timed !== undefined) this.#writer.update(this.#timed.recordFields());
    progress.start(plan);
  }

  #onEnd(run: FinishedRun, replaces: FinishedRun | undefined, progress: Progress): void {
    const outcomes = runsOfCluster(run).map(outcomeOf);
    if (this.#found.signal.aborted && !outcomes.some(isFinding)) {
      this.#cutShort.add(run);
      progress.drop(run);
      return;
    }
    // A trial has one kill, so its finding may rarely recur. The first run with faults gets its chance to show it better.
    const hasFailed =
      outcomes.some(({ verdict }) => verdict === 'violation') || (this.#hasTrialFailed && run.plan === this.#firstPlan);
    if (this.#settings.stopsOnViolation && hasFailed) this.#found.abort();
    this.#waits.delete(JSON.stringify(run.plan.request));
    progress.end(run, replaces);
    this.#writing = this.#writing.then(() => this.#record(run));
    for (const one of runsOfCluster(run)) this.#settings.terminal.printJson?.(jsonOf(one));
  }

  async #record(run: FinishedRun): Promise<void> {
    const { store, prunesPasses } = this.#settings;
    const { place, repetition, drawn } = this.#plannedRun(run.plan);
    const entry = await campaignRun(store, this.#writer.id, run);
    if (drawn !== undefined) this.#planned.steering?.learn(drawn, entry);
    const stored = prunesPasses && isRun(run.plan) ? await prunedIfPass(store, entry) : entry;
    const position = { place, repetition, ...(drawn?.isHurried && { isHurried: true as const }) };
    this.#writer.add({ ...stored, ...position }, await companionEntries(store, this.#writer.id, run));
  }

  #progressOf(plans: readonly JobPlan[]): Progress {
    if (this.#settings.terminal.printJson) return silentProgress;
    return progressOf(plans, {
      leftMs: this.#timed && this.#leftMs,
      waitOf: (plan) => this.#waits.get(JSON.stringify(plan.request)),
    });
  }

  get #maxAtPace(): number {
    return this.#pace === undefined ? Infinity : maxRunsAt(this.#pace);
  }

  #remember(run: PlannedRun): JobPlan {
    this.#runsByPlan.set(run.plan, run);
    return run.plan;
  }

  #plannedRun(plan: JobPlan): PlannedRun {
    return defined(this.#runsByPlan.get(plan), 'every run was planned');
  }
}
