/** All that the harness knows about a system under test: how to start it, how to call it, and what it guarantees. */

import type { AdminCommand } from './admin.ts';
import type { Application } from './application.ts';
import type { DiskHooks, LogOnDisk, NodeClocks } from './clocks-and-disks.ts';
import type { ComposeProject, InFolder, SshHosts } from './existing-cluster.ts';
import type { External } from './external.ts';
import type { Health } from './health.ts';
import type { Tls } from './http.ts';
import type { JobGuarantees } from './jobs.ts';
import type { KnownLimit, OptInFault } from './known-limit.ts';
import type { Leases } from './leases.ts';
import type { ListingGuarantees } from './listings.ts';
import type { Members } from './members.ts';
import type { NodeProcesses, ProgramCommand } from './nodes.ts';
import type { NodeContext, Perform } from './operation.ts';
import type { OptionDeclaration } from './options.ts';
import type { PlantedBug } from './planted-bug.ts';
import type { RequestIds } from './request-ids.ts';
import type { Simulation } from './simulation.ts';
import type { SavedSecrets, StartSteps } from './start-steps.ts';
import type { StdioProgram } from './stdio.ts';
import type { Endpoint, Topology } from './topology.ts';
import type { WatchGuarantees } from './watch.ts';

/** The kinds of doubt that a system can declare as its normal behavior. */
export const allowableDoubts = [
  'unexplained-exit',
  'needs-restart',
  'outside-server',
  'unread-assertions',
  'no-recovery',
  'no-convergence',
  'outage',
] as const;

export const readGuarantees = ['linearizable', 'sequential', 'eventual'] as const;
export type ReadGuarantee = (typeof readGuarantees)[number];

export const writeGuarantees = ['linearizable', 'convergent', 'siblings'] as const;
export type WriteGuarantee = (typeof writeGuarantees)[number];
export type ConvergentWrites = Exclude<WriteGuarantee, 'linearizable'>;

export const areConvergent = (writes: WriteGuarantee | undefined): writes is ConvergentWrites =>
  writes !== undefined && writes !== 'linearizable';

/**
 * The harness's whole interface to a system: operations, health checks and optional capabilities. Omitting a capability
 * only makes the faults or environments that need it unavailable.
 */
export interface System<Connection = unknown> extends StartSteps {
  readonly name: string;
  readonly summary: string;
  /** Keyed by `operationName`. */
  readonly operations: Readonly<Record<string, Perform<Connection>>>;
  /** The names of its `ownOperations`, which may mean something other than the built-in operations of the same names. */
  readonly ownOperationNames?: readonly string[];
  readonly options: Readonly<Record<string, OptionDeclaration>>;
  readonly bugs: readonly PlantedBug[];
  /** Limits of its guarantees. `all` excludes faults beyond these limits, and violations under them are expected. */
  readonly knownLimits?: readonly KnownLimit[];
  /** The damage to its files that it claims to survive, so that a search may inject it. @internal */
  readonly includedFaults?: readonly OptInFault[];
  /**
   * The isolation level that its transactions guarantee, named as for `--isolation`. Default: `strict-serializable`.
   */
  readonly isolation?: string;
  /** What its reads outside of transactions guarantee. Default: `linearizable`. */
  readonly reads?: ReadGuarantee;
  /** How it treats concurrent writes of one key. Default: `linearizable`. The others need `reads: 'eventual'`. */
  readonly writes?: WriteGuarantee;
  readonly logPatterns?: LogPatterns;
  /** The kinds of doubt that are normal for this system, and do not keep a run from passing. */
  readonly allowDoubts?: readonly (typeof allowableDoubts)[number][];
  readonly guard?: Guard;
  /** How long a client waits for a response. Default: the timeout of the workload. */
  readonly requestTimeoutMs?: number;
  /** How many times as fast as real time its clocks are in this run. Absent for 1. @internal */
  readonly speed?: number;
  /** How its clients depend on their own clock. @internal */
  readonly clientClock?: ClientClock;
  readonly leases?: Leases;
  /** A key that is deleted and created again may get a version that it had before. */
  readonly reusesVersions?: true;
  readonly requestIds?: RequestIds;
  /** What its listings, job queues and change feeds guarantee. */
  readonly guarantees?: Guarantees;
  /** Present if it declares `requests`. It holds the state of one run. */
  readonly application?: Application;
  readonly health: Health;
  /** Absent if the system does not define how to start its nodes. */
  readonly processes?: NodeProcesses;
  /** Present if its nodes run different programs. It then fixes the names and the number of nodes. */
  readonly topology?: Topology;
  /** Absent for systems that run as processes only. */
  readonly simulation?: Simulation;
  /** Present if its nodes have no ports. The workload then defines the requests, not `operations`. */
  readonly stdio?: StdioProgram;
  /** An already running cluster, for the `external` environment. */
  readonly external?: External;
  /** For the environments of the same names. */
  readonly compose?: InFolder<ComposeProject>;
  readonly ssh?: InFolder<SshHosts>;
  /** For systems whose clients do not speak HTTP. */
  readonly connections?: Connections<Connection>;
  /** Opens a session and returns its client id. Absent if the system has no sessions. */
  openSession?(context: NodeContext<Connection>): Promise<string>;
  /** One-time initialisation through one node, after the cluster is ready and before clients start. */
  setUp?(context: NodeContext<Connection>): Promise<void>;
  readonly members?: Members;
  /** Administrative commands to run during the workload, by name. */
  readonly admin?: Readonly<Record<string, AdminCommand>>;
  readonly clocks?: NodeClocks;
  readonly disks?: DiskHooks;
  /** The node's on-disk log and the ways in which the harness may corrupt it. */
  readonly log?: LogOnDisk;
  /**
   * An end-to-end link probe for the peer port: after receiving `request`, a live peer sends bytes that contain `reply`
   * on the same connection.
   */
  readonly linkProbe?: (nonce: string) => LinkProbeBytes;
  /** Present if clients use HTTPS. */
  readonly tls?: Tls;
  /** The environment issues certificates for each run, with these additional host names, and may then set `tls`. */
  readonly generatedTls?: { readonly names: readonly string[]; readonly forClients: boolean };
  /** Present if it has start steps. */
  readonly savedSecrets?: SavedSecrets;
  /** The password that was generated for this run; client processes need the same one. */
  readonly runSecret?: string;
  /** Removes secrets from a response that is recorded verbatim. */
  readonly redact?: (text: string) => string;
  /**
   * Returns the system configured with these options, for options that change client requests. `scope` prefixes every
   * key, lock and resource name, to isolate runs on a long-lived system. `bugs` lists the run's planted bugs, since
   * some are client-side.
   */
  configured?(options: Readonly<Record<string, string>>, scope?: string, bugs?: readonly string[]): System<Connection>;
  /** Present if it is defined in a system file or in TypeScript. */
  readonly source?: FieldPlaces;
}

