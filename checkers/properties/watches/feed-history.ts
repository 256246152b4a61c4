/** Parses the history of a change feed into writes and subscriptions. */

import { type Budget, CannotCheck } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { isList } from '../../history/tables/values.ts';
import { checkFieldNames, unknownFields } from '../common/field-names.ts';
import { isFinal } from '../common/final-reads.ts';
import { field, inputOf, isRecord, keyNameOf, malformed, placeOf } from '../common/operation-fields.ts';

interface Guarantees {
  readonly order: 'total' | 'per-key';
  readonly duplicates: boolean;
  readonly latestOnly: boolean;
  readonly atomic: boolean;
  readonly withinMs: number;
}

const defaults: Guarantees = { order: 'total', duplicates: false, latestOnly: false, atomic: true, withinMs: 5000 };

const isFlag = (value: Value): boolean => typeof value === 'boolean';

/** `resumable` only tells the workload how to subscribe. */
const guaranteeTypes: Readonly<Record<string, readonly [expected: string, isValid: (value: Value) => boolean]>> = {
  order: ['"total" or "per-key"', (value) => value === 'total' || value === 'per-key'],
  duplicates: ['true or false', isFlag],
  latestOnly: ['true or false', isFlag],
  atomic: ['true or false', isFlag],
  resumable: ['true or false', isFlag],
  withinMs: ['a positive number', (value) => typeof value === 'number' && value > 0],
};
const guaranteeNames = Object.keys(guaranteeTypes);

const subscribeFields = ['watcher', 'after', 'progress', 'guarantees'];
const watchFields = ['watcher', 'pause'];
const eventFields = ['position', 'key', 'value'];
/** The fields of each form of message. If a message has several forms, the first one counts. */
const messageFields = {
  events: ['events', 'created', 'cancelled', 'ended'],
  progress: ['progress', 'created', 'cancelled', 'ended'],
  other: ['created', 'cancelled', 'ended'],
};

export interface FeedEvent {
  readonly position: number;
  readonly key: string;
  /** Null or absent for a delete. */
  readonly value?: Value;
}

type Message =
  | { readonly events: readonly FeedEvent[] }
  | { readonly progress: number }
  | { readonly created: true }
  | { readonly cancelled: Value }
  | { readonly ended: Value };

interface Write {
  readonly op: number;
  /** The keys and their values; null deletes. */
  readonly pairs: readonly (readonly [string, Value])[];
  /** As acknowledged. */
  readonly position: number | undefined;
  /** It failed, or returned false. */
  readonly isVoid: boolean;
}

export interface Subscription {
  readonly op: number;
  readonly watcher: number;
  readonly prefix: string;
  readonly after: number | null;
  readonly guarantees: Guarantees;
  /** Its `watch` operations, up to the one that reported its end. */
  readonly watches: number[];
  /** An indeterminate or malformed operation may have taken further messages. */
  isIncomplete: boolean;
  end?: { readonly isCancelled: boolean; readonly reason: string };
}

const resultOf = (history: History, op: number): Value | undefined =>
  history.result[op] === ABSENT ? undefined : history.values.get(history.result[op]!);

const isPosition = (value: Value | undefined): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

/** The messages of one of `Subscription.watches`, which have been validated. */
export const messagesOf = (history: History, op: number): readonly Message[] =>
  resultOf(history, op) as readonly Message[];

/** @throws CannotCheck */
export function parseWrite(history: History, op: number): Write {
  const f = history.names.get(history.f[op]!);
  const input = inputOf(history, op);
  const result = resultOf(history, op);
  if (result !== undefined && typeof result !== 'boolean' && !isPosition(result))
    throw malformed(history, op, 'a position, true or false as the result', result);
  if (f === 'put' && (input ?? null) === null) throw malformed(history, op, 'a value', input);
  const pairs = f === 'batch' ? input : [[keyNameOf(history, op), f === 'put' ? input! : null]];
  if (!isBatch(pairs)) throw malformed(history, op, 'a list of [key, value] with distinct keys', input);
  const isVoid = history.outcome[op] === FAILED || result === false;
  return { op, pairs, position: isPosition(result) ? result : undefined, isVoid };
}

