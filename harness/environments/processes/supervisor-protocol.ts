/** The IPC protocol between the harness and its supervisor. Every request gets a response. */

import type { Link, LinkQuality } from '../../../nemesis/cluster.ts';
import type { ProxyLogin, ServiceKind } from '../../../system-under-test/contract/service.ts';
import type { Address } from '../../client/http-transport.ts';
import type { RecordedStatement } from '../../diagnosis/statements.ts';
import type { HostCalls, HostNetworkConfig, HostPids, HostReport } from '../network/hosts/host-network.ts';
import type { PublishedPort } from '../network/hosts/published-ports.ts';
import type { ProxyReport, ProxyRequest } from '../network/proxy-control.ts';

/** The same in all processes of a host. */
export const monotonicNs = (): number => Number(process.hrtime.bigint());

/** Passed to the supervisor as JSON, in its only argument. */
export interface SupervisorConfig {
  readonly cluster: string;
  readonly seed: number;
  readonly host: string;
  readonly links: readonly Link[];
  /** Node ports that all peers reach through a single address. */
  readonly gates: readonly { readonly node: string; readonly port: number }[];
  /** Addresses that only `from` is given for a port of `to`, so that its connections need not be identified. */
  readonly privateGates?: readonly (Link & { readonly port: number })[];
  /** The links whose statements are recorded. */
  readonly recorded?: readonly { readonly link: Link; readonly service: ServiceKind | undefined }[];
  /** Link probes go to an echo server instead of the node. */
  readonly probesEcho?: boolean;
  /** Present if the nodes get network namespaces. There are then no proxies, and the supervisor runs in a namespace too. */
  readonly hosts?: HostNetworkConfig;
  readonly livePath: string;
  readonly dataDirectory: string | null;
  readonly harnessPid: number;
}

/** The supervisor's first, unsolicited message. */
export interface SupervisorReady {
  readonly ready: readonly (Link & { readonly port: number })[];
  /** The gate listens on `at` and forwards to `port`. */
  readonly gates: readonly { readonly port: number; readonly at: number }[];
  readonly privateGates: readonly (Link & { readonly at: number })[];
  readonly hosts?: HostPids | undefined;
}

/** Its other unsolicited messages. */
export type SupervisorEvent =
  | { readonly event: 'sighting'; readonly sighting: HostReport }
  /** The harness replies with `BoundPort`. */
  | { readonly event: 'bind'; readonly binding: number; readonly port: PublishedPort };

/** It comes with the socket, or has the code of an error. */
export interface BoundPort {
  readonly binding: number;
  readonly code?: string;
}

export type SupervisorRequest =
  /** Cuts exactly these links. */
  | { readonly do: 'cut'; readonly links: readonly Link[] }
  | { readonly do: 'shape'; readonly links: readonly Link[]; readonly quality: LinkQuality }
  | { readonly do: 'unshape' }
  /** Not part of the config, because every user of the machine can read command lines. */
  | { readonly do: 'log-in'; readonly link: Link; readonly login: ProxyLogin }
  /** Sets the destination of all links to this node. Null while it is down. */
  | { readonly do: 'aim'; readonly node: string; readonly target: Address | null }
  /** A process is about to start, or failed to. Until it is registered, any unidentified connection may be its own. */
  | { readonly do: 'await'; readonly name: string; readonly isStarting: boolean }
  /** Registers a process to be killed when the harness exits. */
  | { readonly do: 'guard'; readonly name: string; readonly pid: number }
  | { readonly do: 'release'; readonly pid: number }
  | { readonly do: 'control'; readonly request: ProxyRequest }
  | { readonly do: 'statements' }
  | { readonly do: 'hosts'; readonly method: keyof HostCalls; readonly with: readonly unknown[] }
  /** Returns those of the source ports that no proxy has used. */
  | { readonly do: 'foreign-ports'; readonly ports: readonly number[] }
  /** Returns a new port that leads through the link to `target`. */
  | { readonly do: 'relay'; readonly link: Link; readonly target: Address }
  /** Returns a new port that stands for the shared gate at `port`, and that only `from` uses. */
  | { readonly do: 'gate-relay'; readonly from: string; readonly port: number }
  /** The run is over: kill the remaining processes and exit. The harness removes the data. */
  | { readonly do: 'dismiss' };

export interface SupervisorCall {
  readonly id: number;
  readonly request: SupervisorRequest;
}

export type SupervisorResponse =
  | {
      readonly id: number;
      readonly ok: true;
      readonly ports?: readonly number[];
      readonly report?: ProxyReport;
      /** Of a `HostCalls` method. */
      readonly result?: unknown;
      readonly statements?: readonly RecordedStatement[];
    }
  | { readonly id: number; readonly ok: false; readonly error: string };
