import type { Json } from '../../contract/json.ts';
import type { Effect } from '../consensus/consensus.ts';
import type { Respond } from '../node/program.ts';
import type { StateMachine } from './application.ts';
import type { CoreDriver } from './core-driver.ts';
import { notLeader, readTimedOut } from './requests.ts';

interface PendingRead {
  /** Reads the value from the state machine. */
  readonly value: () => Json;
  readonly respond: Respond;
  readonly dueMs: number;
}

type ReadReady = Extract<Effect, { kind: 'read-ready' }>;

interface ReadsParts {
  readonly driver: CoreDriver;
  readonly machine: Pick<StateMachine, 'applied'>;
  readonly reached: (milestone: string) => void;
}

/** Pending linearizable reads: waiting for confirmation by the core, or for the state machine to catch up. */
export class Reads {
  readonly #parts: ReadsParts;
  readonly #pending = new Map<number, PendingRead>();
  /** Confirmed reads whose index is not applied yet. */
  #parked: ReadReady[] = [];
  /** Reads whose lease expired in the meantime, so they must be confirmed again. */
  readonly #retries: number[] = [];
  #nextId = 1;

  constructor(parts: ReadsParts) {
    this.#parts = parts;
  }

  /** Responds with the read's value once a majority has confirmed that the local state is not stale. */
  confirm(read: PendingRead): void {
    const id = this.#nextId++;
    this.#pending.set(id, read);
    this.#parts.driver.handle({ kind: 'read', id });
  }

  confirmed(ready: ReadReady): void {
    const read = this.#pending.get(ready.id);
    if (read === undefined) return;
    if (this.#parts.machine.applied < ready.index) {
      this.#parts.reached('read-waited-for-apply');
      this.#parked.push(ready);
    } else {
      this.#serve(ready, read);
    }
  }

  refused(id: number, leader: string | null): void {
    const read = this.#pending.get(id);
    this.#pending.delete(id);
    read?.respond(notLeader(leader));
  }

  /** Serves the parked reads that the state machine has caught up with. */
  serveApplied(): void {
    if (this.#parked.length === 0) return;
    const { applied } = this.#parts.machine;
    const due = this.#parked.filter(({ index }) => index <= applied);
    this.#parked = this.#parked.filter(({ index }) => index > applied);
    for (const ready of due) {
      const read = this.#pending.get(ready.id);
      if (read !== undefined) this.#serve(ready, read);
    }
  }

  tick(nowMs: number): void {
    for (const [id, read] of this.#pending) {
      if (read.dueMs > nowMs) break; // all reads wait equally long, so the oldest come first
      this.#pending.delete(id);
      read.respond(readTimedOut());
    }
    const retries = this.#retries.splice(0).filter((id) => this.#pending.has(id));
    for (const id of retries) this.#parts.driver.handle({ kind: 'read', id });
  }

  /** Reads first and checks the lease afterwards, so that a pause in between cannot return a stale value. */
  #serve({ id, lease }: ReadReady, read: PendingRead): void {
    const { driver, machine } = this.#parts;
    const value = read.value();
    if (lease && !driver.leaseHolds()) {
      this.#retries.push(id);
      return;
    }
    this.#pending.delete(id);
    read.respond({ ok: true, value, index: machine.applied });
  }
}
