import { FAILED, type History } from '../../../checkers/history/history.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import type { WatcherMessage } from '../../../system-under-test/contract/watch.ts';
import type { FeedDelivery, FeedWitness, FeedWrite } from '../data/feed.ts';
import { lowerBound, outcomes } from '../data/operations.ts';
import { beforeAll, type Change, changesOf, type FeedIndex, startOf, valueAt } from './feed-index.ts';
import { describeChange, describeNotice, messagesIn } from './messages.ts';

/** An anomaly whose operations are given by their numbers. */
export interface Focus {
  readonly subscribe: number;
  readonly watch: number;
  readonly message: number | undefined;
  readonly write: number | undefined;
  readonly position: number | undefined;
  readonly key: string | undefined;
  /** An earlier message that the revealing one contradicts. */
  readonly earlier: { readonly watch: number; readonly message: number } | undefined;
}

/** A row before it is marked and selected. */
export interface Entry {
  /** Where it is sorted. `boundary` is the start or the end of the subscription, which is always shown. */
  readonly place: number;
  readonly type: (typeof types)[number];
  readonly key?: string;
  readonly change?: string;
  readonly isDelete?: boolean;
  write?: number;
  readonly deliveries: FeedDelivery[];
  readonly witnesses: FeedWitness[];
}

/** The order within one position: a compaction keeps the changes at its position, and a start excludes them. */
const types = ['compaction', 'change', 'progress', 'boundary'] as const;

/** The number of writes on each side of a position of interest. */
export const radius = 4;

const linkOf = (history: History, op: number) => ({
  operation: history.index(op),
  atNs: history.invokedNs[op]!,
  node: history.node(op),
});

export const writeOf = (history: History, op: number): FeedWrite => ({
  ...linkOf(history, op),
  client: String(history.processName(op)),
  outcome: outcomes[history.outcome[op]!]!,
});

const messagesOf = (history: History, op: number) => messagesIn(valueAt(history, history.result[op]!)) ?? [];

const highestIn = (message: WatcherMessage): number =>
  'events' in message
    ? message.events.reduce((highest, { position }) => Math.max(highest, position), beforeAll)
    : 'progress' in message
      ? message.progress
      : beforeAll;

/** The anomaly's position, that of its write, how far the subscription had come, and where it continued. */
export function positionsOfInterest({ history, takes, positionOf }: FeedIndex, focus: Focus): number[] {
  const take = takes.findLast(({ op, subscribe }) => subscribe === focus.subscribe && op <= focus.watch);
  const messages = take === undefined ? [] : messagesOf(history, take.op);
  const at = (take?.op === focus.watch ? focus.message : undefined) ?? messages.length;
  const start = take?.reached ?? startOf(history, focus.subscribe) ?? beforeAll;
  const reached = messages.slice(0, at).reduce((highest, message) => Math.max(highest, highestIn(message)), start);
  const revealing = messages[at];
  const events = revealing !== undefined && 'events' in revealing ? revealing.events : [];
  const next = events.find(({ position }) => position >= (focus.position ?? beforeAll));
  const found = [focus.position, positionOf[focus.write ?? -1], next?.position ?? (revealing && highestIn(revealing))];
  const earlier = focus.earlier && messagesOf(history, focus.earlier.watch)[focus.earlier.message];
  if (earlier !== undefined && 'progress' in earlier) found.push(earlier.progress);
  // Within a long message, the end of the previous one says nothing about the anomaly.
  if (events[0] === undefined || events[0].position >= (focus.position ?? 0)) found.push(reached);
  return found.filter((position): position is number => position !== undefined && position >= 0);
}

