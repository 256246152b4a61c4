/**
 * An environment hosts the nodes of a run. The run loop gets its cluster, time and transport only from here, so
 * simulated and real runs execute the same code.
 */

import type { Duplex } from 'node:stream';
import type { CapabilityName } from '../../../nemesis/actions/definition.ts';
import type { Cluster, Link } from '../../../nemesis/cluster.ts';
import type { Journal } from '../../../nemesis/journal.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { Database } from '../../../system-under-test/contract/role-state.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { Endpoint, Role, Upstream } from '../../../system-under-test/contract/topology.ts';
import type { Performer } from '../../client/performer.ts';
import type { Transport } from '../../client/transport.ts';
import type { ResolvedCompose } from '../../config/compose-project.ts';
import type { Definitions } from '../../config/definition-file.ts';
import type { SystemReference } from '../../config/systems.ts';
import type { TracedCalls } from '../../config/traced-calls.ts';
import type { RecordedStatement } from '../../diagnosis/statements.ts';
import type { ExitUnderFault, LogSearch } from '../../store/observations.ts';
import type { MessageCounts } from '../../store/run-record.ts';
import type { NodeStart } from '../../store/violation-record.ts';
import type { Time } from '../../support/time.ts';
import type { MessageProtocol } from '../../workloads/message-protocol.ts';
import type { AssertionReport } from './assertions/tally.ts';
import type { FollowLog } from './log-watch.ts';
import type { NetworkRequest, UsedNetwork } from './network-choice.ts';
import type { NodeLog } from './node-log.ts';
import type { SkipReason, TracerSuspicion } from './tracing.ts';

export interface ClusterPlan {
  readonly system: System;
  /** Lets client processes load the system. Absent for an unmodified built-in system. */
  readonly reference?: SystemReference;
  /** Present in the `compose` environment. */
  readonly compose?: ResolvedCompose | undefined;
  /** Present for a system with `System.stdio`. */
  readonly protocol?: MessageProtocol | undefined;
  /** For local processes. Without it, they get proxies, unless they need namespaces. */
  readonly network?: NetworkRequest | undefined;
  /** What the run's faults need besides `traced` and `proxiesClients`. */
  readonly faults?: FaultNeeds;
  /** What the run's faults need from a tracer, in an environment that has no other means. */
  readonly traced?: TracedCalls;
  /** Takes over each connection of a node to a `service` or a mock, instead of the link's proxy. */
  readonly intercept?: (link: Link, client: Duplex, server: Upstream) => void;
  /** For local processes. While `isBlocked` is set, they are guarded in any case, and the caller reports the refusals. */
  readonly outside?: { readonly isBlocked: boolean; onRefused(address: string): void };
  readonly nodes: readonly string[];
  /** Only in a run that resizes its cluster: the `nodes` that are not members at the start. */
  readonly spares?: readonly string[] | undefined;
  readonly options: Readonly<Record<string, string>>;
  readonly bugs: readonly string[];
  readonly seed: number;
  /** Number of client processes, named `c1` to `cN`. 0 if clients run inside the harness. */
  readonly clientProcesses: number;
  /** Clients connect through proxies, so that faults can reach their connections. */
  readonly proxiesClients?: boolean;
  /** Absolute; node logs go here. */
  readonly runDirectory: string;
  /** Absolute. Live processes are registered under it for `clean`. */
  readonly storeDirectory: string;
  /** Client port of n1; the other nodes use the following ports. If absent, the operating system chooses. */
  readonly basePort?: number;
  /** Where `NodeProcesses.npmPackage` is installed. Set by the environment. */
  readonly npmPackage?: NpmPackage;
  readonly upgraded?: UpgradePlan;
  readonly heldData?: DataHolder | undefined;
  /** Called whenever a process of a node starts or exits, for whatever reason. */
  readonly onProcess?: ((node: string, event: 'start' | 'exit', how?: string) => void) | undefined;
  /** For environments whose nodes outlive the harness. */
  readonly journal?: Journal | undefined;
}

export interface FaultNeeds {
  /** The run has faults that act in proxies between the nodes: slow links, lost replies or resets. */
  readonly proxiesNodes?: boolean;
  /** The run names a fault that only datagrams can have. */
  readonly needsDatagrams?: boolean;
  /** If set, the run's faults use only these, and an environment may omit what makes others costly. */
  readonly usedCapabilities?: readonly CapabilityName[] | undefined;
  /** The run needs `Cluster.fileDamage`. */
  readonly damagesFiles?: boolean;
}

