import { assert } from '../assert.ts';
import type { Entry } from '../consensus.ts';
import { nextMembers } from './epochs.ts';

/** The last entry before a log begins; 0 and 0 for one that begins with its first entry. */
export interface Base {
  readonly index: number;
  readonly view: number;
}

export const origin: Base = { index: 0, view: 0 };

/** The entries after a base, durable or not, without a gap. */
export class Log {
  #base: Base;
  #entries: Entry[] = [];
  /** The entries that end an epoch. */
  #endings: Entry[] = [];

  constructor(base: Base, entries: readonly Entry[]) {
    this.#base = base;
    this.append(entries);
  }

  get base(): Base {
    return this.#base;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  /** The view in which the last entry was proposed. */
  get lastView(): number {
    return this.#entries.at(-1)?.term ?? this.#base.view;
  }

  /** The last entry here that ends an epoch. */
  get ending(): Entry | undefined {
    return this.#endings.at(-1);
  }

  /** The view in which the entry was proposed; undefined before the base and after the end. */
  viewAt(index: number): number | undefined {
    return index === this.#base.index ? this.#base.view : this.#entries[index - this.#base.index - 1]?.term;
  }

  /** The entries after `index`, up to `last`. */
  after(index: number, last = this.lastIndex): readonly Entry[] {
    assert(
      index >= this.#base.index,
      () => `compacted entries cannot be read, but those after ${index} were requested from ${this.describe()}`,
    );
    return this.#entries.slice(index - this.#base.index, last - this.#base.index);
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      assert(
        entry.index === this.lastIndex + 1,
        () => `a log has no gaps (4.1), but entry ${entry.index} follows ${this.describe()}`,
      );
      this.#entries.push(entry);
      if (nextMembers(entry) !== undefined) this.#endings.push(entry);
    }
  }

  cutAfter(index: number): void {
    assert(
      index >= this.#base.index,
      () => `compacted entries are committed and never removed, but ${this.describe()} is cut after ${index}`,
    );
    this.#entries.length = Math.min(this.#entries.length, index - this.#base.index);
    this.#endings = this.#endings.filter((ending) => ending.index <= index);
  }

  /** Keeps the entries after the new base. */
  startAfter(base: Base): void {
    this.#entries = this.#entries.slice(base.index - this.#base.index);
    this.#endings = this.#endings.filter((ending) => ending.index > base.index);
    this.#base = base;
  }

  replaceBy(base: Base): void {
    this.#entries = [];
    this.#endings = [];
    this.#base = base;
  }

  describe(): string {
    return `a log from ${this.#base.index}/${this.#base.view} to ${this.lastIndex}/${this.lastView}`;
  }
}
