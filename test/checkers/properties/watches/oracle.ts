/** The rules of a change feed, stated directly over all pairs of events. Shares no code with the checker. */
import type { Value } from '../../../../checkers/history/operation.ts';
import type { Subscribe, WatchEvent, WatcherMessage } from '../../../../system-under-test/contract/watch.ts';
import type { Call, Guarantees } from '../simulated/watches.ts';

/** An event, or a notification if it has no key. */
type Item = Partial<WatchEvent> & { position: number; call: Call; message: WatcherMessage };
type Known = { key: string; value: Value; position: number | undefined; write: Call | undefined };

const messagesOf = (call: Call) => call.result as readonly WatcherMessage[];
const itemsOf = (call: Call): Item[] =>
  messagesOf(call).flatMap((message): Item[] => {
    if ('events' in message) return message.events.map((event) => ({ ...event, call, message }));
    return 'progress' in message ? [{ position: message.progress, call, message }] : [];
  });
const pairsOf = ({ f, key, value = null }: Call) => (f === 'batch' ? value : [[key, value]]) as [string, Value][];
const has = (write: Call, { key, value }: Partial<Known>) => pairsOf(write).some(([k, v]) => k === key && v === value);
const isSame = (item: Item, { key, value, position }: Partial<Known>) =>
  item.key === key && item.value === value && item.position === position;
const mayDoNothing = (write: Call) => write.f === 'batch' && pairsOf(write).every(([, value]) => value === null);

