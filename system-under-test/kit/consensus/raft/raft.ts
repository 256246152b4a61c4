import { assert } from '../assert.ts';
import type { CoreStart } from '../consensus.ts';
import { FollowerReads } from '../read-index.ts';
import type { Campaign } from './election.ts';
import type { PreviousState } from './invariants.ts';
import type { LogRecord } from './journal.ts';
import type { Leadership } from './leadership.ts';
import { leaseIsValid } from './lease.ts';
import { Log } from './log.ts';
import type { Milestone } from './milestones.ts';
import { type Persistence, startPersistence } from './persistence.ts';
import type { Configuration, Effect, NodeId, Now, RaftOptions, Role, Snapshot } from './protocol.ts';
import { randomTimeoutMs } from './roles.ts';
import type { RaftRules } from './rules.ts';

/** `restored` holds the state that this core persisted earlier. */
export interface RaftStart extends CoreStart {
  readonly restored: { readonly record: Required<LogRecord>; readonly snapshot: Snapshot | null };
}

/**
 * One node's consensus state. Owned by its driver and changed only by `step`. Outside this directory, use `step`,
 * `statusOf` and `leaseHolds`.
 */
export interface Raft {
  readonly id: NodeId;
  readonly options: RaftOptions;
  readonly rules: RaftRules;
  /** The configuration until a snapshot or log entry replaces it; the same on all nodes. */
  readonly bootstrap: Configuration;
  readonly random: () => number;
  readonly incarnation: number;
  readonly reached: (milestone: Milestone) => void;

  /** Never decreases. */
  term: number;
  /** Within a term, changes at most once: from null. */
  votedFor: NodeId | null;
  /** The leader of `term`, once known. */
  leader: NodeId | null;
  role: Role;

  readonly log: Log;
  readonly persistence: Persistence;
  /** The log begins after it. */
  snapshot: Snapshot | null;
  /** Never decreases and never passes the end of the log. */
  commitIndex: number;
  /** The last index passed to the state machine. Never exceeds `commitIndex`. */
  appliedIndex: number;

  /** Monotonic time at which the next election starts, or the current one times out. */
  electionDeadlineMs: number;
  /** Monotonic time of the last message from a leader of the then current term, whatever the term is now. */
  heardFromLeaderMs: number;
  /** Non-null exactly for a pre-candidate or candidate. */
  campaign: Campaign | null;
  /** Non-null exactly for a leader. */
  leadership: Leadership | null;
  readonly followerReads: FollowerReads;

  /** The state after the previous step, for invariants that compare steps. */
  readonly checked: PreviousState;
  /** The effects of the current step. */
  out: Effect[];
}

/** Throws if this core could not have written the restored state. */
export function createRaft(rules: RaftRules, options: RaftOptions, start: RaftStart): Raft {
  const { record, snapshot } = start.restored;
  const bootstrap = { voters: start.members, learners: [] };
  const log = new Log(snapshot, bootstrap, record.entries);
  const { term, votedFor } = rules.restoredHardState(record.hard, log.lastTerm);
  assert(
    log.configuration.voters.length > 0,
    () => `${start.id}: a configuration has a voter, but the restored one has none`,
  );
  assert(
    log.lastTerm <= term,
    () => `${start.id}: a term is durable before its entries, but restored ${log.describe()} in term ${term}`,
  );
  const { monotonicMs } = start.now;
  return {
    id: start.id,
    options,
    rules,
    bootstrap,
    random: start.random,
    incarnation: start.incarnation,
    reached: start.reached,
    term,
    votedFor,
    leader: null,
    role: 'follower',
    log,
    persistence: startPersistence(log.lastIndex),
    snapshot,
    commitIndex: log.baseIndex,
    appliedIndex: log.baseIndex,
    electionDeadlineMs: monotonicMs + randomTimeoutMs(options, start.random),
    heardFromLeaderMs: rules.restartedVoterMustWait(term) ? monotonicMs : Number.NEGATIVE_INFINITY,
    campaign: null,
    leadership: null,
    followerReads: new FollowerReads({
      incarnation: start.incarnation,
      repeatMs: 2 * options.heartbeatMs,
      timeoutMs: 2 * options.minElectionTimeoutMs,
    }),
    checked: {
      role: 'follower',
      term,
      votedFor,
      leader: null,
      commitIndex: log.baseIndex,
      appliedIndex: log.baseIndex,
      baseIndex: log.baseIndex,
      lastIndex: log.lastIndex,
      issued: 0,
    },
    out: [],
  };
}

/** A node's status, for status pages, drivers and tests. */
export interface RaftStatus {
  readonly id: NodeId;
  readonly role: Role;
  readonly term: number;
  readonly votedFor: NodeId | null;
  readonly leader: NodeId | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** The snapshot covers all up to here; 0 without one. */
  readonly snapshotIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Durable up to here. */
  readonly stableIndex: number;
  /** The latest configuration, committed or not. */
  readonly configuration: Configuration;
  /** The target of a transfer in progress, during which the leader rejects proposals. */
  readonly transferringTo: NodeId | null;
}

export function statusOf(raft: Raft): RaftStatus {
  return {
    id: raft.id,
    role: raft.role,
    term: raft.term,
    votedFor: raft.votedFor,
    leader: raft.leader,
    commitIndex: raft.commitIndex,
    appliedIndex: raft.appliedIndex,
    snapshotIndex: raft.log.baseIndex,
    lastIndex: raft.log.lastIndex,
    lastTerm: raft.log.lastTerm,
    stableIndex: raft.persistence.stableIndex,
    configuration: raft.log.configuration,
    transferringTo: raft.leadership?.transfer?.to ?? null,
  };
}

/**
 * Whether this node may serve a read from local state right now. Call it after reading the value and immediately before
 * responding, with clocks that were read after the value.
 */
export function leaseHolds(raft: Raft, now: Now): boolean {
  return raft.leadership !== null && leaseIsValid(raft, raft.leadership, now);
}
