import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { Consensus, CoreEvent, CoreOptions, CoreStatus, Effect, Now, Protocol } from '../consensus.ts';
import { notLeading } from '../read-index.ts';
import { countOwnPromise, onCanvass, onPrepare, onPromise, onSupport, tickElection } from './election.ts';
import { onAccept, onSnapshot } from './following.ts';
import { checkInvariants, rememberStep } from './invariants.ts';
import { AcceptorJournal, type AcceptorRecord } from './journal.ts';
import {
  countOwnAcceptances,
  onAccepted,
  onFetch,
  onPropose,
  onRefused,
  settleReads,
  tickLeadership,
} from './leading.ts';
import { createNode, type PaxosNode } from './node.ts';
import type { Message } from './protocol.ts';
import type { MultiPaxosRules } from './rules.ts';

type RoleState = Pick<CoreStatus, 'role' | 'term' | 'leader'>;

/** Multi-Paxos with a distinguished proposer, the leader (Paxos Made Simple, 3). */
export const multiPaxos = (rules: MultiPaxosRules, options: CoreOptions): Protocol<Message, AcceptorRecord> => ({
  membersChange: false,
  recoversLostData: false,
  journal: () => new AcceptorJournal(),
  start: (start) => new MultiPaxos(createNode(start, options, rules)),
});

class MultiPaxos implements Consensus<Message, AcceptorRecord> {
  readonly #node: PaxosNode;
  #reported: RoleState;

  constructor(node: PaxosNode) {
    this.#node = node;
    this.#reported = roleStateOf(node);
  }

  step(event: CoreEvent<Message>, now: Now): readonly Effect<Message, AcceptorRecord>[] {
    const node = this.#node;
    node.out = [];
    dispatch(node, event, now);
    applyChosen(node);
    if (node.leadership !== null) settleReads(node, node.leadership, now);
    this.#reportRole();
    const persist = node.acceptor.flush();
    checkInvariants(node, persist !== undefined);
    rememberStep(node.checked, node.acceptor);
    return persist === undefined ? node.out : [persist, ...node.out];
  }

  /** Reads always use a confirmation round, never a lease. */
  leaseHolds(): boolean {
    return false;
  }

  status(): CoreStatus {
    const { acceptor, applied, members } = this.#node;
    const configuration = { voters: members, learners: [] };
    return { ...roleStateOf(this.#node), commitIndex: acceptor.chosen, appliedIndex: applied, configuration };
  }

  #reportRole(): void {
    const { out, followerReads } = this.#node;
    const roleState = roleStateOf(this.#node);
    const { role, term, leader } = this.#reported;
    if (role === roleState.role && term === roleState.term && leader === roleState.leader) return;
    this.#reported = roleState;
    out.push(...followerReads.follow(roleState.leader), { kind: 'role', ...roleState });
  }
}

function roleStateOf({ campaign, leadership, acceptor, leader }: PaxosNode): RoleState {
  const role = leadership !== null ? 'leader' : campaign !== null ? 'candidate' : 'follower';
  return { role, term: acceptor.promised, leader };
}

function dispatch(node: PaxosNode, event: CoreEvent<Message>, now: Now): void {
  const { leadership, followerReads, out } = node;
  switch (event.kind) {
    case 'tick':
      if (leadership !== null) {
        tickLeadership(node, leadership, now);
      } else {
        out.push(...followerReads.tick(now));
        tickElection(node, now);
      }
      break;
    case 'receive':
      if (node.others.includes(event.from)) receive(node, event.from, event.message, now);
      break;
    case 'propose':
      onPropose(node, event.commands, now);
      break;
    case 'read':
      if (leadership !== null) leadership.reads.read(event.id);
      else out.push(...followerReads.read(event.id, now));
      break;
    case 'persisted':
      node.acceptor.persisted(event.sequence);
      if (leadership !== null) countOwnAcceptances(node, leadership, event.sequence);
      else if (node.campaign !== null) countOwnPromise(node, node.campaign, now);
      break;
    case 'compact':
      if (event.index > node.acceptor.slots.base) node.acceptor.compact({ lastIndex: event.index, data: event.data });
      break;
    case 'transfer':
    case 'change-member':
      throw new TypeError(`${event.kind}: this protocol does not support membership changes`);
    default:
      unreachable(event);
  }
}

function receive(node: PaxosNode, from: NodeId, message: Message, now: Now): void {
  switch (message.kind) {
    case 'canvass':
      onCanvass(node, from, message, now);
      break;
    case 'support':
      onSupport(node, from, message, now);
      break;
    case 'prepare':
      onPrepare(node, from, message, now);
      break;
    case 'promise':
      onPromise(node, from, message, now);
      break;
    case 'accept':
      onAccept(node, from, message, now);
      break;
    case 'accepted':
      onAccepted(node, from, message, now);
      break;
    case 'refused':
      onRefused(node, message, now);
      break;
    case 'fetch':
      onFetch(node, from, message);
      break;
    case 'snapshot':
      onSnapshot(node, from, message, now);
      break;
    case 'read-index':
      if (node.leadership !== null) node.leadership.reads.onRequest(from, message);
      else node.out.push(notLeading(from, message));
      break;
    case 'read-index-reply':
      node.out.push(...node.followerReads.onReply(message, now));
      break;
    default:
      unreachable(message);
  }
}

/** Passes newly decided entries to the state machine, in slot order. */
function applyChosen(node: PaxosNode): void {
  const { slots, chosen } = node.acceptor;
  if (node.applied >= chosen) return;
  const entries = slots.between(node.applied + 1, chosen).map(({ entry }) => entry);
  assert(
    entries.length === chosen - node.applied,
    () =>
      `${node.id}: slots are applied without gaps (Paxos Made Simple, 3), but slots ${node.applied + 1} to ${chosen} hold ${entries.length} entries`,
  );
  node.out.push({ kind: 'apply', entries });
  node.applied = chosen;
}

function unreachable(value: never): never {
  throw new TypeError(`unknown kind: ${JSON.stringify(value)}`);
}
