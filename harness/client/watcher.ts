import { fieldsIn, type Json } from '../../system-under-test/contract/json.ts';
import type { ErrorDetails, Operation, Perform, Seen } from '../../system-under-test/contract/operation.ts';
import { parseWatchMessage, type Subscribe, type WatcherMessage } from '../../system-under-test/contract/watch.ts';
import { type ContextOptions, RequestContext } from './request-context.ts';

/** The stream is not read further until the watcher has taken these. */
const maxUntakenMessages = 10_000;

/** The watcher that an operation belongs to. Undefined for all other operations. */
export function watcherOf({ f, value, object }: Operation): number | undefined {
  const { watcher } = fieldsIn(value);
  return object === 'feed' && (f === 'subscribe' || f === 'watch') && typeof watcher === 'number' ? watcher : undefined;
}

interface Subscription {
  readonly context: RequestContext;
  messages: WatcherMessage[];
  isOver: boolean;
  isPaused: boolean;
  /** Lets the system's operation read on. */
  waiting: (() => void)[];
}

/**
 * One watcher of a change feed. Its subscription runs in the background, and its operations never wait. A watcher
 * therefore needs no client of its own, and the order of its operations is the order of its messages.
 */
export class Watcher {
  readonly #stream: Perform;
  readonly #keepsAllFields: boolean;
  #current: Subscription | undefined;
  /** Where a subscription that resumes would start. */
  #last: number | null = null;
  #unread: string | undefined;

  /** `stream` is the system's `feed-watch`. */
  constructor(stream: Perform, keepsAllFields = false) {
    this.#keepsAllFields = keepsAllFields;
    this.#stream = stream;
  }

  /** The node of the current subscription. */
  get node(): string | undefined {
    return this.#current?.context.servedBy;
  }

  subscribe({ key, value }: Operation, options: ContextOptions): Seen {
    const { after: wanted, progress = false } = value as Subscribe;
    const after = wanted === 'last' ? this.#last : wanted;
    this.close();
    this.#last = after;
    const emit = async (message: Json): Promise<void> => {
      if (subscription.isOver) return;
      const parsed = parseWatchMessage(message);
      this.#add(subscription, this.#keepsAllFields ? withOtherFields(parsed, message) : parsed);
      const isFull = subscription.isPaused || subscription.messages.length >= maxUntakenMessages;
      if (isFull && !subscription.isOver) await new Promise<void>((resolve) => subscription.waiting.push(resolve));
    };
    const context = new RequestContext({ ...options, emit });
    const subscription: Subscription = { context, messages: [], isOver: false, isPaused: false, waiting: [] };
    this.#current = subscription;
    const operation: Operation = { f: 'watch', object: 'feed', key: key ?? '', value: { after, progress } };
    // Closing the transport frees the connections of the previous subscription.
    options.transport
      .close()
      .then(() => (subscription.isOver ? undefined : this.#stream(operation, context)))
      .then(
        () => this.#add(subscription, { ended: 'closed' }),
        (error: unknown) => {
          const ended = error instanceof Error ? error.message : String(error);
          if ((error as ErrorDetails | undefined)?.misread && !subscription.isOver) this.#unread ??= ended;
          this.#add(subscription, { ended });
        },
      );
    return { result: { after } };
  }

  /** Returns the messages that have arrived. With `pause`, the stream is not read until the next call. */
  take({ value }: Operation): Seen {
    const subscription = this.#current;
    if (subscription === undefined) return { result: [{ ended: 'not subscribed' }] };
    const { messages } = subscription;
    subscription.messages = [];
    subscription.isPaused = fieldsIn(value).pause === true;
    if (!subscription.isPaused) resume(subscription);
    if (subscription.isOver && messages.length === 0) return { result: [{ ended: 'not subscribed' }] };
    for (const message of messages) this.#last = positionAfter(message, this.#last);
    return { result: messages };
  }

  /** Describes a message since the last call that the system's definition could not interpret. */
  takeUnread(): string | undefined {
    const unread = this.#unread;
    this.#unread = undefined;
    return unread;
  }

  close(): void {
    if (this.#current !== undefined) end(this.#current);
  }

  #add(subscription: Subscription, message: WatcherMessage): void {
    if (subscription.isOver) return;
    subscription.messages.push(message);
    if ('ended' in message || 'cancelled' in message) end(subscription);
  }
}

/** The fields that distinguish the kinds of message. */
const kinds = ['created', 'events', 'progress', 'cancelled', 'ended'];

function withOtherFields(parsed: WatcherMessage, given: Json): WatcherMessage {
  const fields = fieldsIn(given);
  const others = Object.fromEntries(Object.entries(fields).filter(([name]) => !kinds.includes(name)));
  if (!('events' in parsed)) return { ...others, ...parsed };
  const events = fields.events as readonly Json[];
  return { ...others, events: parsed.events.map((event, at) => ({ ...fieldsIn(events[at]), ...event })) };
}

function end(subscription: Subscription): void {
  subscription.isOver = true;
  subscription.context.end();
  resume(subscription);
}

function resume(subscription: Subscription): void {
  for (const resolve of subscription.waiting.splice(0)) resolve();
}

/** After a cancellation, the same position would be refused again, so the watcher starts from now. */
function positionAfter(message: WatcherMessage, last: number | null): number | null {
  if ('cancelled' in message) return null;
  if ('progress' in message) return Math.max(last ?? 0, message.progress);
  if (!('events' in message)) return last;
  return message.events.reduce((highest, { position }) => Math.max(highest ?? 0, position), last);
}