const isBatch = (value: Value | undefined): value is Write['pairs'] =>
  isList(value) &&
  value.every((pair) => isList(pair) && pair.length === 2 && typeof pair[0] === 'string') &&
  (value.length === 1 || new Set(value.map((pair) => (pair as readonly Value[])[0])).size === value.length);

interface Subscriptions {
  readonly subscriptions: readonly Subscription[];
  /** The watchers with an operation in the final phase, whatever its outcome. */
  readonly finalWatchers: ReadonlySet<number>;
}

export function parseSubscriptions(history: History, budget: Budget, skipped: Skipped, notes: Notes): Subscriptions {
  const subscribe = history.names.find('subscribe');
  const watch = history.names.find('watch');
  const subscriptions: Subscription[] = [];
  const finalWatchers = new Set<number>();
  const open = new Map<number, Subscription>();
  /** The watchers whose subscription is unknown since an indeterminate operation. */
  const interrupted = new Set<number>();
  const parse = (op: number): void => {
    const watcher = field(inputOf(history, op) ?? null, 'watcher');
    if (typeof watcher !== 'number') {
      for (const subscription of open.values()) subscription.isIncomplete = true;
      open.clear();
      throw malformed(history, op, '{"watcher": N}', inputOf(history, op));
    }
    if (isFinal(history, op)) finalWatchers.add(watcher);
    if (history.f[op] === watch && history.outcome[op] === FAILED) {
      if (isFinal(history, op)) notes.add('failed watch', () => [`a final read of watcher ${watcher} failed`, op]);
      return;
    }
    const current = open.get(watcher);
    // An indeterminate or malformed operation may have taken messages, so the later ones prove nothing.
    open.delete(watcher);
    if (current !== undefined && history.f[op] === watch) current.isIncomplete = true;
    if (history.outcome[op] !== OK) {
      interrupted.add(watcher);
      notes.add('interrupted', () => [
        `an operation of watcher ${watcher} did not succeed, so its messages were ignored until it subscribed again`,
        op,
      ]);
    } else if (history.f[op] === subscribe) {
      subscriptions.push(parseSubscribe(history, op, watcher, notes));
      open.set(watcher, subscriptions.at(-1)!);
      interrupted.delete(watcher);
    } else if (current !== undefined) {
      addWatch(history, op, current, skipped, notes);
      current.isIncomplete = false;
      if (current.end === undefined) open.set(watcher, current);
    } else if (!interrupted.has(watcher) && parseMessages(history, op, notes).some(hasPosition))
      throw withoutSubscription(history, op, watcher);
  };
  for (let op = 0; op < history.length; op++) {
    budget.step();
    if (history.f[op] === subscribe || history.f[op] === watch) skipped.operation(op, parse);
  }
  return { subscriptions, finalWatchers };
}

const hasPosition = (message: Value): boolean => (field(message, 'events') ?? field(message, 'progress')) !== undefined;

const withoutSubscription = (history: History, op: number, watcher: number): CannotCheck =>
  new CannotCheck(`${placeOf(history, op)}: watcher ${watcher} received messages, but had no open subscription`);

