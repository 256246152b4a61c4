/**
 * Each container acts as a host. It lasts for the whole run, with its address, disk, clock and firewall, while the node
 * on it is started, killed and paused like a process on any server. This file defines the RPC interface between harness
 * and host: one line of JSON per message, over the container's stdin and stdout.
 */

import type { Link, LinkQuality, NodeName, ProcessState, Remains } from '../../../nemesis/cluster.ts';
import type { HttpRequest } from '../../../system-under-test/contract/http.ts';
import type { Command } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { Reply } from '../../client/transport.ts';
import type { ExitFault } from '../../store/observations.ts';
import type { Ports } from '../cluster/ports.ts';
import { stateDirectory } from '../engine/inside/toolbox-paths.ts';
import type { RpcResponse } from '../engine/serve.ts';
import type { TracerCalls, TracerReport, TracerSettings } from '../engine/tracer-calls.ts';
import type { TunnelMessage } from '../engine/tunnel.ts';
import type { DirectTraffic } from '../network/direct-traffic.ts';
import type { ProbeRequest, ProbeResult } from '../network/link-probe.ts';
import type { ProxyReport, ProxyRequest } from '../network/proxy-control.ts';
import type { NodeFiles } from '../processes/data-files/data-files.ts';

/** Every node has its own host, so all use the same ports. */
export const clientPort = 8000;
export const peerPort = 7000;
/** The far end of link probes, if the system has no probe of its own. */
export const echoPort = 6999;

export const dataDirectory = '/data';
export const dataDirectoryOf = ({ processes }: Pick<System, 'processes'>): string =>
  processes?.image?.directory ?? dataDirectory;

/** Holds a copy of the data from before it was damaged. */
export const backupDirectory = `${stateDirectory}/backup`;
export const hostLogPath = `${stateDirectory}/node.log`;
/** Mount point of the system's directory. */
export const systemDirectory = '/system';
/** Mount point of `System.npmPackage` and its dependencies. */
export const packageHome = '/package';
/** The same for upgraded nodes. */
export const upgradeHome = '/upgrade';

/** Describes the node that runs on this host. */
export interface NodeAssignment {
  readonly name: NodeName;
  readonly index: number;
  readonly system: string;
  readonly cluster: string;
  readonly seed: number;
  readonly options: Readonly<Record<string, string>>;
  readonly bugs: readonly string[];
  /** The start command of a user-defined system, which only the harness can compute. */
  readonly program?: {
    readonly command: Command;
    readonly ports: Ports;
    /** Some programs do not work under libfaketime (see `FakedClock`). */
    readonly supportsFakedClock: boolean;
    readonly listens: boolean;
    readonly probesEcho: boolean;
  };
  /** Without proxies, the node dials its peers directly, and only the firewall can act on its links. */
  readonly usesProxies: boolean;
  /** libfaketime reads a file whenever the node reads its clock, so it is loaded only for clock faults. */
  readonly mayShiftClock: boolean;
  /** Present if the node runs under the tracer. */
  readonly tracing?: TracerSettings | undefined;
  readonly privileges: Privileges;
  /** Present in a container of the user's image. `user` has the format of USER in a Dockerfile. */
  readonly image?: { readonly user: string } | undefined;
  readonly dataDirectory: string;
  /** The address of every host, including this one, by node. */
  readonly addresses: Readonly<Record<NodeName, string>>;
  /** See `ClusterPlan`. */
  readonly spares?: readonly NodeName[] | undefined;
}

/** What a container may do beyond the engine's defaults. */
export interface Privileges {
  readonly firewall: boolean;
  readonly ptrace: boolean;
  readonly loopDisk: boolean;
}

/** Features that not every engine allows in a container. */
export interface HostCapabilities {
  /** The host has its own file system, for power loss and full disks. */
  readonly hasDisk: boolean;
  /** The host can delay the syncs of any process. */
  readonly canSlowSyncs: boolean;
}

export interface Host extends SetupCalls, NodeCalls, TracerCalls {}

/** The calls of a configured host, by capability. They share one namespace. */
export interface NodeCalls
  extends ProcessCalls,
    LinkCalls,
    ClockCalls,
    DiskCalls,
    LogDamageCalls,
    NodeFiles,
    ClientCalls {}

export interface SetupCalls {
  /** Carries the connections of a harness that has no route to the container. */
  forward(message: TunnelMessage): Promise<void>;
  /** Of the engine's machine, since its start. */
  cpuTimes(): Promise<{ readonly busyMs: number; readonly idleMs: number }>;
  /** The reason that the tracer cannot run here, if it cannot. */
  tracerObstacle(): Promise<string | undefined>;
  /** Must be called exactly once, before any of the `NodeCalls`. */
  configure(role: NodeAssignment): Promise<HostCapabilities>;
}

