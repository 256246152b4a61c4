import type { NodeContext } from './operation.ts';

/** A node's self-reported status. Systems report different subsets; an absent field is unknown. */
export interface NodeStatus {
  readonly id: string;
  readonly cluster?: string;
  /** The node's role, in the system's own terms: `leader`, `follower`, `metadata`. */
  readonly role?: string;
  /** The replication group, if the cluster has several. Terms, indexes and digests are compared within it. */
  readonly group?: string;
  readonly term?: number;
  /** The leader that the node follows; null if it knows none. */
  readonly leader?: string | null;
  readonly commit?: number;
  readonly applied?: number;
  /** Digest of the state machine after `applied`; equal on all nodes at equal `applied`. */
  readonly digest?: string;
  readonly clocks?: { readonly monotonicMs: number; readonly wallMs: number };
  /** Median latency of recent disk syncs. */
  readonly syncMs?: number;
  /** The node's member name, in systems that support membership changes. */
  readonly member?: string;
  /** The node's view of the current configuration: voting members, and learners that will become voters. */
  readonly voters?: readonly string[];
  readonly learners?: readonly string[];
}

/** The latest status of each node; undefined for a node that did not respond. */
export type Statuses = ReadonlyMap<string, NodeStatus | undefined>;

/**
 * Derives a cluster's health from its nodes' statuses. The system supplies this because the harness assumes neither a
 * leader nor a log.
 */
export interface Health {
  /** Undefined if the node is not serving. */
  status(context: NodeContext): Promise<NodeStatus | undefined>;
  /** Describes why the cluster is not ready for clients although every node responds; undefined if it is ready. */
  unready?(statuses: Statuses): string | undefined;
  /**
   * Describes what has not yet recovered from the faults; undefined if everything has. `earlier` has the first statuses
   * after the faults.
   */
  unrecovered?(statuses: Statuses, earlier?: Statuses): string | undefined;
  /** The statuses of a node's replicas, one for each of its groups. Absent if there is nothing to compare. */
  replicas?(status: NodeStatus): readonly NodeStatus[];
  /**
   * Whether a node has restored its data from its peers. Present if nodes may lose their data and restart under the
   * same name.
   */
  hasRecovered?(status: NodeStatus): boolean;
  /** By role name, the nodes that currently have the role. Faults can target roles. */
  readonly roles?: Readonly<Record<string, (statuses: Statuses) => readonly string[]>>;
  /** Declares statically that one node will report itself as leader. */
  readonly hasLeader?: true;
  /** The only role that serves clients; absent if every node does. */
  readonly servedBy?: string;
  readonly progress?: Progress;
}

/** The nodes that must be healthy and connected for a system to serve. A list has names of nodes or roles. */
export type Needs = 'majority' | 'all' | 'any' | 'leader' | readonly string[];

/** A system's progress guarantee. */
export interface Progress {
  /**
   * Recovery bound for these options: operations succeed again within this time once the nodes in `needs` are healthy and
   * connected, and every node serves within this time once all faults are healed.
   */
  withinMs?(options: Readonly<Record<string, string>>): number;
  /** The user declared the bound, so it is also checked in real time and during each fault. */
  readonly isDeclared?: true;
  /** Default: see `needsOf`. */
  readonly needs?: Needs;
  /**
   * Once a minority has been lost for this long, almost every operation sent to the remaining nodes gets a response.
   * Not guaranteed by default, since some operations may need the lost nodes.
   */
  answersAfterMs?(options: Readonly<Record<string, string>>): number;
  /** Describes an outage caused by a minority rejoining, given the statuses before and after it rejoined. */
  disruption?(before: Statuses, now: Statuses): string | undefined;
}
