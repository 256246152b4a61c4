import type { HistoryEvent } from '../../checkers/history/operation.ts';
import type { Journal } from '../../nemesis/journal.ts';
import type { NemesisReport } from '../../nemesis/nemesis.ts';
import type { Statuses } from '../../system-under-test/contract/health.ts';
import type { AssertionReport } from '../cluster/assertions/tally.ts';
import type { Crash, Environment } from '../cluster/environment.ts';
import type { LogSearch } from '../cluster/log-errors.ts';
import type { RecordedStatement } from '../diagnosis/statements.ts';
import type { ScheduleRecording } from '../schedule/recording.ts';
import type { RoleTracker } from '../schedule/role-tracker.ts';
import type { Schedule } from '../schedule/schedule.ts';
import type { CrashRecord } from '../store/crash-record.ts';
import type { ClockSample, MessageCounts, RunRecord, ScheduleStep, SkippedFault, Tested } from '../store/run-record.ts';
import { defined } from '../support/defined.ts';
import { HostTimeline } from './availability/host-timeline.ts';
import { StatusLog } from './availability/status-log.ts';
import type { Clients } from './clients.ts';
import type { HostLoad, HostUsage } from './host-load.ts';
import type { InvariantChecks } from './invariant-checks.ts';
import { disrupted, type LivenessFailure, type LivenessResult, stalled } from './liveness.ts';
import type { RunPlan } from './plan.ts';
import { type HistorySink, Recorder } from './recorder.ts';
import { UsedKeys } from './used-keys.ts';
import type { ViolationRecorder } from './violation/violation-recorder.ts';

/** The inputs and host services that a run needs. */
export interface RunOptions {
  readonly plan: RunPlan;
  /** Replaces the load and faults that the plan and seed would generate. */
  readonly schedule?: Schedule;
  /** The command that repeats this run. By default, it is derived from the plan. */
  readonly command?: readonly string[];
  readonly environment: Environment;
  readonly runDirectory: string;
  readonly storeDirectory: string;
  readonly basePort?: number;
  readonly history: HistorySink & { close(): void; readBack(): Uint8Array };
  /** Records the faults that would outlive the harness. */
  readonly journal?: Journal;
  readonly startedAt: Date;
  readonly faultline: RunRecord['faultline'];
  readonly commit?: string | undefined;
  /** The programs that have been started so far. */
  readonly programs?: () => readonly Tested[];
  /** Absent for a run that is not stored. */
  readonly violationRecorder?: ViolationRecorder;
  /** See `RunRecord.campaign`. */
  readonly campaign?: string;
  /** Interrupts the run, which then stops as soon as possible. */
  readonly signal: AbortSignal;
  /** Skips the diagnosis and latencies. Used by shrinking, which executes hundreds of runs. */
  readonly verdictOnly?: true;
  /**
   * Stops the load and faults early; the history so far is then checked. The abort reason is a description for the
   * user.
   */
  readonly stopEarly?: AbortSignal;
  /** See `Schedule.stopsAtCrash`. */
  readonly stopsAtCrash?: boolean | undefined;
  /** Queries the leader throughout the load of a simulation, so that each recorded action has its `leader`. */
  readonly watchesLeader?: true | undefined;
  /** The endless loop of an earlier attempt at this run. A loop is a violation only if it repeats this one. */
  readonly earlierLoop?: Crash | undefined;
  /** See `TracedCalls.obstacle`. */
  readonly tracerObstacle?: string | undefined;
  /** The monotonic clock for the checkers' budget, milliseconds. */
  readonly nowMs: () => number;
  readonly loopLag: () => RunRecord['loopLag'];
  /** Absent if the host cannot affect the run, as on virtual time. */
  readonly hostUsage?: () => HostUsage;
  /** Starts watching the nodes' log files. The function that it returns searches them. Real time only. */
  readonly watchLogs?: () => () => LogSearch;
  /** Called when a phase starts. */
  readonly onPhase: (name: string) => void;
  /** Called for each history event as it is recorded. */
  readonly onEvent?: (event: HistoryEvent) => void;
  /** Persists the run record so far, so that it survives a crash of the harness. */
  readonly persist: (record: RunRecord) => Promise<void>;
}

