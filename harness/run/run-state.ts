import type { HistoryEvent } from '../../checkers/history/operation.ts';
import type { RepairGate } from '../../nemesis/actions/repair-gate.ts';
import type { Journal } from '../../nemesis/journal.ts';
import type { NemesisReport } from '../../nemesis/nemesis.ts';
import type { NodeStatus, Statuses } from '../../system-under-test/contract/health.ts';
import type { TracedCalls } from '../config/traced-calls.ts';
import type { ChangedFile, Crash, Environment, RunningCluster } from '../environments/cluster/environment.ts';
import type { UsedNetwork } from '../environments/cluster/network-choice.ts';
import type { CrashRecord } from '../store/crash-record.ts';
import type { Guarantees, LogSearch } from '../store/observations.ts';
import type { ClockSample, MessageCounts, RunRecord, ScheduleStep, Tested } from '../store/run-record.ts';
import type { ScheduleRecording } from '../store/schedule/recording.ts';
import { defined } from '../support/defined.ts';
import type { Waits } from './attempts/waits.ts';
import type { Clients } from './clients/clients.ts';
import { UsedKeys } from './clients/used-keys.ts';
import type { Driver } from './driver.ts';
import type { LoadThrottle } from './drivers/load-throttle.ts';
import type { ProgressTestResult } from './drivers/progress-test.ts';
import { noFaults } from './drivers/select-faults.ts';
import type { HostGauges } from './observe/host-monitor.ts';
import { ObservationLog } from './observe/observation-log.ts';
import type { Observer } from './observer.ts';
import type { RecoveryTimeout } from './phases/recovery-timeout.ts';
import type { StartedSystem } from './phases/started-system.ts';
import type { RunPlan } from './plan.ts';
import { type HistorySink, Recorder } from './recording/recorder.ts';
import { Redactor } from './recording/redactor.ts';
import { ExchangeLog } from './violation/exchange-log.ts';
import type { ViolationRecorder } from './violation/violation-recorder.ts';

export type RunHistory = HistorySink & { close(): void; readBack(): Uint8Array };

/** The inputs and host services that a run needs. */
export interface RunOptions {
  readonly plan: RunPlan;
  readonly driver: Driver;
  readonly observers: readonly Observer[];
  /** The parts of the record that the run cannot know. By default, `command` is derived from the plan. */
  readonly origin: Pick<RunRecord, 'faultline' | 'commit' | 'campaign'> & {
    readonly startedAt: Date;
    readonly command?: readonly string[] | undefined;
  };
  readonly environment: Environment;
  readonly runDirectory: string;
  readonly storeDirectory: string;
  readonly basePort?: number | undefined;
  readonly history: RunHistory;
  /** By workload. Without them, companions are only background load, as in a replay. */
  readonly companionHistories?: ReadonlyMap<string, RunHistory> | undefined;
  /** Records the faults that would outlive the harness. */
  readonly journal?: Journal;
  /** The programs that have been started so far. */
  readonly programs?: () => readonly Tested[];
  /** That of the `StartLog` which observes the plan's commands. */
  readonly redactor?: Redactor;
  /** Absent for a run that is not stored. */
  readonly violationRecorder?: ViolationRecorder;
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
  /** Replaces the calls that the faults need traced, in a control run that has no faults. */
  readonly tracedCalls?: TracedCalls | undefined;
  /** Without it, local nodes get namespaces only if the request or the system needs them. */
  readonly prefersNamespaces?: boolean;
  /** The run repeats a finding, whose request names the network that it happened to have. */
  readonly isRepetition?: boolean;
  /** Called once the nodes have started, if there was a choice. */
  readonly onNetwork?: (network: UsedNetwork) => void;
  /** The monotonic clock for the checkers' budget, milliseconds. */
  readonly nowMs: () => number;
  /** On that clock. The load gets no time beyond its limit after this, because its campaign must end. */
  readonly loadEndsByMs?: number | undefined;
  readonly loopLag: () => RunRecord['loopLag'];
  /** Absent if the host cannot affect the run, as on virtual time. */
  readonly realHost?: {
    readonly gauges: HostGauges;
    /** Starts watching the nodes' log files. The function that it returns searches them. */
    watchLogs(): () => LogSearch;
  };
  /** Receives what the run is waiting for. */
  readonly waits?: Waits | undefined;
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

/** The parts of a run in progress, and the contents of its record. What the verdict also needs goes to `observations`. */
export class RunState {
  /** The plan changes if the cluster has `definitions`. */
  options: RunOptions;
  readonly recorder: Recorder;
  readonly observations: ObservationLog;
  readonly redactor: Redactor;
  readonly keys: UsedKeys;
  /** Only in a stored run. */
  readonly exchanges: ExchangeLog | undefined;
  readonly isCompanion: boolean;
  /** Added once the cluster is ready. They get the notes of the faults, and follow the phases until their final one. */
  readonly companions: RunState[] = [];

