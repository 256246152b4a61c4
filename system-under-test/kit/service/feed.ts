import { failure } from '../../contract/client-errors.ts';
import { type FeedChange, type Operation, ok, type Response } from './command.ts';
import type { FeedRules } from './feed-rules.ts';

type FeedOperation = Extract<Operation, { op: `feed-${string}` }>;

/** Older revisions are discarded even if no client compacts, which bounds the size of snapshots. */
export const maxRevisions = 1000;

export type FeedUpdate = 'write' | 'compaction' | 'snapshot';

export interface FeedSnapshot {
  readonly keys: readonly string[];
  readonly oldest: number;
  readonly revisions: readonly (readonly FeedChange[])[];
}

/**
 * The replicated part of the change feed: the changes of recent revisions, and which keys exist. Each write gets
 * the next revision, from 1, except a `feed-delete` of a missing key. The keys are separate from those of `write`.
 */
export class Feed {
  readonly #rules: FeedRules;
  readonly #changed: (cause: FeedUpdate) => void;
  #keys = new Set<string>();
  #oldest = 1;
  /** The changes of each revision from `#oldest` on. */
  #revisions: (readonly FeedChange[])[] = [];

  constructor(rules: FeedRules, changed: (cause: FeedUpdate) => void) {
    this.#rules = rules;
    this.#changed = changed;
  }

  /** The oldest revision that can still be watched. */
  get oldest(): number {
    return this.#oldest;
  }

  get latest(): number {
    return this.#oldest + this.#revisions.length - 1;
  }

  /** `revision` must be from `oldest` to `latest`. */
  changesAt(revision: number): readonly FeedChange[] {
    return this.#revisions[revision - this.#oldest]!;
  }

  apply(operation: FeedOperation): Response {
    switch (operation.op) {
      case 'feed-put':
        return this.#write([{ key: operation.key, value: operation.value }]);
      case 'feed-delete':
        return this.#keys.has(operation.key) ? this.#write([{ key: operation.key, value: null }]) : ok(false);
      case 'feed-batch':
        return this.#write(operation.changes);
      case 'feed-compact':
        return this.#compact(operation.position);
    }
  }

  /** Undefined until the first write. */
  snapshot(): FeedSnapshot | undefined {
    if (this.latest === 0) return undefined;
    return { keys: [...this.#keys], oldest: this.#oldest, revisions: this.#revisions.slice() };
  }

  restore({ keys, oldest, revisions }: FeedSnapshot = { keys: [], oldest: 1, revisions: [] }): void {
    this.#keys = new Set(keys);
    this.#oldest = oldest;
    this.#revisions = revisions.slice();
    this.#changed('snapshot');
  }

  /** As in etcd, deleting a missing key produces no event. */
  #write(requested: readonly FeedChange[]): Response {
    const changes = requested.filter(({ key, value }) => value !== null || this.#keys.has(key));
    for (const { key, value } of changes) {
      if (value === null) this.#keys.delete(key);
      else this.#keys.add(key);
    }
    this.#revisions.push(changes);
    this.#discardBefore(this.latest - maxRevisions + 1);
    this.#changed('write');
    return ok(this.latest);
  }

  #compact(position: number): Response {
    if (position > this.latest)
      return failure('out-of-range', `expected a revision of at most ${this.latest}, got ${position}`);
    if (position > this.#oldest) {
      this.#discardBefore(position);
      this.#revisions[0] = this.#rules.keptAtCompaction(this.changesAt(position));
      this.#changed('compaction');
    }
    return ok(true);
  }

  #discardBefore(revision: number): void {
    if (revision <= this.#oldest) return;
    this.#revisions.splice(0, revision - this.#oldest);
    this.#oldest = revision;
  }
}
