import { assert } from '../assert.ts';
import { followConfiguration, type Peer } from './leadership.ts';
import { appendEntry } from './persistence.ts';
import type { Configuration, MemberChange, NodeId, Now, Refusal } from './protocol.ts';
import type { Raft } from './raft.ts';
import { replicateTo } from './replication.ts';

/**
 * Adds or removes a server. One server at a time, so that majorities of the old and new configurations overlap
 * (dissertation 4.1); a new server replicates as a learner until it has caught up (4.2.1).
 */
export function onChangeMember(raft: Raft, id: number, change: MemberChange, now: Now): void {
  const why = refusalOf(raft, change);
  if (why !== null) {
    raft.out.push({ kind: 'order-refused', id, why });
    return;
  }
  const { voters, learners } = raft.log.configuration;
  const others = (member: NodeId): boolean => member !== change.server;
  if (change.kind === 'remove') {
    configure(raft, { voters: voters.filter(others), learners: learners.filter(others) }, now);
  } else if (!learners.includes(change.server)) {
    configure(raft, { voters, learners: [...learners, change.server] }, now);
  }
}

/** Called on each reply from a peer. Promotes a learner to voter once it keeps up with the log. */
export function considerPromotion(raft: Raft, peer: Peer, now: Now): void {
  const { voters, learners } = raft.log.configuration;
  if (!learners.includes(peer.id)) return;
  const missing = Math.max(0, peer.goal - peer.match);
  const tookMs = now.monotonicMs - peer.goalSinceMs;
  if (raft.rules.mayPromote(missing, tookMs, raft.options.minElectionTimeoutMs) && mayConfigure(raft)) {
    raft.reached('learner-promoted');
    configure(raft, { voters: [...voters, peer.id], learners: learners.filter((id) => id !== peer.id) }, now);
  } else if (missing === 0) {
    peer.goal = raft.log.lastIndex;
    peer.goalSinceMs = now.monotonicMs;
  }
}

/** A removed leader continues until its removal is committed, without counting itself (dissertation 4.2.2). */
export function isRemovalCommitted(raft: Raft): boolean {
  return !raft.log.configuration.voters.includes(raft.id) && raft.log.configurationIndex <= raft.commitIndex;
}

/**
 * A voter may campaign. So may a server that does not know its removal to be committed, though its own vote does not
 * count: the others may lack the entry that removes it, and could then elect no other leader (dissertation 4.2.2).
 */
export function mayCampaign({ id, log, commitIndex }: Raft): boolean {
  const { configurationIndex } = log;
  if (log.configuration.voters.includes(id)) return true;
  return configurationIndex > commitIndex && log.configurationAt(configurationIndex - 1).voters.includes(id);
}

function refusalOf(raft: Raft, { kind, server }: MemberChange): Refusal | null {
  if (raft.leadership === null) return 'not-leader';
  if (!mayConfigure(raft)) return 'busy';
  const { voters, learners } = raft.log.configuration;
  const votes = voters.includes(server);
  if (kind === 'add') return votes ? 'already-so' : null;
  if (!votes && !learners.includes(server)) return 'already-so';
  return votes && voters.length === 1 ? 'last-voter' : null;
}

function mayConfigure({ rules, log, term, commitIndex, leadership }: Raft): boolean {
  return (
    leadership?.transfer === null &&
    rules.mayConfigureInTerm(log.termAt(commitIndex), term) &&
    rules.isConfigurationSettled(log.configurationIndex, commitIndex)
  );
}

/** The configuration takes effect immediately, committed or not (dissertation 4.1). */
function configure(raft: Raft, config: Configuration, now: Now): void {
  const { id, leadership } = raft;
  const { voters } = raft.log.configuration;
  assert(leadership !== null, () => `${id}: only a leader changes the membership, but this node is ${raft.role}`);
  assert(
    config.voters.length > 0 && Math.abs(config.voters.length - voters.length) <= 1,
    () =>
      `${id}: old and new majorities overlap only if one voter changes at a time (dissertation 4.1), but [${voters}] becomes [${config.voters}]`,
  );
  appendEntry(raft, { kind: 'configuration', index: raft.log.lastIndex + 1, term: raft.term, config });
  followConfiguration(raft, leadership, now);
  for (const peer of leadership.peers.values()) replicateTo(raft, leadership, peer, now);
}