  /** Set once the nodes have started. See `running` and `started`. */
  cluster: RunningCluster | undefined;
  system: StartedSystem | undefined;
  /** Set by a driver that selects faults. */
  possibleFaults = noFaults;
  /** Those of them that the ready cluster can have. */
  faults = noFaults;
  clients: Clients | undefined;
  /** Set when the load starts. */
  recording: ScheduleRecording | undefined;
  progressTest: ProgressTestResult | undefined;
  /** What the time of a campaign leaves for `makeUpMsOf`. */
  maxMakeUpMs = Infinity;
  throttle: LoadThrottle | undefined;
  /** Only in real time, once the cluster is ready. A scripted driver has its own waits. */
  recoveryTimeout: RecoveryTimeout | undefined;
  /** Set if the load ended because the cluster stopped serving: the kinds of operation that had stopped. */
  unserved: readonly string[] | undefined;
  /** Set when the load starts, if the system has a `repair`. */
  repairGate: RepairGate | undefined;
  /** Ends the faults and the load early. */
  endLoad: (() => void) | undefined;
  /** By the end of the recovery. */
  hasCrashed = false;

  readonly phases: { name: string; startNs: number; endNs?: number }[];
  plannedFaults: PlannedFaults = { names: [], steps: [] };
  nemesis: NemesisReport | undefined;
  /** Only for a run with `--at`. */
  crashPoint: CrashRecord | undefined;
  readonly clocks: ClockSample[];
  /** The statuses that the nodes reported after the faults. */
  statuses: Statuses = new Map();
  tested: readonly Tested[] = [];
  network: UsedNetwork | undefined;
  changedFiles: readonly ChangedFile[] = [];
  messages: MessageCounts | undefined;

  /** A companion is given the state of the `main` workload. */
  constructor(options: RunOptions, main?: RunState) {
    this.options = options;
    this.isCompanion = main !== undefined;
    this.observations = new ObservationLog(main?.observations);
    this.phases = main?.phases.map((phase) => ({ ...phase })) ?? [];
    this.clocks = main?.clocks ?? [];
    this.exchanges = options.violationRecorder && (main ? new ExchangeLog() : options.violationRecorder.exchanges);
    this.keys = new UsedKeys(options.plan.nodes.length);
    this.redactor = main?.redactor ?? options.redactor ?? new Redactor(options.plan.system, options.plan.options);
    const onEvent: Recorder['onEvent'] = (event) => {
      options.onEvent?.(event);
      this.keys.record(event);
      if (event.process === 'nemesis')
        for (const { recorder } of this.companions) recorder.note(event.f, event.value ?? null);
    };
    this.recorder = new Recorder(options.environment.time, options.history, onEvent, this.redactor);
  }

  /** The caller keeps the original promise, because another one would reorder the events of a simulation. */
  readonly observeStatus = (node: string, response: Promise<NodeStatus | undefined>): void => {
    const fromNs = this.nowNs;
    const { health } = this.options.plan.system;
    response.then(
      (status) => this.observations.statusLog.record(health, node, status, { fromNs, toNs: this.nowNs }),
      () => undefined,
    );
  };

  get isVirtualTime(): boolean {
    return this.options.environment.isVirtualTime;
  }

  get running(): RunningCluster {
    return this.started.running;
  }

  get started(): StartedSystem {
    return defined(this.system, 'the nodes start first');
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
    return this.options.stopsAtCrash ?? this.options.driver.ending?.stopsAtCrash ?? false;
  }

  /** The bounds of the reference systems leave no room for a real host, or for clients that give up early. */
  get progressBound(): Guarantees['progress'] {
    const { system, options, hasShortTimeout } = this.options.plan;
    const { withinMs, isDeclared } = system.health.progress ?? {};
    if (withinMs === undefined || !(isDeclared || (this.isVirtualTime && !hasShortTimeout))) return undefined;
    return { withinMs: withinMs(options), isDeclared, hasShortTimeout };
  }

  get interrupted(): string | undefined {
    const { signal } = this.options;
    return signal.aborted ? `the run was interrupted (${String(signal.reason)})` : undefined;
  }

  /** The remaining phases are skipped. */
  get endsEarly(): boolean {
    return this.options.signal.aborted || this.observations.has('stopped-early');
  }

  /** For the operations after the load. Undefined for a reference system, whose bound holds only on virtual time. */
  get timeoutAfterLoad(): RecoveryTimeout | undefined {
    return this.progressBound === undefined ? this.extensibleTimeout : this.recoveryTimeout;
  }

  /** Undefined if the system has a bound. */
  get extensibleTimeout(): RecoveryTimeout | undefined {
    return this.recoveryTimeout?.isExtensible ? this.recoveryTimeout : undefined;
  }

  /** See `Waits.begin`. */
  waitFor(what: string, limit: number | (() => number)): Disposable | undefined {
    return this.options.waits?.begin(what, limit);
  }

  /** Ends the current phase and starts the next. */
  phase(name: string): void {
    // No sample of the host may span two phases.
    this.#beginPhase(name, (this.isCompanion ? undefined : this.observations.host?.endSample()) ?? this.nowNs);
  }

  #beginPhase(name: string, startNs: number): void {
    this.#endPhase(startNs);
    this.phases.push({ name, startNs });
    this.recorder.phase = name;
    this.options.onPhase(name);
    if (name !== 'final') for (const companion of this.companions) companion.#beginPhase(name, startNs);
  }

  /** Ends the last phase and closes the history. */
  end(): void {
    this.#endPhase(this.nowNs);
    this.recorder.close();
    this.options.history.close();
    for (const companion of this.companions) companion.end();
  }

  #endPhase(endNs: number): void {
    const open = this.phases.at(-1);
    if (open !== undefined && open.endNs === undefined) open.endNs = endNs;
  }
}