/** The writes, compactions and messages near the given positions, in the order of positions. */
export function entriesAround(index: FeedIndex, focus: Focus, centres: readonly number[]): Entry[] {
  const { history, positions, positionOf } = index;
  const ranges = centres.map((centre) => ({
    from: positions[lowerBound(positions, centre) - radius] ?? beforeAll,
    to: positions[lowerBound(positions, centre + 1) + radius - 1] ?? Number.POSITIVE_INFINITY,
  }));
  const isNear = (low: number, high = low): boolean => ranges.some(({ from, to }) => high >= from && low <= to);
  const entries = new Map<string, Entry>();
  const entry = (place: number, type: Entry['type'], id: string, more?: Partial<Entry>): Entry => {
    const name = `${place} ${type} ${id}`;
    if (!entries.has(name)) entries.set(name, { place, type, deliveries: [], witnesses: [], ...more });
    return entries.get(name)!;
  };
  const change = (place: number, { key, value = null }: Change, suffix = ''): Entry =>
    entry(place, 'change', canonical([key, value]) + suffix, {
      key,
      isDelete: value === null,
      change: describeChange({ key, value }),
    });

  const positionOfWrite = (op: number): number =>
    (op === focus.write && typeof valueAt(history, history.result[op]!) !== 'number' ? focus.position : undefined) ??
    positionOf[op]!;
  for (const op of index.writes) {
    const place = positionOfWrite(op);
    if (!isNear(place)) continue;
    // Two deletes of one key may claim the same position.
    for (const each of changesOf(history, op))
      change(place, each, change(place, each).write === undefined ? '' : ` ${op}`).write = op;
  }
  for (const op of index.compactions) {
    const place = valueAt(history, history.input[op]!);
    if (typeof place === 'number' && isNear(place) && history.outcome[op] !== FAILED)
      entry(place, 'compaction', String(op), { write: op, change: `compact before ${place}` });
  }

  const after = startOf(history, focus.subscribe);
  const text = after === undefined ? 'subscribes to changes from now on' : `subscribes to changes after ${after}`;
  const start = entry(after ?? beforeAll, 'boundary', 'start');
  start.deliveries.push({ ...linkOf(history, focus.subscribe), text });
  const own = index.takes.filter(({ subscribe }) => subscribe === focus.subscribe);
  for (const take of own) {
    if (take !== own[0] && take !== own.at(-1) && !isNear(take.low, take.high)) continue;
    const reached = Math.max(take.reached, take.high);
    const link = linkOf(history, take.op);
    for (const [at, message] of messagesOf(history, take.op).entries()) {
      const reveals = take.op === focus.watch && at === focus.message;
      const isContradicted = take.op === focus.earlier?.watch && at === focus.earlier.message;
      const common = { ...link, message: take.earlier + at + 1, reveals, isContradicted };
      if ('events' in message) {
        const { length } = message.events;
        for (const [part, event] of message.events.entries()) {
          if (!isNear(event.position)) continue;
          const delivery = { ...common, text: describeChange(event) };
          change(event.position, event).deliveries.push(
            length > 1 ? { ...delivery, part: [part + 1, length] } : delivery,
          );
        }
        continue;
      }
      const delivery = { ...common, text: describeNotice(message) };
      if ('created' in message) start.deliveries.push(delivery);
      else if (!('progress' in message)) entry(reached, 'boundary', 'end').deliveries.push(delivery);
      else if (isNear(message.progress)) entry(message.progress, 'progress', '').deliveries.push(delivery);
    }
  }
  if (focus.message === undefined) {
    const last = own.findLast(({ op }) => op <= focus.watch);
    const place = last === undefined ? start.place : Math.max(last.reached, last.high);
    const silence = { ...linkOf(history, focus.watch), text: 'nothing more has arrived', reveals: true };
    entry(place, 'boundary', 'silence').deliveries.push(silence);
  }

  for (const { op, watcher, subscribe, low, high } of index.takes) {
    if (subscribe === focus.subscribe || !isNear(low, high)) continue;
    for (const message of messagesOf(history, op)) {
      for (const event of 'events' in message ? message.events : []) {
        if (!isNear(event.position)) continue;
        const { witnesses } = change(event.position, event);
        if (witnesses.every((it) => it.watcher !== watcher)) witnesses.push({ ...linkOf(history, op), watcher });
      }
    }
  }
  if (focus.position !== undefined && focus.key !== undefined) {
    const isKnown = [...entries.values()].some(({ place, key }) => place === focus.position && key === focus.key);
    if (!isKnown) entry(focus.position, 'change', '', { key: focus.key, change: `a change of ${focus.key}` });
  }
  return [...entries.values()].sort((a, b) => a.place - b.place || types.indexOf(a.type) - types.indexOf(b.type));
}
