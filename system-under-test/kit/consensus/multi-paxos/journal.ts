import { defined } from '../../../contract/defined.ts';
import type { Journal, Snapshot } from '../consensus.ts';
import type { Accepted } from './protocol.ts';
import { Slots } from './slots.ts';

/** An acceptor's durable state, as one record or as the merge of many. */
export interface AcceptorRecord {
  /** The promised ballot. All earlier ones are rejected. */
  readonly promised: number;
  /** The latest ballot that this node started as a proposer. It must never be reused. */
  readonly begun: number;
  /** In ascending slot order. They replace the previous contents of their slots. */
  readonly accepted: readonly Accepted[];
  /** All slots up to here were known to be decided, so a restarted node need not learn them again. */
  readonly chosen: number;
  /** Only in a merged record: a snapshot covers the slots up to here. */
  readonly base?: number;
}

export const emptyAcceptorRecord: AcceptorRecord = { promised: 0, begun: 0, accepted: [], chosen: 0, base: 0 };

export class AcceptorJournal implements Journal<AcceptorRecord> {
  #promised = 0;
  #begun = 0;
  #chosen = 0;
  #slots = new Slots(0);

  add({ promised, begun, accepted, chosen, base }: AcceptorRecord): void {
    if (base !== undefined) this.#slots = new Slots(base);
    this.#promised = promised;
    this.#begun = begun;
    this.#chosen = chosen;
    for (const one of accepted) this.#slots.put(one);
  }

  cover({ lastIndex }: Snapshot, keepsLog: boolean): void {
    if (keepsLog) this.#slots.startAfter(lastIndex);
    else this.#slots = new Slots(lastIndex);
    this.#chosen = Math.max(this.#chosen, lastIndex);
  }

  alignWith(snapshot: Snapshot | null): boolean {
    const covered = snapshot?.lastIndex ?? 0;
    const { base } = this.#slots;
    if (base > covered) throw new Error(`the log begins after slot ${base}, which no snapshot covers`);
    if (base === covered) return false;
    this.cover(defined(snapshot, 'slots above 0 are covered only by a snapshot'), true);
    return true;
  }

  whole(): AcceptorRecord {
    const { base, last } = this.#slots;
    const accepted = this.#slots.between(base + 1, last);
    return { promised: this.#promised, begun: this.#begun, accepted, chosen: this.#chosen, base };
  }
}
