/**
 * The vocabulary: everything that a run records and a checker reads, on one screen.
 *
 * A history is a sequence of events, one JSON object per line of `history.jsonl`. An operation is an `invoke` event
 * and at most one completion of the same process:
 *
 * - `ok`: it took effect, and `value` (or `result`) is what the client saw;
 * - `fail`: it definitely did not and never will take effect;
 * - `info`, or no completion at all: unknown. It may have taken effect, may take effect later, or never.
 */

/** The type of an event. `ok`: the operation took effect. `fail`: it did not and never will. `info`: indeterminate. */
export type EventType = 'invoke' | 'ok' | 'fail' | 'info';

/**
 * The number of a client. A client has at most one operation open; after an unknown outcome, one with a new number
 * takes over.
 */
export type ProcessId = number;

/**
 * Any JSON value. Values are compared by structure.
 *
 * @example
 * import type { Value } from 'faultline/checkers';
 *
 * export const key: Value = ['users', { id: 7 }];
 */
export type Value = null | boolean | number | string | readonly Value[] | { readonly [name: string]: Value };

/**
 * One line of a history. The names of the fields are Jepsen's.
 *
 * @example
 * import type { HistoryEvent } from 'faultline/checkers';
 *
 * export const event: HistoryEvent = { index: 0, time: 0, process: 0, type: 'invoke', f: 'write', key: 'x', value: 1 };
 */
export interface HistoryEvent {
  /**
   * Its position in the history, from 0. This alone decides the order.
   *
   * Two operations whose intervals touch are concurrent.
   */
  readonly index: number;
  /** Nanoseconds since the start of the run. */
  readonly time: number;
  /** The client, by number or name; or `nemesis`, which injects faults. */
  readonly process: ProcessId | string;
  /** `invoke` starts an operation; the other types complete it. */
  readonly type: EventType;
  /** The name of the operation, such as `read` or `write`. */
  readonly f: string;
  /** The key, if the history has several. */
  readonly key?: Value;
  /** The argument or, on an `ok` event, the value that the client observed. */
  readonly value?: Value;
  /** On an `ok` event: false if the operation was rejected, such as a `cas` that found another value. */
  readonly result?: Value;
  /** The node that received the request. */
  readonly node?: string;
  /** Why it failed, or why the outcome is unknown. */
  readonly error?: Value;
  /** The phase of the run, such as `final`. */
  readonly phase?: string;
  /** @internal On an `ok` or `fail` event of a file: the fields that are not read. */
  readonly unreadFields?: UnreadFields;
}

/** @internal A value that may hold an outcome. */
export type Flag = boolean | number | string;

/** @internal */
export type UnreadFields = Readonly<Record<string, Flag>>;

/** The outcome of an operation as observed by the client. */
export type Outcome = 'ok' | 'failed' | 'unknown';