function parseSubscribe(history: History, op: number, watcher: number, notes: Notes): Subscription {
  const input = inputOf(history, op)!;
  const result = resultOf(history, op);
  const wanted = field(input, 'after') ?? null;
  const after = field(result ?? null, 'after');
  if (after !== null && !isPosition(after))
    throw malformed(history, op, '{"after": a position or null} as the result', result);
  if (wanted !== null && wanted !== 'last' && wanted !== after)
    throw malformed(history, op, `"last", null or the result's ${after} as the requested "after"`, wanted);
  const misplaced = unknownFields(input, subscribeFields).find((name) => guaranteeNames.includes(name));
  if (misplaced !== undefined) throw malformed(history, op, `"${misplaced}" inside "guarantees"`, input);
  checkFieldNames(history, op, input, subscribeFields, notes);
  checkFieldNames(history, op, result, ['after'], notes);
  const guarantees = parseGuarantees(history, op, field(input, 'guarantees'));
  return { op, watcher, prefix: keyNameOf(history, op), after, guarantees, watches: [], isIncomplete: false };
}

function parseGuarantees(history: History, op: number, given: Value | undefined): Guarantees {
  if (given === undefined || given === null) return defaults;
  if (!isRecord(given)) throw malformed(history, op, `guarantees like ${JSON.stringify(defaults)}`, given);
  for (const [name, value] of Object.entries(given)) {
    if (!guaranteeNames.includes(name))
      throw malformed(history, op, `one of the guarantees ${guaranteeNames.join(', ')}`, name);
    const [expected, isValid] = guaranteeTypes[name]!;
    if (!isValid(value)) throw malformed(history, op, `${expected} as the guarantee "${name}"`, value);
  }
  return { ...defaults, ...given };
}

function addWatch(history: History, op: number, subscription: Subscription, skipped: Skipped, notes: Notes): void {
  const input = inputOf(history, op)!;
  const pause = field(input, 'pause');
  if (pause !== undefined && !isFlag(pause)) throw malformed(history, op, 'true or false as "pause"', pause);
  checkFieldNames(history, op, input, watchFields, notes);
  const messages = parseMessages(history, op, notes);
  subscription.watches.push(op);
  for (const message of messages) {
    if (subscription.end !== undefined && hasPosition(message))
      skipped.partly(withoutSubscription(history, op, subscription.watcher).message);
    const cancelled = reasonIn(message, 'cancelled');
    const reason = cancelled ?? reasonIn(message, 'ended');
    if (reason === undefined) continue;
    const text = typeof reason === 'string' ? reason : JSON.stringify(reason);
    subscription.end ??= { isCancelled: cancelled !== undefined, reason: text };
  }
}

/** `"cancelled": false` is not a cancellation. */
function reasonIn(message: Value, name: 'cancelled' | 'ended'): Value | undefined {
  const reason = field(message, name);
  return reason === false || reason === null ? undefined : reason;
}

function parseMessages(history: History, op: number, notes: Notes): readonly Value[] {
  const messages = resultOf(history, op);
  if (!isList(messages)) throw malformed(history, op, 'a list of messages as the result', messages);
  for (const message of messages) {
    if (!isMessage(message))
      throw malformed(history, op, 'a message with events, progress, created, cancelled or ended', message);
    const events = field(message, 'events') as readonly Value[] | undefined;
    const form = events !== undefined ? 'events' : hasPosition(message) ? 'progress' : 'other';
    checkFieldNames(history, op, message, messageFields[form], notes);
    for (const event of events ?? []) checkFieldNames(history, op, withoutNullValue(event), eventFields, notes);
  }
  return messages;
}

/** A run records a missing value as null, so a null may also stand beside a misspelled value. */
function withoutNullValue(event: Value): Value {
  if (!isRecord(event) || event.value !== null) return event;
  const { value: _, ...others } = event;
  return others;
}

function isMessage(message: Value): boolean {
  const events = field(message, 'events');
  const progress = field(message, 'progress');
  const created = field(message, 'created');
  const isEvent = (it: Value): boolean => isPosition(field(it, 'position')) && typeof field(it, 'key') === 'string';
  if (events !== undefined) return isList(events) && events.every(isEvent);
  if (progress !== undefined) return isPosition(progress);
  if (created !== undefined) return created === true;
  return (reasonIn(message, 'cancelled') ?? reasonIn(message, 'ended')) !== undefined;
}
