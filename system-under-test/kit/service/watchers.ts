import { failure } from '../../contract/client-errors.ts';
import type { WatchMessage, WatchRequest } from '../../contract/watch.ts';
import type { Clock, Timer } from '../../contract/world.ts';
import type { Respond } from '../node/program.ts';
import { ok } from './command.ts';
import type { Feed, FeedUpdate } from './feed.ts';
import type { Cursor, FeedRules } from './feed-rules.ts';

/** A request that the node serves from its own state, without the log. */
export type WatcherRequest =
  | ({ readonly op: 'feed-watch'; readonly prefix: string } & WatchRequest)
  | { readonly op: 'feed-poll'; readonly watcher: string };

/** The size of a watcher's buffer, and of its first catch-up batch. Small, so that short tests fill it. */
export const maxBufferedMessages = 8;
/** A poll without events gets its response after this time, well within a client's timeout. */
export const pollMs = 500;
/** A watcher that is not polled for this long is removed. */
export const abandonedMs = 10_000;
const maxWatchers = 10_000;

interface Watcher extends Cursor {
  readonly id: string;
  readonly prefix: string;
  readonly progress: boolean;
  next: number;
  buffer: WatchMessage[];
  /** Doubles with each poll until the watcher has caught up, so that a long backlog takes few round trips. */
  batchSize: number;
  isCancelled: boolean;
  /** The poll that waits for messages. */
  poll: Respond | undefined;
  /** Ends that poll, or if there is none, removes the watcher. */
  timer: Timer | undefined;
}

/**
 * The watchers of one node, which are not replicated. A watcher that has caught up gets each revision as it is applied.
 * One that starts in the past, or whose buffer was full, reads a batch from the feed's history with each poll.
 */
export class Watchers {
  readonly #feed: Feed;
  readonly #rules: FeedRules;
  readonly #clock: Clock;
  readonly #watchers = new Map<string, Watcher>();
  #created = 0;

  constructor(feed: Feed, rules: FeedRules, clock: Clock) {
    this.#feed = feed;
    this.#rules = rules;
    this.#clock = clock;
  }

  /** `incarnation` is unique to this start of this node, so that a late poll never reaches another client's watcher. */
  perform(request: WatcherRequest, incarnation: string, respond: Respond): void {
    if (request.op === 'feed-poll') this.#poll(request.watcher, respond);
    else if (this.#watchers.size >= maxWatchers) respond(failure('busy', `this node has ${maxWatchers} watchers`));
    else respond(ok(this.#create(`${incarnation}.${++this.#created}`, request)));
  }

  feedChanged(update: FeedUpdate): void {
    for (const watcher of this.#watchers.values()) {
      if (update === 'snapshot') watcher.next = this.#rules.nextAfterSnapshot(watcher);
      this.#checkCompaction(watcher);
      const isLive = update === 'write' && watcher.next === this.#feed.latest;
      if (isLive || watcher.poll !== undefined) this.#fill(watcher, maxBufferedMessages);
      if (watcher.poll !== undefined && watcher.buffer.length > 0) this.#respond(watcher);
    }
  }

  stop(): void {
    for (const { timer } of this.#watchers.values()) timer?.cancel();
    this.#watchers.clear();
  }

  #create(id: string, { prefix, after, progress }: WatchRequest & { readonly prefix: string }): string {
    const { latest } = this.#feed;
    const start = this.#rules.watchStart(after ?? latest, latest);
    const watcher: Watcher = {
      id,
      prefix,
      progress,
      start,
      next: start,
      buffer: [],
      batchSize: maxBufferedMessages,
      isCancelled: false,
      poll: undefined,
      timer: undefined,
    };
    this.#watchers.set(id, watcher);
    this.#checkCompaction(watcher);
    this.#expireLater(watcher);
    return id;
  }

  #poll(id: string, respond: Respond): void {
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) {
      respond(failure('session-expired', `no watcher "${id}" on this node: it has ended, or the node has restarted`));
      return;
    }
    watcher.poll?.(ok([]));
    watcher.poll = respond;
    this.#fill(watcher, watcher.batchSize);
    const isBehind = watcher.next <= this.#feed.latest;
    watcher.batchSize = isBehind ? 2 * watcher.batchSize : maxBufferedMessages;
    if (watcher.buffer.length > 0) this.#respond(watcher);
    else this.#setTimer(watcher, pollMs, () => this.#respond(watcher));
  }

  /** Moves revisions into the buffer until it has `limit` messages or the watcher has caught up. */
  #fill(watcher: Watcher, limit: number): void {
    while (!watcher.isCancelled && watcher.buffer.length < limit && watcher.next <= this.#feed.latest) {
      const position = watcher.next++;
      const changes = this.#feed.changesAt(position).filter(({ key }) => key.startsWith(watcher.prefix));
      if (changes.length === 0) continue;
      const messages = this.#rules.inMessages(changes.map((change) => ({ position, ...change })));
      for (const events of messages) watcher.buffer.push({ events });
    }
  }

  #checkCompaction(watcher: Watcher): void {
    const { oldest } = this.#feed;
    if (watcher.isCancelled || watcher.next >= oldest) return;
    watcher.isCancelled = this.#rules.cancelsCompacted({ isBufferFull: watcher.buffer.length >= maxBufferedMessages });
    if (watcher.isCancelled)
      watcher.buffer.push({ cancelled: `revision ${watcher.next} was compacted; the oldest is ${oldest}` });
    else watcher.next = oldest;
  }

  #respond(watcher: Watcher): void {
    const { poll, buffer, isCancelled } = watcher;
    const { latest } = this.#feed;
    if (watcher.progress && !isCancelled && this.#rules.mayReportProgress(watcher, latest))
      buffer.push({ progress: latest });
    watcher.buffer = [];
    watcher.poll = undefined;
    if (isCancelled) {
      watcher.timer?.cancel();
      this.#watchers.delete(watcher.id);
    } else this.#expireLater(watcher);
    poll?.(ok(buffer));
  }

  #expireLater(watcher: Watcher): void {
    this.#setTimer(watcher, abandonedMs, () => this.#watchers.delete(watcher.id));
  }

  #setTimer(watcher: Watcher, delayMs: number, run: () => void): void {
    watcher.timer?.cancel();
    watcher.timer = this.#clock.after(delayMs, run);
  }
}
