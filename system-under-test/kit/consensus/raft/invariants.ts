import { BrokenInvariant } from '../assert.ts';
import type { NodeId, Role } from './protocol.ts';
import type { Raft } from './raft.ts';

/** The state after the previous step. */
export interface PreviousState {
  role: Role;
  term: number;
  votedFor: NodeId | null;
  leader: NodeId | null;
  commitIndex: number;
  appliedIndex: number;
  baseIndex: number;
  lastIndex: number;
  /** The sequence of the last persist effect. */
  issued: number;
}

/**
 * Invariants checked after every step, in production too; each costs O(1). Per-entry checks (contiguous, terms
 * ascending, nothing committed overwritten) are made where entries are appended or removed.
 *
 * They are chains of conditions, because the closures of `assert` would dominate their cost.
 */
export function checkInvariants(raft: Raft): void {
  const broken = brokenProgress(raft) ?? brokenLog(raft) ?? brokenRole(raft) ?? brokenDurability(raft);
  if (broken !== undefined) throw new BrokenInvariant(`${raft.id}: ${broken}`);
}

/** What never moves backwards from one step to the next. */
function brokenProgress(raft: Raft): string | undefined {
  const { checked, log, rules, term, votedFor, commitIndex, appliedIndex } = raft;
  if (term < checked.term) return `the term never decreases (Raft 5.1), but went from ${checked.term} to ${term}`;
  if (term === checked.term && checked.votedFor !== null && votedFor !== checked.votedFor)
    return `a node votes once per term (Raft 5.2), but voted for ${checked.votedFor} and ${votedFor} in term ${term}`;
  if (!rules.mayGiveWay(commitIndex + 1, checked.commitIndex))
    return `a committed entry stays committed, but the commit index went from ${checked.commitIndex} to ${commitIndex}`;
  if (!rules.mayGiveWay(appliedIndex + 1, checked.appliedIndex))
    return `an applied entry is never undone, but the applied index went from ${checked.appliedIndex} to ${appliedIndex}`;
  if (!rules.mayGiveWay(log.baseIndex + 1, checked.baseIndex))
    return `only a later snapshot replaces a snapshot (Raft 7), but ${log.baseIndex} replaced ${checked.baseIndex}`;
  return undefined;
}

/** The order of the indexes: snapshot <= applied <= committed <= last. */
function brokenLog(raft: Raft): string | undefined {
  const { log, rules, term, commitIndex, appliedIndex } = raft;
  const snapshotIndex = raft.snapshot?.lastIndex ?? 0;
  if (snapshotIndex !== log.baseIndex)
    return `the log begins where the snapshot ends (Raft 7), but the snapshot ends at ${snapshotIndex}, ${log.describe()}`;
  if (log.baseIndex > appliedIndex)
    return `only applied entries are compacted (Raft 7), but applied is ${appliedIndex}, ${log.describe()}`;
  if (appliedIndex > commitIndex)
    return `only committed entries are applied (Raft 5.3), but applied is ${appliedIndex}, commit ${commitIndex}`;
  if (!rules.mayGiveWay(log.lastIndex + 1, commitIndex))
    return `the log holds every committed entry, but commit is ${commitIndex}, ${log.describe()}`;
  if (log.lastTerm > term)
    return `a node enters a term before it stores entries of that term, but is in term ${term}, ${log.describe()}`;
  // A configuration is in force only while its entry is in the log (dissertation 4.1).
  if (log.configurationIndex > log.lastIndex)
    return `the configuration of entry ${log.configurationIndex} outlives it, ${log.describe()}`;
  return undefined;
}

function brokenRole(raft: Raft): string | undefined {
  const { checked, log, term, role, leader, votedFor } = raft;
  const isLeader = role === 'leader';
  const isCampaigning = role === 'candidate' || role === 'pre-candidate';
  if (isLeader !== (raft.leadership !== null) || isLeader !== (leader === raft.id))
    return `only a leader has leader state and names itself as leader, but this ${role} names ${leader}`;
  if (isCampaigning !== (raft.campaign !== null))
    return `exactly the candidates and pre-candidates have a campaign, but this ${role} has ${isCampaigning ? 'none' : 'one'}`;
  if (isCampaigning && leader !== null)
    return `a node that knows a leader does not campaign (Raft 5.2), but this ${role} follows ${leader}`;
  if ((isLeader || role === 'candidate') && votedFor !== raft.id)
    return `a candidate votes for itself (Raft 5.2), but this ${role} of term ${term} voted for ${votedFor}`;
  if (!isLeader) return undefined;
  if (term !== checked.term || (checked.role !== 'leader' && checked.role !== 'candidate'))
    return `a leader was a candidate in its term (Raft 5.2), but the leader of term ${term} was ${checked.role} in term ${checked.term}`;
  if (log.lastTerm !== term)
    return `a leader's log ends with an entry of its own term (Raft 8), but the term is ${term}, ${log.describe()}`;
  if (checked.role === 'leader' && log.lastIndex < checked.lastIndex)
    return `a leader only appends (Raft 5.3), but its last index went from ${checked.lastIndex} to ${log.lastIndex}`;
  return undefined;
}

/** The persistent state of Raft's Figure 2 is written by the step that changes it. */
function brokenDurability({ checked, log, persistence, term, votedFor }: Raft): string | undefined {
  if ((term !== checked.term || votedFor !== checked.votedFor) && persistence.hardStateSequence <= checked.issued)
    return `a new term or vote is persisted (Raft, Figure 2), but term ${term} with the vote for ${votedFor} was not`;
  if (log.lastIndex !== checked.lastIndex && persistence.issued === checked.issued)
    return `a change of the log is persisted (Raft, Figure 2), but the change to ${log.describe()} was not`;
  if (persistence.stableIndex > log.lastIndex)
    return `a removed entry no longer counts as durable, but ${persistence.stableIndex} does, ${log.describe()}`;
  return undefined;
}

/** Remembers this step for the next one's checks. */
export function rememberStep(raft: Raft): void {
  const { checked } = raft;
  checked.role = raft.role;
  checked.term = raft.term;
  checked.votedFor = raft.votedFor;
  checked.leader = raft.leader;
  checked.commitIndex = raft.commitIndex;
  checked.appliedIndex = raft.appliedIndex;
  checked.baseIndex = raft.log.baseIndex;
  checked.lastIndex = raft.log.lastIndex;
  checked.issued = raft.persistence.issued;
}