/** Keeps the data of the nodes after they have stopped. */
export interface DataHolder {
  /** Takes over the data directory of a node. The path must be under the temporary directory. */
  hold(node: string, path: string): void;
  /** Copies data that is about to be removed with its container. Never rejects, and has a time limit. */
  copy(list: (signal: AbortSignal) => Promise<readonly DataArchive[]>): Promise<void>;
}

/** A file outside the nodes' directories that was written or removed. */
export interface ChangedFile {
  readonly path: string;
  /** On the machine's wall clock. */
  readonly changedMs: number;
}

/** A directory of a node that has stopped. */
export interface DataArchive {
  readonly node: string;
  /** Absolute, in the node's container. */
  readonly path: string;
  /** An estimate, if there is one. */
  readonly bytes: number | undefined;
  /** The directory as a tar archive. */
  read(): AsyncIterable<Buffer>;
}

/** The parts of the plan that differ for an upgraded node. */
export type UpgradePlan = Pick<ClusterPlan, 'system' | 'options' | 'npmPackage'>;

export interface NpmPackage {
  /** The installation directory, which also contains the dependencies. */
  readonly home: string;
  /** The package's own directory, relative to `home`. */
  readonly path: string;
}

export interface Environment {
  readonly name: string;
  /** Time 0 is the creation of the environment. */
  readonly time: Time;
  /** Whether `time` is simulated. Virtual time advances only during `drive`. */
  readonly isVirtualTime: boolean;
  /**
   * Starts every process and resolves once all have announced themselves. There may be no leader yet.
   *
   * @throws EnvironmentError with the log tail if a node cannot be started. Nothing is left running.
   * @throws UsageError if a port derived from `basePort` is in use. Nothing has been started.
   */
  start(plan: ClusterPlan, signal: AbortSignal): Promise<RunningCluster>;
  /** Advances virtual time until `work` settles. Absent in real-time environments. */
  drive?<T>(work: Promise<T>): Promise<T>;
  /** Runs synchronous code with real time, randomness and I/O, which `drive` may have replaced. */
  readonly outside?: <T>(work: () => T) => T;
  /** Describes an endless loop among the crashes, unless the earlier attempt confirms it. */
  unconfirmedLoop?(crashes: readonly Crash[], earlier: Crash | undefined): string | undefined;
}

export interface RunningCluster {
  /** Present if the environment has evaluated the user's code again. The run must then use these definitions. */
  readonly definitions?: Definitions | undefined;
  readonly cluster: Cluster;
  /** Present for local processes, unless there is only one on the machine's network. */
  readonly network?: UsedNetwork | undefined;
  /**
   * Creates the executor of one client's operations. The client closes it when it retires. If clients run in separate
   * processes, `worker` selects the process. `process` is the client's number in the history.
   */
  client(worker: number, process?: number): Performer;
  /** Called after the setup, before the first client starts. `signal` interrupts the run. */
  beginLoad?(signal?: AbortSignal): Promise<void>;
  /** Creates a transport for the harness's own requests. */
  transport(): Transport;
  /** Like `status`, without a request, which would change what a seed does. */
  inspect?(node: string): NodeStatus | undefined;
  /** Resolves to undefined if the node does not respond within `timeoutMs`. */
  status(node: string, timeoutMs: number): Promise<NodeStatus | undefined>;
  /** Reports each status request that a fault starts, so that the run can use its response too. */
  shareStatuses?(listener: StatusListener): void;
  /** Replaces `Role.connect` where the harness has not chosen the credentials of the services. */
  connect?(role: Role, endpoint: Endpoint): Promise<Database>;
  /** Unexpected node exits so far: crashes and failed invariants. A run must report them. */
  crashes(): readonly Crash[];
  /** The other exits that the harness did not cause. The run continues after them, and the verdict judges them. */
  exitsUnderFaults?(): readonly ExitUnderFault[];
  /** The end of a node's output. Present if the harness collects it. */
  logOf?(node: string): NodeLog | Promise<NodeLog>;
  /** Present if the nodes' output does not reach their log files as it is written. */
  readonly followLog?: FollowLog | undefined;
  /** The minority that does not serve because of damaged files, and need not recover. */
  lostToDamage?(): readonly string[];
  /** Present if the harness can observe the connections of the nodes. */
  readonly traffic?: Traffic;
  /** Present if the nodes are real processes. */
  readonly machine?: Machine;
  /** Present if the harness routes the nodes' messages. `errors` describes those that violated the protocol. */
  messages?(): { readonly counts: MessageCounts; readonly errors: readonly string[] };
  /** What the system's commands do not show about the programs that the nodes run. */
  programs?(): Programs;
  /** Present if the environment runs the steps of a system's definition. */
  readonly steps?: RunningSteps;
  /** Remarks on what is tested, such as an outdated container. They are read after `stop`, and shown with the verdict. */
  notes?(): readonly string[];
  /** Complete after `stop`. */
  incidents?(): ClusterIncidents;
  /** What the run has changed in its private view of the files. Also after `stop`. */
  changedFiles?(): readonly ChangedFile[];
  /** The latest statements that an application sent to its services and mocks, not redacted. Read after `stop`. */
  statements?(): readonly RecordedStatement[];
  /** Present if the environment searches the nodes' output itself, as it is written. Read after `stop`. */
  logSearch?(): LogSearch;
  /** What the assertions inside the nodes reported. Complete after `stop`. */
  assertions?(): AssertionReport;
  /** Describes a failure of the environment itself, such as dead link proxies. Undefined while it is healthy. */
  infrastructureError(): string | undefined;
  /** Defined if the nodes are traced, and the tracer could explain a failure. Also after `stop`. */
  tracer?(): TracerSuspicion | undefined;
  /** Explains why the cluster lacks a fault, where the environment knows more than the fault does. */
  whySkipped?(fault: string): SkipReason | undefined;
  /** Stops everything that `start` created. Idempotent. Nothing is left behind once it resolves. */
  stop(): Promise<void>;
}

