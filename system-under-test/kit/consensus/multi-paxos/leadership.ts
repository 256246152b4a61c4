import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { Entry, Now } from '../consensus.ts';
import { LeaderReads } from '../read-index.ts';
import { Rounds } from '../rounds.ts';
import type { Accepted } from './protocol.ts';
import type { MultiPaxosRules } from './rules.ts';

/** A slot that this leader has proposed an entry for, and that is not applied yet. */
interface Proposal {
  readonly proposed: Accepted;
  readonly proposedAtMs: number;
  /** The nodes that accepted it under this ballot. */
  readonly acceptedBy: Set<NodeId>;
  chosen: boolean;
}

export interface LeadershipStart {
  readonly ballot: number;
  readonly members: number;
  /** Number of acceptances needed to choose an entry. */
  readonly quorum: number;
  readonly rules: MultiPaxosRules;
  /** All slots up to here are decided. */
  readonly chosen: number;
  readonly now: Now;
}

/** Leader-only state for one ballot: the proposals and their acceptances. */
export class Leadership {
  readonly ballot: number;
  readonly rounds: Rounds;
  readonly reads: LeaderReads;
  /**
   * Slot of the leader's own first entry. Once it is chosen, so is everything that may have been chosen under earlier
   * leaders.
   */
  ownFrom = Number.POSITIVE_INFINITY;
  heartbeatDueMs: number;
  /** When each member last replied. */
  readonly #lastReplyMs = new Map<NodeId, number>();
  /** The leader's own acceptances that are not durable yet. */
  readonly #unsynced: { readonly sequence: number; readonly first: number; readonly last: number }[] = [];
  readonly #startedMs: number;
  readonly #rules: MultiPaxosRules;
  readonly #quorum: number;
  /** By slot, without a gap from the first one that is not decided. */
  readonly #proposals = new Map<number, Proposal>();
  #chosen: number;
  #lastChosen: number;
  #last: number;

  constructor({ ballot, members, quorum, rules, chosen, now }: LeadershipStart) {
    this.ballot = ballot;
    this.rounds = new Rounds(members, now);
    this.reads = new LeaderReads(this.rounds);
    this.#rules = rules;
    this.#quorum = quorum;
    this.#chosen = chosen;
    this.#lastChosen = chosen;
    this.#last = chosen;
    this.#startedMs = now.monotonicMs;
    this.heartbeatDueMs = now.monotonicMs;
  }

  /** The last slot with a proposal. */
  get last(): number {
    return this.#last;
  }

  /** All slots up to here are decided. */
  get chosen(): number {
    return this.#chosen;
  }

  /** Whether the leader knows every entry that may have been chosen under earlier leaders. */
  get knowsChosen(): boolean {
    return this.#chosen >= this.ownFrom;
  }

  recordReply(node: NodeId, now: Now): void {
    this.#lastReplyMs.set(node, now.monotonicMs);
  }

  silenceMs(node: NodeId, now: Now): number {
    return now.monotonicMs - (this.#lastReplyMs.get(node) ?? this.#startedMs);
  }

  /** `acceptedBy`: the nodes whose acceptance already counts. */
  propose(entry: Entry, acceptedBy: readonly NodeId[], chosen: boolean, now: Now): void {
    assert(
      entry.index === this.#last + 1,
      () =>
        `a leader proposes once for each slot, in order (Paxos Made Simple, 3), but slot ${entry.index} follows ${this.#last}`,
    );
    const proposed = { ballot: this.ballot, entry };
    const proposal = { proposed, proposedAtMs: now.monotonicMs, acceptedBy: new Set(acceptedBy), chosen };
    this.#proposals.set(entry.index, proposal);
    this.#last = entry.index;
    if (chosen) this.#lastChosen = entry.index;
  }

  /** `node` has durably accepted the proposals for these slots. Replies may be delayed, duplicated and reordered. */
  accepted(node: NodeId, first: number, last: number): void {
    for (let index = first; index <= last; index += 1) {
      const proposal = this.#proposals.get(index);
      if (proposal === undefined || proposal.chosen) continue;
      proposal.acceptedBy.add(node);
      if (proposal.acceptedBy.size < this.#quorum) continue;
      proposal.chosen = true;
      this.#lastChosen = Math.max(this.#lastChosen, index);
    }
  }

  /** Records the leader's own acceptance of these slots, which becomes durable with persist effect `sequence`. */
  acceptLocally(sequence: number, first: number, last: number): void {
    this.#unsynced.push({ sequence, first, last });
  }

  persisted(itself: NodeId, sequence: number): void {
    while (this.#unsynced.length > 0 && this.#unsynced[0]!.sequence <= sequence) {
      const { first, last } = this.#unsynced.shift()!;
      this.accepted(itself, first, last);
    }
  }

  /** Some slot is chosen while one before it is not. */
  get hasGap(): boolean {
    return this.#lastChosen > this.#chosen;
  }

  /**
   * Up to `max` of the oldest proposals that `node` has left unaccepted for so long that they were presumably lost.
   * Starts at one that is not chosen yet, since the node fetches chosen entries itself.
   */
  overdueAt(node: NodeId, proposedBeforeMs: number, max: number): readonly Entry[] {
    const entries: Entry[] = [];
    for (const { proposed, proposedAtMs, acceptedBy, chosen } of this.#proposals.values()) {
      if (proposedAtMs > proposedBeforeMs || entries.length === max) break;
      if (entries.length > 0 || !(chosen || acceptedBy.has(node))) entries.push(proposed.entry);
    }
    return entries;
  }

  /** Advances the decided prefix. */
  settle(): void {
    const isChosen = (index: number) => this.#proposals.get(index)?.chosen === true;
    const upTo = this.#rules.chosenUpTo({ chosen: this.#chosen, lastChosen: this.#lastChosen, isChosen });
    for (let index = this.#chosen + 1; index <= upTo; index += 1) this.#proposals.delete(index);
    this.#chosen = upTo;
  }
}
