import type { Cluster, NodeName, Processes, ProcessState } from '../../../../nemesis/cluster.ts';
import type { Crash } from '../../../environments/cluster/environment.ts';
import type { FollowLog } from '../../../environments/cluster/log-watch.ts';
import type { Timing } from './router.ts';

export interface NodeEvents {
  onOutput(node: NodeName, text: string): void;
  onCrash(crash: Crash): void;
}

/** Runs the processes of Maelstrom nodes, on this machine or on virtual time. */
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
