import type { Isolation } from '../../checkers/transactions/isolation.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import type { Workload } from '../workloads/workload.ts';
import type { ResolvedCompose } from './compose-project.ts';
import type { SystemReference } from './systems.ts';

/** How local nodes reach each other. With `direct`, faultline is not in between, so links get no faults. */
export const networks = ['namespaces', 'proxies', 'direct'] as const;
export type Network = (typeof networks)[number];

/** A run as the user requested it: the options of `faultline run`, or the fields of a campaign file. */
export interface RunRequest {
  readonly system: string;
  readonly workload: string;
  readonly nemesis: string;
  /** The crash point at which `nemesis` is injected, instead of at random times. */
  readonly at?: string;
  /** A swarm or the default campaign chose `nemesis`. As with `all`, a fault that does not apply is then skipped. */
  readonly hasDrawnFaults?: true;
  readonly environment: string;
  /** Only for local processes. By default, the run chooses. */
  readonly network?: Network;
  readonly nodes: number;
  readonly concurrency: string;
  readonly rate: number;
  readonly timeLimit: string;
  readonly seed: number;
  readonly bugs: readonly string[];
  readonly options: Readonly<Record<string, string>>;
  /** The isolation level to check, instead of the one that the system or the workload names. */
  readonly isolation?: string;
  /** How long a client waits for a response, instead of the timeout of the system or the workload. */
  readonly requestTimeout?: string;
  /** How soon healthy nodes must serve and a healed node must catch up, instead of the system's bound. */
  readonly progressWithin?: string;
  /** How many times as fast as real time the nodes' clocks run. */
  readonly speed?: number;
  /** How long the system needs to replace its leader, on the nodes' clocks. */
  readonly failover?: string;
  /** How long a start or a recovery may take, instead of the system's limit. */
  readonly readyWithin?: string;
}

/** A validated request with its names resolved. */
export interface RunPlan {
  readonly request: RunRequest;
  readonly system: System;
  /** Lets client processes load the system. */
  readonly reference: SystemReference;
  /** Present in the `compose` environment. */
  readonly compose?: ResolvedCompose;
  readonly workload: Workload;
  /** As written; `all` means every fault that is possible on the running cluster. */
  readonly nemesis: string;
  readonly environment: string;
  /** The nodes that the run starts, or finds running. */
  readonly nodes: readonly string[];
  readonly concurrency: number;
  /** Operations per second over all clients. */
  readonly rate: number;
  /** The duration of the load. */
  readonly timeLimitMs: number;
  /** `RunRequest.failover`, in real time. */
  readonly failoverMs?: number;
  /** The request timeout is shorter than the workload's own. */
  readonly hasShortTimeout?: true;
  readonly seed: number;
  readonly bugs: readonly string[];
  readonly options: Readonly<Record<string, string>>;
  /** The values given for `Workload.options`. */
  readonly workloadOptions?: Readonly<Record<string, string>>;
  /** The isolation level that `workload` checks, if the request or the system chose one. */
  readonly isolation?: Isolation;
  /** The configuration that `upgrade` restarts nodes with, if an option was given as `OLD..NEW`. */
  readonly upgraded?: Pick<RunPlan, 'system' | 'options'>;
}
