import { assert } from '../assert.ts';
import type { Effect, Entry, Snapshot } from '../consensus.ts';
import type { AcceptorRecord } from './journal.ts';
import type { Accepted } from './protocol.ts';
import type { MultiPaxosRules } from './rules.ts';
import { Slots } from './slots.ts';

/**
 * A node's promises, accepted entries and chosen prefix. All of it is persisted: a promise or an acceptance must be
 * durable before any message reveals it (Paxos Made Simple, 2.5).
 */
export class Acceptor {
  readonly #rules: MultiPaxosRules;
  readonly #slots: Slots;
  #promised: number;
  #begun: number;
  #chosen: number;
  #snapshot: Snapshot | null;

  /** Changes that this step must persist. */
  #unwritten: { promise: boolean; accepted: Accepted[]; snapshot: Snapshot | null; keepsLog: boolean } = noChanges();
  /** Persist sequence numbers: the last one issued, the last durable one, and the one that carried the promise. */
  #issued = 0;
  #durable = 0;
  #promiseSequence = 0;

  constructor(rules: MultiPaxosRules, restored: AcceptorRecord, snapshot: Snapshot | null) {
    const { promised, begun, accepted, chosen } = rules.restored(restored);
    this.#rules = rules;
    this.#snapshot = snapshot;
    this.#promised = promised;
    this.#begun = begun;
    this.#slots = new Slots(snapshot?.lastIndex ?? 0);
    for (const one of accepted) this.#slots.put(one);
    this.#chosen = Math.max(this.#slots.base, chosen);
    const { base } = this.#slots;
    assert(
      this.#slots.between(base + 1, this.#chosen).length >= this.#chosen - base,
      () =>
        `an entry is durable before its slot is recorded as decided, but some slots from ${base + 1} to ${this.#chosen} are empty`,
    );
  }

  /** The promised ballot. All earlier ones are rejected. */
  get promised(): number {
    return this.#promised;
  }

  /** The latest ballot that this node has started as a proposer. */
  get begun(): number {
    return this.#begun;
  }

  /** All slots up to here are decided, and their entries known here. */
  get chosen(): number {
    return this.#chosen;
  }

  get snapshot(): Snapshot | null {
    return this.#snapshot;
  }

  get slots(): Pick<Slots, 'at' | 'base' | 'between' | 'last'> {
    return this.#slots;
  }

  /**
   * The persist sequence that must be durable before sending a message that reveals a promise or a started ballot; 0 if
   * none.
   */
  get promiseSequence(): number {
    if (this.#unwritten.promise) return this.#issued + 1;
    return this.#promiseSequence > this.#durable ? this.#promiseSequence : 0;
  }

  /** Like `promiseSequence`, for a message that reveals accepted entries. */
  get acceptSequence(): number {
    const { promise, accepted, snapshot } = this.#unwritten;
    if (promise || accepted.length > 0 || snapshot !== null) return this.#issued + 1;
    return this.#issued > this.#durable ? this.#issued : 0;
  }

  /** Promises this ballot, which rules out all earlier ones. */
  promise(ballot: number): void {
    if (ballot === this.#promised) return;
    this.#promised = ballot;
    this.#unwritten.promise = true;
  }

  /** Records that this node started the ballot as a proposer, so that it is never reused. */
  begin(ballot: number): void {
    assert(
      ballot > this.#begun,
      () => `a proposer never reuses a ballot (Paxos Made Simple, 2.5), but starts ${ballot} after ${this.#begun}`,
    );
    this.#begun = ballot;
    this.#unwritten.promise = true;
  }

  /** A proposal for a decided slot need not be persisted, since it is the same entry. */
  accept(ballot: number, entries: readonly Entry[]): void {
    assert(
      ballot <= this.#promised && this.#rules.mayAccept(ballot, this.#promised),
      () =>
        `an acceptor accepts only under the ballot that it has promised (Paxos Made Simple, 2.2), but accepts under ${ballot} and promised ${this.#promised}`,
    );
    for (const entry of entries) {
      const existing = this.#slots.at(entry.index);
      if (entry.index <= this.#chosen) this.#checkChosen(entry, existing);
      else if (existing?.ballot !== ballot) this.#put({ ballot, entry });
    }
  }

  /** The leader of this ballot reports that all slots up to `last` are decided. */
  learn(last: number, ballot: number): void {
    let next = this.#slots.at(this.#chosen + 1);
    while (this.#chosen < last && next !== undefined && this.#rules.mayLearn(next, ballot)) {
      this.#chosen += 1;
      next = this.#slots.at(this.#chosen + 1);
    }
  }

  /** For the leader of the promised ballot: a majority has accepted its proposals up to `last`. */
  decide(last: number): void {
    this.#chosen = last;
  }

  /** Replaces a log prefix by a snapshot of the local state. */
  compact(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    this.#slots.startAfter(snapshot.lastIndex);
    Object.assign(this.#unwritten, { snapshot, keepsLog: true });
  }

  /**
   * A leader's snapshot contains entries that the local log lacks, so it must be durable before anything that follows
   * it.
   */
  install(snapshot: Snapshot): void {
    const { lastIndex } = snapshot;
    assert(
      lastIndex > this.#chosen,
      () => `an installed snapshot extends the decided prefix, but ends at ${lastIndex}, with ${this.#chosen} decided`,
    );
    this.#snapshot = snapshot;
    this.#slots.startAfter(lastIndex);
    this.#chosen = lastIndex;
    const accepted = [...this.#slots.between(lastIndex + 1, this.#slots.last)];
    Object.assign(this.#unwritten, { snapshot, keepsLog: false, accepted, promise: true });
  }

  persisted(sequence: number): void {
    assert(
      sequence <= this.#issued,
      () => `only an issued write becomes durable, but write ${sequence} of ${this.#issued} did`,
    );
    this.#durable = Math.max(this.#durable, sequence);
  }

  /** Turns what the step has changed into its one persist effect. */
  flush(): Extract<Effect<never, AcceptorRecord>, { kind: 'persist' }> | undefined {
    const { promise, accepted, snapshot, keepsLog } = this.#unwritten;
    if (!promise && accepted.length === 0 && snapshot === null) return undefined;
    this.#unwritten = noChanges();
    this.#issued += 1;
    if (promise) this.#promiseSequence = this.#issued;
    const record = { promised: this.#promised, begun: this.#begun, accepted, chosen: this.#chosen };
    return { kind: 'persist', sequence: this.#issued, record, ...(snapshot && { snapshot, keepsLog }) };
  }

  #put(accepted: Accepted): void {
    this.#slots.put(accepted);
    this.#unwritten.accepted.push(accepted);
  }

  /** A leader proposes only one entry per slot, so the term identifies the entry. */
  #checkChosen({ index, term }: Entry, existing: Accepted | undefined): void {
    if (existing === undefined) return;
    assert(
      existing.entry.term === term || this.#rules.mayProposeOther(),
      () =>
        `every proposal for a decided slot is the chosen entry (Paxos Made Simple, P2b), but slot ${index} was decided for an entry of term ${existing.entry.term}, not ${term}`,
    );
  }
}

const noChanges = () => ({ promise: false, accepted: [] as Accepted[], snapshot: null, keepsLog: true });