export interface RunningSteps {
  /** Describes an `afterStart` that has not succeeded yet. */
  readonly unfinished: string | undefined;
  /** The nodes that have a `repair`. */
  readonly repairable: readonly string[];
  isDown(node: string): boolean;
  /** Makes one attempt. See `StepContext` for `completed`. */
  repair(node: string, completed: Set<string>): Promise<void>;
}

export interface Traffic {
  /** The links over which a connection has been opened. */
  usedLinks(): Promise<readonly Link[]>;
  /** Whether the nodes have sockets over which they could communicate without `usedLinks` showing it. */
  mayBypassLinks?(): Promise<boolean>;
  /** The servers of `allowServers` to which nodes have connected, such as "127.0.0.1:9200". Also after `stop`. */
  outsideServers?(): readonly string[];
}

export interface Machine {
  /** The node's processes on this machine. Empty if it is down, or if the harness cannot see them. */
  pidsOf(node: string): readonly number[];
  /** Whether a thread of the node is running or waiting for a CPU. Undefined if the harness cannot observe it. */
  isBusy?(node: string): boolean | undefined;
  /** The recent share of busy CPU time on the machine of the nodes, if that may be another one. */
  engineLoad?(): number | undefined;
}

export interface Programs {
  /** Identifies them, as by their images. */
  readonly tested: readonly { readonly name: string; readonly digest: string }[];
  /** How the nodes were started. Not redacted. */
  readonly starts?: readonly NodeStart[] | undefined;
}

/** Describes what the environment has seen that puts a verdict in doubt, by kind of incident. */
export interface ClusterIncidents {
  /** What the tracer saw a node do, and cannot model. It calls for a control experiment. */
  readonly inaccuracy?: string | undefined;
  /** What a node needed and was denied, such as a path that the system does not allow. */
  readonly obstruction?: string | undefined;
  /** A node that relies on timeouts of TCP, which do not expire in this environment's cuts. */
  readonly 'hidden-timeouts'?: string | undefined;
  /** A server on this machine that a faulted node uses, and that belongs to no node. */
  readonly 'outside-server'?: string | undefined;
  /** A request that a mock did not record as a call. */
  readonly 'unrecorded-call'?: string | undefined;
}

/** A node process that exited without being killed by the harness. */
export interface Crash {
  readonly node: string;
  readonly atNs: number;
  /** "exit code 1", "SIGSEGV". */
  readonly how: string;
  readonly logTail: string;
  /** The space that was left on the node's disk, if it could be measured. */
  readonly freeBytes?: number | undefined;
}

/** The system guarantees the longer of ten election timeouts and 5 s. This allows three times that for a busy host. */
export const defaultReadyTimeoutMs = 15_000;

export type StatusListener = (node: string, response: Promise<NodeStatus | undefined>) => void;

export const firstMembersOf = ({ nodes, spares }: Pick<ClusterPlan, 'nodes' | 'spares'>): readonly string[] =>
  nodes.filter((node) => !spares?.includes(node));