/** The nemesis's plan: the fault names and the scheduled steps. Targets are chosen at the time of each step. */
export interface PlannedFaults {
  readonly names: readonly string[];
  readonly steps: readonly ScheduleStep[];
}

/** The state of a run in progress. Each phase adds to it, and the record and verdict are built from it. */
export class RunState {
  /** The plan changes if the cluster has `definitions`. */
  options: RunOptions;
  readonly recorder: Recorder;
  readonly keys = new UsedKeys();
  readonly phases: { name: string; startNs: number; endNs?: number }[] = [];

  /** The reason that the load never started. */
  notReady: string | undefined;

  clients: Clients | undefined;
  /** Only for the requests of an application. */
  invariants: InvariantChecks | undefined;
  /** Set when the load starts. */
  recording: ScheduleRecording | undefined;
  /** Only for a replay on real processes. */
  roles: RoleTracker | undefined;
  plannedFaults: PlannedFaults = { names: [], steps: [] };
  nemesis: NemesisReport | undefined;
  /** Only for a run with `--at`. */
  crash: CrashRecord | undefined;
  readonly crashNotes: string[] = [];
  readonly clocks: ClockSample[] = [];
  /** The reason that not all nodes were serving long after every fault was healed. Undefined if they were. */
  notConverged: string | undefined;
  /** The result of the liveness test with a minority down. Virtual time only. */
  progress: LivenessResult | undefined;
  /** Real time only. */
  hostLoad: HostLoad | undefined;
  /** Sampled only for a progress bound in real time. */
  readonly hostTimeline = new HostTimeline();
  readonly statusLog = new StatusLog();
  /** The reason that the load and faults stopped early, if they did. */
  stoppedEarly: string | undefined;

  notRecovered: string | undefined;
  /** When every node had recovered from the faults. */
  recoveredNs: number | undefined;
  /** Set if they had not within the time limit, although every fault was healed. */
  missedRecovery: LivenessFailure | undefined;
  /** Describes the limit at which the final operations were abandoned. */
  finalTimeout: string | undefined;
  /** What the final operations left out, and how long they stalled. */
  finalNotes: readonly string[] = [];
  /** The time of the last successful client operation. */
  succeededNs = 0;
  /** The longest wait for a success in the final phase. */
  finalStallNs = 0;
  /** The statuses that the nodes reported after the faults. */
  statuses: Statuses = new Map();
  /** Describes replicas that disagree. */
  divergence: string | undefined;

  crashes: readonly Crash[] = [];
  logSearch: LogSearch | undefined;
  /** See `RunningCluster`. */
  protocolErrors: readonly string[] = [];
  tested: readonly Tested[] = [];
  skippedFaults: readonly SkippedFault[] = [];
  whyShared: string | undefined;
  /** The failure of a tracer that the run could do without. */
  tracerObstacle: string | undefined;
  securityNotes: readonly string[] = [];
  environmentNotes: readonly string[] = [];
  /** See `RunningCluster`. */
  distortion: string | undefined;
  /** A sign that the nodes were not started as intended. A pass refutes it, and does not show it. */
  startNote: string | undefined;
  messages: MessageCounts | undefined;
  assertions: AssertionReport | undefined;
  /** Not redacted, so they must not be stored. */
  statements?: readonly RecordedStatement[] | undefined;
  /** A failure of the environment or host, not of the system under test. */
  infrastructureError: string | undefined;

  constructor(options: RunOptions) {
    this.options = options;
    this.recorder = new Recorder(options.environment.time, options.history, (event) => {
      options.onEvent?.(event);
      if (event.type === 'ok') this.#succeed(event.time);
      this.keys.record(event);
    });
  }