export function isLegal(given: readonly Call[], guarantees: Guarantees): boolean {
  const calls = given.toSorted((a, b) => a.from - b.from);
  const writes = calls.filter(
    (it) => !['subscribe', 'watch'].includes(it.f) && it.type !== 'fail' && it.result !== false,
  );
  const all = calls.filter(({ f }) => f === 'watch').flatMap(itemsOf);
  const positions = new Map(
    writes.map((it) => [
      it,
      typeof it.result === 'number' ? it.result : all.find((item) => item.value !== null && has(it, item))?.position,
    ]),
  );
  const writeOf = (item: Item) => {
    const matching = writes.filter(
      (it) => has(it, item) && positions.get(it) === item.position && it.from < item.call.to,
    );
    return matching.find((it) => !mayDoNothing(it)) ?? matching[0];
  };
  const seen = all.filter((item, at) => item.key !== undefined && all.findIndex((it) => isSame(it, item)) === at);
  const unmatched = seen.filter((item) => writeOf(item) === undefined);
  for (const item of unmatched) {
    // The position belongs to a write that had not begun, so no other write can explain the event.
    if (writes.some((it) => has(it, item) && positions.get(it) === item.position && !mayDoNothing(it))) return false;
    const needed = unmatched.filter((it) => it.key === item.key && it.call.to <= item.call.to);
    const spare = writes.filter((it) => has(it, item) && positions.get(it) === undefined && it.from < item.call.to);
    if (item.value !== null || needed.length > spare.length) return false;
  }
  const known: Known[] = seen.map((item) => ({ ...(item as WatchEvent), write: writeOf(item) }));
  for (const [write, position] of positions)
    for (const [key, value] of pairsOf(write))
      if (
        value === null ? write.f === 'delete' && position !== undefined : write.type === 'ok' || position !== undefined
      )
        known.push({ key, value, position, write });
  const reachedBy = (ms: number) =>
    Math.max(
      -1,
      ...all.filter(({ call }) => call.to < ms).map(({ position }) => position),
      ...writes.filter((it) => it.type === 'ok' && it.to < ms).map((it) => positions.get(it) ?? -1),
    );
  const { order, duplicates, latestOnly, atomic, withinMs } = guarantees;
  const areOrdered = (a: { key?: string }, b: { key?: string }) => order === 'total' || a.key === b.key;
  const isAbove = (change: Known, position: number) =>
    change.position === undefined ? reachedBy(change.write!.from) >= position : change.position > position;
  const isUpTo = (change: Known, position: number): boolean =>
    change.position === undefined
      ? known.some(
          (it) =>
            it.position! <= position &&
            areOrdered(it, change) &&
            it.write !== undefined &&
            !mayDoNothing(it.write) &&
            it.write.from > change.write!.to,
        )
      : change.position <= position;
  // The bounds of a write without a position can contradict each other, and then prove nothing.
  const isAfterStart = (change: Known, start: number) => isAbove(change, start) && !isUpTo(change, start);

  return calls.every((subscribe) => {
    if (subscribe.f !== 'subscribe') return true;
    const { watcher, after } = subscribe.value as Subscribe & { after: number | null };
    const own = calls.filter(
      (it) => it.from > subscribe.from && (it.value as Subscribe | undefined)?.watcher === watcher,
    );
    const watches = own.filter((call) => !own.some((it) => it.f === 'subscribe' && it.from <= call.from));
    const isEnd = (message: WatcherMessage) => 'ended' in message || 'cancelled' in message;
    const received = watches.flatMap(itemsOf);
    if (received.some(({ key }) => key?.startsWith(subscribe.key!) === false)) return false;
    const items = received.filter(
      ({ key, position }) => after === null || position > after - (key === undefined ? 1 : 0),
    );
    if (items.length < received.length && !duplicates && after! <= reachedBy(subscribe.from)) return false;
    const established = watches.find((call) => messagesOf(call).some((it) => !isEnd(it)));
    const covers = (change: Known) => {
      if (!change.key.startsWith(subscribe.key!)) return false;
      if (after !== null) return isAfterStart(change, after);
      if (change.write && !mayDoNothing(change.write) && established && change.write.from > established.to) return true;
      const first = items.find((it, at) => (it.key === undefined ? at === 0 : areOrdered(it, change)));
      return !duplicates && first !== undefined && isAfterStart(change, first.position);
    };
    const delivers = (some: Item[], change: Known) =>
      some.some((it) => isSame(it, change) || (latestOnly && it.key === change.key && !isAbove(change, it.position)));

    for (const [at, item] of items.entries()) {
      const before = items.slice(0, at);
      const notified = before.filter(({ key }) => key === undefined);
      if (item.key === undefined) {
        const binding = order === 'total' && atomic && !latestOnly && !duplicates ? before : notified;
        if (binding.some(({ position }) => position > item.position)) return false;
        if (known.some((it) => covers(it) && isUpTo(it, item.position) && !delivers(latestOnly ? before : items, it)))
          return false;
        continue;
      }
      const isPassed = (it: Known) =>
        areOrdered(it, item) && isUpTo(it, item.position - (it.position === undefined ? 0 : 1));
      if (!latestOnly && known.some((it) => covers(it) && isPassed(it) && !delivers(items, it))) return false;
      const change = known.find((it) => isSame(item, it))!;
      const isRepeat = before.some((it) => isSame(it, item));
      if (isRepeat && !duplicates) return false;
      if (duplicates && (!covers(change) || delivers(before, change))) continue;
      if (notified.some(({ position }) => position >= item.position)) return false;
      if (before.some((it) => it.key !== undefined && areOrdered(it, item) && it.position > item.position))
        return false;
      for (const sibling of atomic ? known : []) {
        if (
          sibling.write !== change.write ||
          sibling.position !== change.position ||
          !sibling.key.startsWith(subscribe.key!)
        )
          continue;
        const first = items.find((it) => isSame(it, sibling));
        const isStale = duplicates && first !== undefined && delivers(items.slice(0, items.indexOf(first)), sibling);
        if (first === undefined ? !latestOnly : first.message !== item.message && !isStale) return false;
      }
    }
    const final = known.find(({ write }) => write === writes.at(-1))!;
    const deadline = watches.find(({ from }) => from >= Math.max(final.write!.to, subscribe.to) + withinMs);
    if (deadline === undefined || messagesOf(deadline).some(isEnd) || !covers(final)) return true;
    return delivers(
      items.filter(({ call }) => call.from <= deadline.from),
      final,
    );
  });
}
