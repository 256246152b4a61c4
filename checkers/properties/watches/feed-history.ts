/** Parses the history of a change feed into writes and subscriptions. */
import type { Budget } from '../../framework/budget.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { isList } from '../../history/tables/values.ts';
import { field, inputOf, keyNameOf, malformed } from '../common/operation-fields.ts';

interface Guarantees {
  readonly order: 'total' | 'per-key';
  readonly duplicates: boolean;
  readonly latestOnly: boolean;
  readonly atomic: boolean;
  readonly withinMs: number;
}

const defaults: Guarantees = { order: 'total', duplicates: false, latestOnly: false, atomic: true, withinMs: 5000 };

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
  const [f, input, result] = [history.names.get(history.f[op]!), inputOf(history, op), resultOf(history, op)];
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

export function parseSubscriptions(history: History, budget: Budget, skipped: Skipped): Subscription[] {
  const [subscribe, watch] = [history.names.find('subscribe'), history.names.find('watch')];
  const subscriptions: Subscription[] = [];
  const open = new Map<number, Subscription>();
  const parse = (op: number): void => {
    const watcher = field(inputOf(history, op) ?? null, 'watcher');
    if (typeof watcher !== 'number') {
      open.clear();
      throw malformed(history, op, '{"watcher": N}', inputOf(history, op));
    }
    if (history.f[op] === watch && history.outcome[op] === FAILED) return;
    const current = open.get(watcher);
    // An indeterminate or malformed operation may have taken messages, so the later ones prove nothing.
    open.delete(watcher);
    if (history.outcome[op] !== OK) return;
    if (history.f[op] === subscribe) {
      subscriptions.push(parseSubscribe(history, op, watcher));
      open.set(watcher, subscriptions.at(-1)!);
    } else if (current !== undefined) {
      addWatch(history, op, current);
      if (current.end === undefined) open.set(watcher, current);
    }
  };
  for (let op = 0; op < history.length; op++) {
    budget.step();
    if (history.f[op] === subscribe || history.f[op] === watch) skipped.operation(op, parse);
  }
  return subscriptions;
}

function parseSubscribe(history: History, op: number, watcher: number): Subscription {
  const after = field(resultOf(history, op) ?? null, 'after');
  if (after !== null && !isPosition(after))
    throw malformed(history, op, '{"after": a position or null} as the result', resultOf(history, op));
  const given = field(inputOf(history, op)!, 'guarantees');
  const guarantees = given === undefined ? defaults : { ...defaults, ...(given as object) };
  const { order, duplicates, latestOnly, atomic, withinMs } = guarantees;
  const areFlags = [duplicates, latestOnly, atomic].every((flag) => typeof flag === 'boolean');
  if (!areFlags || !['total', 'per-key'].includes(order) || typeof withinMs !== 'number')
    throw malformed(history, op, `guarantees like ${JSON.stringify(defaults)}`, given);
  return { op, watcher, prefix: keyNameOf(history, op), after, guarantees, watches: [] };
}

function addWatch(history: History, op: number, subscription: Subscription): void {
  const messages = resultOf(history, op);
  if (!isList(messages)) throw malformed(history, op, 'a list of messages as the result', messages);
  const invalid = messages.find((message) => !isMessage(message));
  if (invalid !== undefined)
    throw malformed(history, op, 'a message with events, progress, created, cancelled or ended', invalid);
  subscription.watches.push(op);
  for (const message of messages) {
    const cancelled = field(message, 'cancelled');
    const reason = cancelled ?? field(message, 'ended');
    if (reason === undefined) continue;
    const text = typeof reason === 'string' ? reason : JSON.stringify(reason);
    subscription.end ??= { isCancelled: cancelled !== undefined, reason: text };
  }
}

function isMessage(message: Value): boolean {
  const [events, progress] = [field(message, 'events'), field(message, 'progress')];
  const isEvent = (it: Value): boolean => isPosition(field(it, 'position')) && typeof field(it, 'key') === 'string';
  if (events !== undefined) return isList(events) && events.every(isEvent);
  if (progress !== undefined) return isPosition(progress);
  return ['created', 'cancelled', 'ended'].some((name) => field(message, name) !== undefined);
}
