import type { WatchEvent } from '../../contract/watch.ts';
import type { FeedChange } from './command.ts';

/** A watcher's place in the feed. */
export interface Cursor {
  /** The first revision that it requested. */
  readonly start: number;
  /** The first revision that it has not been given. */
  readonly next: number;
}

/** The safety decisions of the change feed. */
export interface FeedRules {
  /** What a compaction keeps of the revision that it names. */
  readonly keptAtCompaction: (changes: readonly FeedChange[]) => readonly FeedChange[];
  /** The first revision for a watcher that requests those after `after`, on a node that has applied `latest`. */
  readonly watchStart: (after: number, latest: number) => number;
  /** Whether a watcher may be notified that it has all events up to `latest`. */
  readonly mayReportProgress: (cursor: Cursor, latest: number) => boolean;
  /** Where a watcher continues after its node has installed a snapshot. */
  readonly nextAfterSnapshot: (cursor: Cursor) => number;
  /** Whether a watcher whose next revision was discarded is cancelled. If not, it continues at the oldest one. */
  readonly cancelsCompacted: (watcher: { readonly isBufferFull: boolean }) => boolean;
  /** Divides the events of one revision into messages. */
  readonly inMessages: (events: readonly WatchEvent[]) => readonly (readonly WatchEvent[])[];
}

export const feedRules: FeedRules = {
  /** Everything, deletes included: a watch may still start at that revision (etcd issue 18089). */
  keptAtCompaction: (changes) => changes,

  /** As requested, even if this node lags: the watcher then waits (etcd issue 19487). */
  watchStart: (after) => after + 1,

  /** Neither while it is catching up (etcd issue 15220) nor before the node reaches its start (etcd issue 20221). */
  mayReportProgress: ({ next }, latest) => next === latest + 1,

  /** Where it was: the snapshot holds the revisions that the node missed (etcd issue 15271). */
  nextAfterSnapshot: ({ next }) => next,

  /** Always: the cancellation needs no room in the buffer (etcd issue 17529). */
  cancelsCompacted: () => true,

  /** One message, because a watcher that resumes after a revision must have all of it. */
  inMessages: (events) => [events],
};
