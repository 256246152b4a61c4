import { Digest } from './digest.ts';

/** How far a machine has applied the log, as stored in its snapshots. */
export interface LogState {
  readonly applied: number;
  readonly digest: string;
}

/** Base class of replicated state machines, which tracks the applied index and the digest. */
export abstract class LoggedMachine {
  #applied = 0;
  #digest = new Digest();

  get applied(): number {
    return this.#applied;
  }

  get digest(): string {
    return this.#digest.toString();
  }

  beginTerm(index: number): void {
    this.skip(index);
  }

  skip(index: number): void {
    this.advance(index);
    this.note('-');
  }

  protected advance(index: number): void {
    if (index !== this.#applied + 1) throw new Error(`entry ${index} applied after ${this.#applied}: one was skipped`);
    this.#applied = index;
  }

  /** Adds the entry and its result to the digest. They must be equal on all nodes. */
  protected note(entry: unknown, result?: unknown): void {
    this.#digest.note(this.#applied);
    this.#digest.note(entry);
    this.#digest.note(result);
  }

  protected resume({ applied, digest }: LogState): void {
    this.#applied = applied;
    this.#digest = Digest.parse(digest);
  }
}
