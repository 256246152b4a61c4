/**
 * Watches and change feeds. Every write has a position, such as a revision or a sequence number, and a subscription
 * delivers the changes of the keys with one prefix.
 *
 * Its operations, with the object kind `feed`:
 *
 *     f          key     value                     result
 *     put        key     the value                 its position, or true if the system reports none
 *     delete     key                               like put, or false if the key did not exist
 *     batch              [[key, value or null]]    like put; the keys are distinct, and null deletes
 *     compact            a position                changes before that position may be discarded
 *     subscribe  prefix  Subscribe                 {after}: the position that was requested, or null
 *     watch              {watcher, pause?}         the WatcherMessages since the watcher's last operation
 *
 * The harness performs the last two itself. For each subscription it runs the system's `feed-watch`, with the prefix as
 * the key and a `WatchRequest` as the value. That operation passes every message to `context.emit` until
 * `context.signal` is aborted, and ends earlier only if the stream does.
 */
import { brief, fieldsIn, isList, type Json } from './json.ts';

/** What a change feed guarantees. The `watch` workload checks it. */
export type WatchGuarantees = {
  /** Whether all events arrive in the order of their positions, or only those of one key. Default: `total`. */
  readonly order?: 'total' | 'per-key';
  /** Whether a subscription may deliver an event again. Default: false. */
  readonly duplicates?: boolean;
  /** Whether a change may be skipped if a later change of its key is delivered. Default: false. */
  readonly latestOnly?: boolean;
  /** Whether the events of one batch arrive in one message. Default: true. */
  readonly atomic?: boolean;
  /** Whether a subscription can start after a given position. If not, it starts when it is created. Default: true. */
  readonly resumable?: boolean;
  /** How soon a write reaches every watcher once all faults are healed, in milliseconds. Default: 5000. */
  readonly withinMs?: number;
};

export const defaultWatchWithinMs = 5000;
/** The final phase of a run may wait this long three times. */
export const maxWatchWithinMs = 15_000;

export type WatchRequest = {
  /** Deliver the changes after this position. Null for the changes from now on. */
  readonly after: number | null;
  /** Ask for progress notifications, if the system has them. */
  readonly progress: boolean;
};

/** Replaces the watcher's subscription. `last` resumes after the last position that the watcher has seen. */
export type Subscribe = {
  readonly watcher: number;
  readonly after: number | 'last' | null;
  readonly progress?: true;
  /** Recorded here so that the history alone can be checked. */
  readonly guarantees?: WatchGuarantees;
};

/** A change of one key. */
export type WatchEvent = {
  /** The position of the write. The events of a batch share one. */
  readonly position: number;
  /** The whole key, including the prefix. */
  readonly key: string;
  /** Null for a delete. */
  readonly value: Json;
};

/**
 * A message of a subscription. `created`: it is established. `progress`: all events up to this position have been
 * delivered. `cancelled`: the server has ended it on purpose, as after a compaction.
 */
export type WatchMessage =
  | { readonly created: true }
  | { readonly events: readonly WatchEvent[] }
  | { readonly progress: number }
  | { readonly cancelled: string };

/** `ended`: the stream broke or could not be opened, or there is no subscription. */
export type WatcherMessage = WatchMessage | { readonly ended: string };

export const watchMessageForms =
  '{"events": [{"position": N, "key": K, "value": V}]}, where V is null for a delete; {"progress": N}; {"created": true}; or {"cancelled": REASON}';

/** Accepts digits as text too, which is how many protocols send 64-bit numbers. */
export function positionOf(given: Json | undefined): number | undefined {
  const position = typeof given === 'string' && /^\d+$/.test(given) ? Number(given) : given;
  return Number.isSafeInteger(position) && (position as number) >= 0 ? (position as number) : undefined;
}

/** Validates a message from a system, and drops its other fields. @throws TypeError */
export function parseWatchMessage(given: Json): WatchMessage {
  const { created, events, progress, cancelled } = fieldsIn(given);
  const invalid = (): never => {
    throw new TypeError(`invalid watch message ${brief(given ?? null)}; expected ${watchMessageForms}`);
  };
  if (events !== undefined)
    return { events: isList(events) ? events.map((it) => eventOf(it) ?? invalid()) : invalid() };
  if (progress !== undefined) return { progress: positionOf(progress) ?? invalid() };
  if (cancelled) return { cancelled: typeof cancelled === 'string' ? cancelled : brief(cancelled) };
  return created === true ? { created } : invalid();
}

/** Without a value, an event is a delete. Its other fields are then kept, because one may be the misspelled value. */
function eventOf(given: Json): WatchEvent | undefined {
  const { key, value, position: digits } = fieldsIn(given);
  const position = positionOf(digits);
  if (position === undefined || typeof key !== 'string') return undefined;
  return value === undefined ? { ...fieldsIn(given), position, key, value: null } : { position, key, value };
}
