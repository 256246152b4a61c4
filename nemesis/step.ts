/** What a schedule records about a walk besides its actions: the step behind each, and the elections that it waited for. */
import type { Cluster, NodeName } from './cluster.ts';

export interface RecordedStep {
  /** Counts the steps of the walk, from 1. */
  readonly number: number;
  /** Counts the episodes, from 1. The walk heals its faults between them. */
  readonly episode?: number;
  readonly name: string;
  /** The seed of the step's own random stream. */
  readonly seed: number;
  /** The replication group that the step acted on, in a cluster with several. An action's `leader` is that group's. */
  readonly group?: string;
}

/** A wait until one of the `candidates` was the leader. */
export interface AwaitedElection {
  readonly candidates: readonly NodeName[];
  readonly leader: NodeName;
  readonly group?: string;
}

export interface StepRecorder {
  /** The cluster to act through, so that each action is recorded with the step that is under way. */
  inStep(stepNow: () => RecordedStep | undefined): Cluster;
  /** Records a wait that has just ended. */
  elected(election: AwaitedElection, waitedMs: number): void;
}