export interface ProcessCalls {
  start(): Promise<void>;
  kill(): Promise<void>;
  /** See `Processes.stop`. */
  stop(graceMs: number): Promise<boolean>;
  /** Kills the node and restarts it without its data. */
  restartWithoutData(): Promise<void>;
  /** Kills the node and deletes its data. */
  wipe(): Promise<void>;
  /** Sets the node's start command, and starts the node unless it is running. */
  join(command: Command): Promise<void>;
  /** Sets the node's options or start command, and restarts the node unless it is down. */
  restart(options: NodeAssignment['options'], command?: Command): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
  state(): Promise<ProcessState>;
}

export interface LinkCalls {
  /**
   * Drops inbound traffic from exactly these nodes. Responses to this node's own requests still arrive. From those in
   * `oneWay`, it drops only what `stall` does not reach.
   */
  dropFrom(senders: readonly NodeName[], oneWay: readonly NodeName[]): Promise<void>;
  directTraffic(): Promise<DirectTraffic[]>;
  /** While a peer is down, the proxies refuse connections to it. */
  setDown(peer: NodeName, isDown: boolean): Promise<void>;
  /** Stalls exactly these links, as far as they pass through this host. */
  stall(links: readonly Link[]): Promise<void>;
  /** Shapes these links, as far as they pass through this host. Other links are unchanged. */
  shape(links: readonly Link[], quality: LinkQuality): Promise<void>;
  /** Disrupts the connections that this host's node opens, or reports on them. */
  control(request: ProxyRequest): Promise<ProxyReport>;
  /** Tests whether bytes reach a peer over the path that the node's own traffic takes. */
  probe(receiver: NodeName, request: Omit<ProbeRequest, 'address'>): Promise<ProbeResult>;
}

/** For a node that is not traced. */
export interface ClockCalls {
  /** The host's real time in milliseconds since the epoch, unaffected by clock faults. */
  wallMs(): Promise<number>;
  /** Moves every non-monotonic clock on this host forward or back. */
  jumpClock(byMs: number): Promise<void>;
  /** Sets the rate of the same clocks. 1 is real time. */
  setClockRate(rate: number): Promise<void>;
  /** Resets those clocks to real time. */
  resetClock(): Promise<void>;
}

export interface DiskCalls {
  losePower(): Promise<Remains>;
  /** Makes all writes to the node's disk fail until `freeDisk` or the node's next start. */
  fillDisk(): Promise<void>;
  /** Free space available to the node's user. */
  diskLeftBytes(): Promise<number>;
  /** How often a call of the node has failed, or the node has exited, while its disk was full. */
  failedWrites(): Promise<number>;
  /**
   * The files on the node's disk and elsewhere that it has written since its start and this time (`wallMs`). `logs` are
   * those of the latter that read like diagnostic logs.
   */
  writtenFiles(sinceMs: number): Promise<Readonly<Record<'onDisk' | 'elsewhere' | 'logs', string[]>>>;
  freeDisk(): Promise<void>;
  /** Blocks the node's syncs until it exits or this is called with false. */
  stallSyncs(isStalled: boolean): Promise<void>;
  /** How long the first blocked sync has been waiting. */
  stalledMs(): Promise<number>;
  /** Delays each sync by `delayMs` until the node exits. 0 removes the delay. */
  slowSyncs(delayMs: number): Promise<void>;
  /** Median duration of the recently delayed syncs. Rejects if there were none. */
  syncMs(): Promise<number>;
}

export interface LogDamageCalls {
  tear(share: number): Promise<void>;
  /** Only for systems whose log supports `rotten`. */
  rot(share: number): Promise<void>;
  /** Only for systems whose log supports `forged`. */
  forge(share: number): Promise<void>;
  flip(share: number): Promise<void>;
  restore(): Promise<void>;
  hasLog(): Promise<boolean>;
}

export interface ClientCalls {
  /** Sends one request to the node over loopback, the only interface on which test hooks are accepted. */
  request(request: HttpRequest, timeoutMs: number): Promise<Reply>;
}

export interface NodeExit {
  readonly how: string;
  /** The host killed the node. */
  readonly expected: boolean;
  readonly faults: readonly ExitFault[];
  /** The OOM killer killed the node or one of its processes. */
  readonly oomKilled: boolean;
  /** See `Crash`. */
  readonly freeBytes?: number | undefined;
  /** Of this process only. Not redacted, because the host does not know the secrets. */
  readonly logTail: string;
  readonly tracerReport?: TracerReport | undefined;
}

/** See `ChildCrash`. */
export interface ChildExit extends Pick<NodeExit, 'how' | 'faults' | 'logTail'> {
  readonly child: string;
}

export type NodeEvent = ({ readonly kind: 'ended' } & NodeExit) | ({ readonly kind: 'child-crashed' } & ChildExit);

/** Included in every message from the host. */
export interface HostNodeState {
  readonly state: ProcessState;
  /** The node is listening, or was before it was paused. */
  readonly isListening: boolean;
}

/** A message from the host: an RPC response or an event. */
export type HostMessage = HostNodeState & (RpcResponse | TunnelMessage | NodeEvent);
