import { ABSENT, FAILED, type History } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { fieldsIn, isList } from '../../../system-under-test/contract/json.ts';
import type { WatchEvent } from '../../../system-under-test/contract/watch.ts';
import { messagesIn } from './messages.ts';

/** What is needed to find the writes and messages around a position. Operations are given by their numbers. */
export interface FeedIndex {
  readonly history: History;
  /** The writes that may have changed something. */
  readonly writes: readonly number[];
  readonly compactions: readonly number[];
  /** For each operation: the position from its response, or else from an event with its value, or else NaN. */
  readonly positionOf: Float64Array;
  /** The known positions of writes, ascending. */
  readonly positions: Float64Array;
  /** The `watch` operations that returned messages, up to the end of each subscription. */
  readonly takes: readonly Take[];
}

export interface Take {
  readonly op: number;
  readonly watcher: number;
  readonly subscribe: number;
  /** The number of the subscription's earlier messages, and the highest position in them or at its start. */
  readonly earlier: number;
  readonly reached: number;
  /** The lowest and highest position in its messages. */
  readonly low: number;
  readonly high: number;
}

export type Change = Pick<WatchEvent, 'key' | 'value'>;

/** Sorts before all positions. */
export const beforeAll = -1;

export const valueAt = ({ values }: History, id: number): Value => (id === ABSENT ? null : values.get(id));

/** The position after which a subscription starts, if it named one. */
export function startOf(history: History, subscribe: number): number | undefined {
  const { after } = fieldsIn(valueAt(history, history.result[subscribe]!));
  return typeof after === 'number' ? after : undefined;
}

export function keyOf({ key, keys }: History, op: number): string {
  const value = key[op] === ABSENT ? '' : keys.get(key[op]!);
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export function changesOf(history: History, op: number): Change[] {
  const f = history.names.get(history.f[op]!);
  const value = f === 'delete' ? null : valueAt(history, history.input[op]!);
  if (f !== 'batch') return [{ key: keyOf(history, op), value }];
  return (isList(value) ? value : []).filter(isList).map(([key, value = null]) => ({ key: String(key), value }));
}

/** Takes time linear in the operations and events, apart from sorting the positions. */
export function indexFeed(history: History): FeedIndex {
  const writes: number[] = [];
  const compactions: number[] = [];
  const takes: Take[] = [];
  const positionOf = new Float64Array(history.length).fill(Number.NaN);
  /** The writes without a position, by their values. */
  const unplaced = new Map<Value, { readonly op: number; readonly key: string }>();
  const subscriptions = new Map<number, Pick<Take, 'subscribe' | 'earlier' | 'reached'>>();
  for (let op = 0; op < history.length; op++) {
    const f = history.names.get(history.f[op]!);
    const result = valueAt(history, history.result[op]!);
    if (f === 'compact') compactions.push(op);
    else if (f === 'put' || f === 'delete' || f === 'batch') {
      if (result === false) continue;
      writes.push(op);
      if (typeof result === 'number') positionOf[op] = result;
      else for (const { key, value } of changesOf(history, op)) if (value !== null) unplaced.set(value, { op, key });
    } else if (f === 'subscribe' || f === 'watch') {
      const watcher = Number(fieldsIn(valueAt(history, history.input[op]!)).watcher);
      if (f === 'subscribe' && history.outcome[op] !== FAILED)
        subscriptions.set(watcher, { subscribe: op, earlier: 0, reached: startOf(history, op) ?? beforeAll });
      const state = subscriptions.get(watcher);
      const messages = messagesIn(result) ?? [];
      if (state === undefined || messages.length === 0) continue;
      let low = Number.POSITIVE_INFINITY;
      let high = beforeAll;
      const note = (position: number): void => {
        low = Math.min(low, position);
        high = Math.max(high, position);
      };
      for (const message of messages) {
        if ('progress' in message) note(message.progress);
        if (!('events' in message)) continue;
        for (const { position, key, value } of message.events) {
          note(position);
          const write = unplaced.get(value);
          if (write?.key === key && Number.isNaN(positionOf[write.op])) positionOf[write.op] = position;
        }
      }
      const { subscribe, earlier, reached } = state;
      takes.push({ op, watcher, subscribe, earlier, reached, low, high });
      subscriptions.set(watcher, { subscribe, earlier: earlier + messages.length, reached: Math.max(reached, high) });
      if (messages.some((message) => 'ended' in message || 'cancelled' in message)) subscriptions.delete(watcher);
    }
  }
  const positions = positionOf.filter((position) => !Number.isNaN(position)).sort();
  return { history, writes, compactions, positionOf, positions, takes };
}
