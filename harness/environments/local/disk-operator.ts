/** Lets the caller of a local run watch the file operations of its nodes, and end a node at any of them. */
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import type { NodeProcess } from '../processes/node-process.ts';
import type { TracedDisks } from '../tracer/traced-disks.ts';

/** A `ClusterPlan` for local processes may also have this. It must then trace their storage. */
export interface OperatedPlan {
  readonly diskOperator?: {
    /** A plural noun, for the error if there is no tracer. */
    readonly purpose: string;
    /** Called before the nodes start. */
    attach(parts: OperatedParts): DiskOperator;
  };
}

export interface OperatedParts {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly disks: TracedDisks;
  processOf(node: NodeName): NodeProcess;
}

export interface DiskOperator {
  /** It has ended nodes in their first start, and they are not yet running again. */
  readonly isRestarting: boolean;
  /** While it is set, a node that exits has not crashed. */
  readonly allowsExits: boolean;
  readonly notes: readonly string[];
  /** Awaits a part of the first start, and ignores an error that the operator has caused. */
  tolerate(work: Promise<void>, part: 'node' | 'cluster'): Promise<void>;
}
