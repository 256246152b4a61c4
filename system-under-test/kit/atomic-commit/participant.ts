import { defined } from '../../contract/defined.ts';
import type { Json } from '../../contract/json.ts';
import type { Clock, Disk, NodeId } from '../../contract/world.ts';
import { SyncedLog } from '../node/synced-log.ts';
import type { MicroOperation, Response } from '../service/command.ts';
import { Keys } from '../service/keys.ts';
import { rules as serviceRules } from '../service/rules.ts';
import { Locks } from './locks.ts';
import { type Decision, isReadOnly, partsOf, type Transaction } from './transaction.ts';

/**
 * The state of a participant's branch of a transaction.
 *
 * Until it is `prepared`, the participant may vote no. From then on it must be able to commit or abort, and must not
 * decide unilaterally. `precommitted` and `preaborted` belong to three-phase commit. A read-only branch ends in `read`
 * and takes no further part.
 */
export type State = 'working' | 'prepared' | 'precommitted' | 'preaborted' | Decision | 'read';

export interface Work {
  readonly transaction: Transaction;
  readonly ops: readonly MicroOperation[];
  readonly state: State;
  /** Once prepared: all participants that have writes, which can query each other for the decision. */
  readonly writers: readonly NodeId[];
  /** When the branch entered this state, on the monotonic clock. */
  readonly sinceMs: number;
  /** Restored from the log after a crash, so the node may have missed messages. */
  readonly isRestored: boolean;
}

/** The results of a branch's operations, or the reason they failed. */
export type WorkResult = Response;
export type Vote = 'yes' | 'no' | 'read-only';

/** The participant rules on which atomicity and isolation depend. */
export interface ParticipantRules {
  /** Strict two-phase locking: a transaction holds its read and write locks until it ends. */
  readonly keepsLocks: (state: State) => boolean;
  /** The disk for the participant's log. Prepared state must survive a crash. */
  readonly participantDisk: (disk: Disk, clock: Clock) => Disk;
  /** A decision may arrive several times, and takes effect once. */
  readonly mayApply: (state: State) => boolean;
}

export const participantRules: ParticipantRules = {
  keepsLocks: (state) => !isFinal(state),
  participantDisk: (disk) => disk,
  mayApply: (state) => !isFinal(state),
};

export interface ParticipantParts {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly rules: ParticipantRules;
  /** Set if participants query each other for decisions, in which case none may be forgotten. */
  readonly remembersDecisions: boolean;
  /** Called when the state of the disk is unknown. The node must not send anything more. */
  readonly failed: (error: Error) => void;
}

interface LogRecord {
  readonly transaction: Transaction;
  readonly state: Exclude<State, 'working' | 'read'>;
  /**
   * In a transaction's first record: the operations to apply on commit, which also determine the locks held until then.
   */
  readonly work?: Pick<Work, 'ops' | 'writers'>;
}

type Entry = { -readonly [Field in keyof Work]: Work[Field] } & { worked: Promise<WorkResult> };

export const logName = 'participant';

/**
 * One node's keys and its branches of transactions: locks, uncommitted work and the prepare log. Independent of the
 * commit protocol.
 */
export class Participant {
  readonly #parts: ParticipantParts;
  readonly #log: SyncedLog<LogRecord>;
  readonly #keys = new Keys(serviceRules);
  readonly #locks = new Locks();
  readonly #entries = new Map<Transaction, Entry>();
  /** Each client's latest finished transaction, used to detect delayed duplicate requests. */
  readonly #latest = new Map<string, Transaction>();
  /** Filled if `remembersDecisions` is set, and by `refuse`. */
  readonly #decisions = new Map<Transaction, Decision>();
  /** Resolves when all records logged so far are durable. */
  #durable: Promise<void> = Promise.resolve();

  private constructor(parts: ParticipantParts) {
    this.#parts = parts;
    this.#log = new SyncedLog(parts.rules.participantDisk(parts.disk, parts.clock), logName, parts.failed);
  }