export interface Guarantees {
  readonly listings?: ListingGuarantees | undefined;
  readonly jobs?: JobGuarantees | undefined;
  readonly watch?: WatchGuarantees | undefined;
}

/** Regular expressions for the lines of a node's log. */
export interface LogPatterns {
  /** The lines that are a violation. */
  readonly errors?: readonly string[] | undefined;
  /** The lines that a run counts, by name. */
  readonly events?: Readonly<Record<string, string>> | undefined;
}

/** What keeps local processes from the machine's own files and servers. */
export interface Guard {
  /** False turns it off. True also guards the command of `--record`. */
  readonly isEnabled?: boolean | undefined;
  /** The servers outside the run that they may reach: `host:port`, or the path of a Unix socket. */
  readonly allowedServers?: readonly string[] | undefined;
  /** The paths at which they change the machine's own files. */
  readonly allowedWrites?: readonly string[] | undefined;
}

export interface ClientClock {
  /** Absent if the clients do not read it. */
  readonly isRead?: 'yes' | 'unknown' | undefined;
  /** Requests carry a signed time, which the nodes compare with their own. */
  readonly isSigned?: boolean;
}

export interface FieldPlaces {
  /** The location of a field: file, line and column. */
  readonly placeOf: (field: readonly string[]) => string;
  /** For advice: the name and location of a field of a system file, or of its counterpart in TypeScript. */
  readonly describeField: (field: readonly string[]) => string;
}

export const hasOwnDelete = ({ ownOperationNames = [] }: Pick<System, 'ownOperationNames'>): boolean =>
  ownOperationNames.some((name) => deletes.includes(name));

const deletes = ['delete', 'compare-and-delete'];

/** Whether the system has this operation, with the meaning that the built-in workloads assume. */
export const hasBuiltIn = (system: Pick<System, 'operations' | 'ownOperationNames'>, name: string): boolean =>
  Object.hasOwn(system.operations, name) && !system.ownOperationNames?.includes(name);

/** An own `read` or `write` is what the workloads of that name use, but an own delete, scan or abort may differ. */
export const isOwnVersion = (system: System, name: string): boolean =>
  deletes.includes(name)
    ? hasOwnDelete(system)
    : /^scan-|-abort$/.test(name) && system.ownOperationNames?.includes(name) === true;

/** Like `hasBuiltIn`, but accepts the own operations that `isOwnVersion` does not name. */
export const offersOperation = (system: System, name: string): boolean =>
  Object.hasOwn(system.operations, name) && !isOwnVersion(system, name);

export interface LinkProbeBytes {
  readonly request: string;
  /** One character per byte. */
  readonly reply: string;
  /** The encoding of `request`. Default: UTF-8. */
  readonly encoding?: 'latin1';
  /** The probe goes through the link to an echo server of the harness, and not to the node. */
  readonly isEchoed?: true;
}

export const probesEcho = ({ linkProbe }: Pick<System, 'linkProbe'>): boolean => linkProbe?.('').isEchoed === true;

/** Connects the clients of a non-HTTP system. Each client has its own connection to each node. */
export interface Connections<Connection> {
  /** The harness adds `view` for a client program, and reads it again when it starts that program. */
  open(
    address: Endpoint & { readonly node: string; readonly tls?: Tls; readonly view?: object },
    signal: AbortSignal,
  ): Promise<Connection>;
  close(connection: Connection): void | Promise<void>;
  /** Present if the clients are an external program, so that a run can record which. */
  command?(): Promise<ProgramCommand>;
}
