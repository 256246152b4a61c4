/** How an environment and a protocol together run the nodes of a system with `System.stdio`. */

import type { Cluster, NodeName, Processes, ProcessState } from '../../../nemesis/cluster.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan, Crash, RunningCluster } from './environment.ts';
import type { FollowLog } from './log-watch.ts';

/** Builds clusters of the nodes. It is their network and their clients. */
export interface StdioNetwork {
  /** The nodes are processes on this machine. */
  startLocally(plan: ClusterPlan, time: Time, signal: AbortSignal): Promise<RunningCluster>;
  start(plan: ClusterPlan, createHost: (events: NodeEvents) => NodeHost, signal: AbortSignal): Promise<RunningCluster>;
}

/** What differs between real and virtual time. */
export interface Timing {
  readonly time: Time;
  /** Calls `arrive` after the delay, in the order of arrival times. */
  schedule(delayMs: number, arrive: () => void): void;
  /** The time that the host takes to pass on a message, where that is simulated. */
  overheadMs(from: string, to: string): number;
}

export interface NodeEvents {
  onOutput(node: NodeName, text: string): void;
  onCrash(crash: Crash): void;
}

/** Runs the nodes' processes, on this machine or on virtual time. */
export interface NodeHost extends Timing, Omit<Processes, 'state' | 'start' | 'stop'> {
  /** Calls `onSpawn` as soon as the process has an input. Nodes that start together are spawned before any runs. */
  start(node: NodeName, onSpawn: () => void): Promise<void>;
  /** Faults that this host supports besides those of processes and links. */
  readonly capabilities?: Pick<Cluster, 'clocks'>;
  /** See `RunningCluster`. */
  readonly followLog?: FollowLog;
  /** A likely cause if a node does not start. */
  readonly startHint?: string | undefined;
  /** See `Simulation.atOnce`. */
  atOnce<T>(act: () => T | Promise<T>): Promise<T>;
  state(node: NodeName): ProcessState;
  /** False if the process has exited, or has too much unread input. */
  canWrite(node: NodeName): boolean;
  /** True while messages wait in a full pipe, because a node or the harness cannot keep up. */
  hasBacklog?(): boolean;
  write(node: NodeName, text: string): void;
  /** Closes the node's standard input and waits briefly. A program flushes its output when it exits. */
  endInput?(node: NodeName): Promise<void>;
  /** Prints a line to the harness's standard error. */
  print(line: string): void;
  infrastructureError?(): string | undefined;
  stop(): Promise<void>;
}