  #succeed(atNs: number): void {
    const phase = this.phases.at(-1);
    if (phase?.name === 'final')
      this.finalStallNs = Math.max(this.finalStallNs, atNs - Math.max(phase.startNs, this.succeededNs));
    this.succeededNs = atNs;
  }

  get activeClients(): Clients {
    return defined(this.clients, 'the clients start before the load');
  }

  get activeRecording(): ScheduleRecording {
    return defined(this.recording, 'the schedule is recorded from the start of the load');
  }

  get nowNs(): number {
    return Math.round(this.options.environment.time.nowNs());
  }

  get stopsAtCrash(): boolean {
    return this.options.stopsAtCrash ?? this.options.schedule?.stopsAtCrash ?? false;
  }

  /** The bounds of the reference systems leave no room for a real host, so they hold only on virtual time. */
  get #boundMs(): number | undefined {
    const { plan, environment } = this.options;
    const { progress } = plan.system.health;
    return environment.drive !== undefined || progress?.isDeclared ? progress?.withinMs?.(plan.options) : undefined;
  }

  /** The progress bound that this run checks. */
  get progressWithinMs(): number | undefined {
    return this.options.plan.hasShortTimeout ? undefined : this.#boundMs;
  }

  /** Clients that give up early would make a correct system seem to stall. */
  get progressNotes(): string[] {
    return this.options.plan.hasShortTimeout && this.#boundMs !== undefined
      ? ["progress was not checked, because --request-timeout is shorter than the workload's timeout"]
      : [];
  }

  /**
   * Explains how the cluster missed its progress bound. Undefined if it met the bound, has none, or the run was
   * interrupted or stopped early.
   */
  get notLive(): LivenessFailure | undefined {
    const { progress, progressWithinMs, notReady, notRecovered, notConverged, interrupted, statuses } = this;
    if (progressWithinMs === undefined || (interrupted ?? this.stoppedEarly) !== undefined) return undefined;
    const { system, workload } = this.options.plan;
    const isDeclared = system.health.progress?.isDeclared === true;
    // A cluster that never started is more likely misconfigured than buggy.
    if (isDeclared && (notReady ?? this.infrastructureError) !== undefined) return undefined;
    // A replica that stays behind also explains a stall in the test with a lost minority.
    const isBehind = isDeclared && this.missedRecovery?.stopped !== undefined;
    if (this.options.environment.drive === undefined || isBehind) return this.missedRecovery;
    const noRecovery = (why: string | undefined) =>
      why === undefined ? undefined : ({ ...this.missedRecovery, problem: 'no recovery', why } as const);
    if (notConverged !== undefined)
      return noRecovery(`the nodes did not reach the same state after healing: ${notConverged}`);
    // A user's operation that never succeeded, or final operations that never end, prove nothing about the system.
    const counts = Object.values(this.clients?.counts ?? {});
    const isSuspect = workload.isOwn && workload.operations.some((f) => !counts.some((kinds) => kinds[f]?.ok));
    const underLoad =
      progress && ((isSuspect ? undefined : stalled(progress)) ?? disrupted(progress, statuses, system.health));
    const isUnfinished = workload.isOwn && notRecovered === this.finalTimeout;
    return noRecovery(notReady) ?? underLoad ?? noRecovery(isUnfinished ? undefined : notRecovered);
  }

  get interrupted(): string | undefined {
    const { signal } = this.options;
    return signal.aborted ? `the run was interrupted (${String(signal.reason)})` : undefined;
  }

  /** Skips the remaining phases. */
  stopEarly(reason: string): void {
    this.stoppedEarly ??= `stopped early: ${reason}`;
    this.notRecovered = 'the run was stopped before recovery';
  }

  /** Ends the current phase and starts the next. */
  phase(name: string): void {
    this.#endPhase();
    this.phases.push({ name, startNs: this.nowNs });
    this.recorder.phase = name;
    this.options.onPhase(name);
  }

  /** Ends the last phase and closes the history. */
  end(): void {
    this.#endPhase();
    this.recorder.close();
    this.options.history.close();
  }

  #endPhase(): void {
    const open = this.phases.at(-1);
    if (open !== undefined && open.endNs === undefined) open.endNs = this.nowNs;
  }
}