  /** Rejects if the data on disk is corrupt. */
  static async start(parts: ParticipantParts): Promise<Participant> {
    const participant = new Participant(parts);
    for (const record of await participant.#log.read()) participant.#replay(record);
    for (const entry of participant.open()) participant.#locks.acquire(entry.transaction, entry.ops, () => undefined);
    return participant;
  }

  /** The transactions that have not ended here, oldest first. */
  *open(): Iterable<Work> {
    for (const entry of this.#entries.values()) if (!isFinal(entry.state)) yield entry;
  }

  /** Undefined if the transaction is unknown or has been forgotten. */
  stateOf(transaction: Transaction): State | undefined {
    return this.#decisions.get(transaction) ?? this.#entries.get(transaction)?.state;
  }

  /** Resolves when all records logged so far are durable. */
  get durable(): Promise<void> {
    return this.#durable;
  }

  /** Ensures that this participant never votes yes, if it has not already. Resolves once that is durable. */
  async refuse(transaction: Transaction): Promise<void> {
    const entry = this.#entries.get(transaction);
    if (entry !== undefined) this.#finish(entry, 'aborted');
    this.#decisions.set(transaction, 'aborted');
    await this.#append({ transaction, state: 'aborted' });
  }

  /** Locks the keys and runs the operations on a copy. Resolves when done, which may be never. */
  work(transaction: Transaction, ops: readonly MicroOperation[]): Promise<WorkResult> {
    const known = this.#entries.get(transaction);
    if (known !== undefined) return known.worked;
    if (this.#isLate(transaction)) return new Promise(() => undefined);
    const worked = new Promise<WorkResult>((resolve) => {
      this.#locks.acquire(transaction, ops, () => resolve(this.#dryRun(ops)));
    });
    const sinceMs = this.#parts.clock.monotonicMs();
    this.#entries.set(transaction, {
      transaction,
      ops,
      writers: [],
      state: 'working',
      sinceMs,
      isRestored: false,
      worked,
    });
    return worked;
  }

  /** Promises that the transaction can commit here at any time. The vote must not be sent before this resolves. */
  async prepare(transaction: Transaction, writers: readonly NodeId[]): Promise<Vote> {
    const entry = this.#entries.get(transaction);
    if (entry === undefined || isFinal(entry.state)) return 'no';
    if (entry.state === 'working') {
      if (isReadOnly(entry.ops)) {
        // All participants have done their work, so no lock is acquired after this release (two-phase locking).
        this.#finish(entry, 'read');
        return 'read-only';
      }
      entry.writers = writers;
      await this.enter(transaction, 'prepared');
    } else await this.#durable;
    return 'yes';
  }

  /** Moves to a protocol state. Resolves when the state is durable, or immediately if `isLogged` is false. */
  enter(
    transaction: Transaction,
    state: 'prepared' | 'precommitted' | 'preaborted',
    { isNoted: isLogged = true } = {},
  ): Promise<void> {
    const entry = defined(this.#entries.get(transaction), 'only a known transaction changes its state');
    const isFirst = entry.state === 'working';
    entry.state = state;
    entry.sinceMs = this.#parts.clock.monotonicMs();
    if (!this.#parts.rules.keepsLocks(state)) this.#locks.release(transaction);
    const { ops, writers } = entry;
    if (!isLogged) return Promise.resolve();
    return this.#append({ transaction, state, ...(isFirst && { work: { ops, writers } }) });
  }

  /** Applies the decision. Resolves when it is durable; only then may the other nodes forget the transaction. */
  async end(transaction: Transaction, decision: Decision): Promise<void> {
    const entry = this.#entries.get(transaction);
    if (entry !== undefined && this.#parts.rules.mayApply(entry.state)) {
      if (entry.state !== 'working') void this.#append({ transaction, state: decision });
      if (decision === 'committed') this.#keys.apply({ op: 'txn', ops: entry.ops });
      this.#finish(entry, decision);
    }
    await this.#durable;
  }

  #append(record: LogRecord): Promise<void> {
    this.#durable = this.#log.append(record);
    return this.#durable;
  }

  #replay({ transaction, state, work }: LogRecord): void {
    const known = this.#entries.get(transaction);
    if (known === undefined) {
      if (work === undefined) this.#decisions.set(transaction, 'aborted');
      else {
        const sinceMs = this.#parts.clock.monotonicMs();
        const worked = new Promise<WorkResult>(() => undefined);
        this.#entries.set(transaction, { transaction, ...work, state, sinceMs, isRestored: true, worked });
      }
      return;
    }
    if (state === 'committed') this.#keys.apply({ op: 'txn', ops: known.ops });
    if (isFinal(state)) this.#finish(known, state);
    else known.state = state;
  }

  #finish(entry: Entry, state: Decision | 'read'): void {
    const { transaction } = entry;
    entry.state = state;
    this.#locks.release(transaction);
    if (state !== 'read' && this.#parts.remembersDecisions) this.#decisions.set(transaction, state);
    const { client } = partsOf(transaction);
    const before = this.#latest.get(client);
    if (before !== undefined && isLaterThan(before, transaction)) {
      this.#entries.delete(transaction);
      return;
    }
    if (before !== undefined && before !== transaction) this.#entries.delete(before);
    this.#latest.set(client, transaction);
  }

  /** A client has one transaction at a time, so a request for an earlier one is a delayed duplicate. */
  #isLate(transaction: Transaction): boolean {
    if (this.#decisions.has(transaction)) return true;
    const latest = this.#latest.get(partsOf(transaction).client);
    return latest !== undefined && !isLaterThan(transaction, latest);
  }

  /** Runs the operations on a copy of their keys. */
  #dryRun(ops: readonly MicroOperation[]): WorkResult {
    const copy = new Keys(serviceRules);
    copy.restore([...new Set(ops.map(([, key]) => key))].map((key): [string, Json] => [key, this.#keys.read(key)]));
    return copy.apply({ op: 'txn', ops });
  }
}

function isFinal(state: State): state is Decision | 'read' {
  return state === 'committed' || state === 'aborted' || state === 'read';
}

function isLaterThan(one: Transaction, other: Transaction): boolean {
  const { call, attempt } = partsOf(one);
  const before = partsOf(other);
  return call > before.call || (call === before.call && attempt > before.attempt);
}
