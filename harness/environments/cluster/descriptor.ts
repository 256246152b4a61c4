import type { System } from '../../../system-under-test/contract/system.ts';
import type { RunPlan } from '../../config/request.ts';
import type { Crash, Environment } from './environment.ts';
import type { UsedNetwork } from './network-choice.ts';

export type Notify = (line: string) => void;

type Options = Readonly<Record<string, string>>;

export type SearchedSystem = Pick<RunPlan['request'], 'system' | 'bugs' | 'options'>;

/**
 * Everything that commands need to know about an environment. Planning loads all descriptors, so each one imports its
 * implementation only when it is used.
 */
export interface EnvironmentDescriptor {
  /** The value of `--environment`. */
  readonly name: string;
  /** For the help. */
  readonly summary: string;
  /**
   * - `processes`: a run starts them on this machine;
   * - `containers`: a run starts them, each with its own network and clock;
   * - `existing`: they and their data may outlive a run, so runs take turns, use fresh keys and stay off fleets;
   * - `virtual`: they run on virtual time.
   */
  readonly nodes: 'processes' | 'containers' | 'existing' | 'virtual';
  /** The field of a system that describes its cluster. Absent if nodes are started from `start` or `roles`. */
  readonly field?: keyof System;
  readonly hostsStdioNodes?: true;
  /** It supports the commands with `inContainer`. */
  readonly runsInContainers?: true;
  /** It supports `ClusterPlan.intercept`, which races need. */
  readonly intercepts?: true;
  /** The system's own commands inject all faults, so the harness has no proxies, and `system check` does not apply. */
  readonly hasOnlyOwnFaults?: true;
  /** By fault: how to make it possible here, if that differs from the fault's own remedy. */
  readonly remedies?: Readonly<Record<string, string>>;
  /** Whether `faultline list systems` lists the environment for a system. Default: if it has `field`. */
  offers?(system: System): boolean;
  /** A command that searches the system faster here than a campaign does. Undefined if it would not work. */
  searchCommand?(searched: SearchedSystem): Promise<string[] | undefined>;
  /** Why no fault can wait for a log line of this system, and what to do. Undefined if one can. */
  whyNoLogs?(system: System): string | undefined;
  /** The number of nodes, if the system fixes it. */
  nodeCount?(system: System): number;
  /** Completes the system from what the environment finds. @throws UsageError */
  resolve?(system: System, options: Options, nemesis: string): Pick<RunPlan, 'system' | 'compose'>;
  /** Whether a partition is possible, if that does not follow from the system's processes. */
  hasLinks?(system: System, options: Options): boolean;
  /** How long the cluster may take to become ready, if not as long as the system's processes may. */
  readyTimeoutMs?(system: System): number;
  /** Identifies the cluster in the journal, so that `clean` heals no other. */
  addressesOf?(system: System): Promise<string[]>;
  /** Downloads, builds or checks what several runs of a plan would otherwise do at once. */
  prepare?(plan: Pick<RunPlan, 'system' | 'upgraded'>, notify: Notify, signal?: AbortSignal): Promise<unknown>;
  /** The number of CPUs that the nodes share, if they may run in a virtual machine. */
  cores?(): Promise<number>;
  /** The network that such a run gets, if there is a choice. @throws UsageError */
  expectedNetwork?(plan: Pick<RunPlan, 'system' | 'nodes' | 'request'>): Promise<UsedNetwork | undefined>;
  /** Patches Node in this thread. Called before the config is loaded, which may keep references to Node's functions. */
  patchNode?(system: string | undefined): Promise<void>;
  /** Attempts a run again if a limit in real time has interrupted it. See `RunOptions.earlierLoop`. */
  repeatStalled?<Result extends { readonly crashes: readonly Crash[] }>(
    attempt: (earlierLoop: Crash | undefined) => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result>;
  create(notify: Notify): Promise<Environment>;
  /** For `doctor`: the programs that the environment needs. */
  checkTools?(): Promise<readonly DoctorCheck[]>;
  /** For `doctor --system`: what a run would find. Starts and harms no node. */
  preflight?(system: System): Promise<readonly DoctorCheck[]>;
  /** For `clean`: removes what killed runs left behind, apart from the faults in their journals. */
  clean?(store: string): Promise<Cleaned>;
}

export interface DoctorCheck {
  readonly what: string;
  readonly state: string;
  /** Undefined if the feature is unavailable on this host, or if only a run can decide. Neither is a failure. */
  readonly ok: boolean | undefined;
}

export interface Cleaned {
  /** Empty if there was nothing to remove. */
  readonly lines: readonly string[];
  readonly errors?: readonly string[];
}
