import type { NodeStatus } from './health.ts';
import type { Json } from './json.ts';
import type { OperatorContext } from './operator.ts';

/** A cluster member, as reported by the leader. */
export interface Member {
  /** The node that is, or was, this member. */
  readonly node: string;
  /** Identifies the member in membership commands. */
  readonly name: Json;
  readonly votes: boolean;
}

/** A node to add, to remove or to make leader. */
export interface Candidate {
  readonly node: string;
  /** The node's peer address. */
  readonly peer: string;
  /** Identifies the node in membership commands; null if it has no member name yet. */
  readonly name: Json;
}

/** Membership queries and commands, sent to the leader. Commands throw if they are rejected. */
export interface Members {
  /** The time limit of one query or command. */
  readonly timeoutMs?: number;
  /** A new member must be running before `add`. */
  readonly startsFirst?: boolean;
  /** `peers` maps peer addresses to nodes. @throws Error if the response is not a member list */
  list(
    leader: OperatorContext,
    status: NodeStatus,
    peers: Readonly<Record<string, string>>,
  ): Promise<readonly Member[]>;
  add(leader: OperatorContext, candidate: Candidate): Promise<void>;
  remove(leader: OperatorContext, candidate: Candidate): Promise<void>;
  transfer?(leader: OperatorContext, candidate: Candidate): Promise<void>;
  /**
   * If present, removed nodes keep running, an accepted command always completes, and a node that lost its data rejoins
   * under the returned name. If absent, only `list` shows which commands took effect, and a removed node rejoins as a
   * new member or not at all.
   */
  nameOf?(status: NodeStatus): Json | undefined;
}
