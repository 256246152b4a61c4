/** A change feed that uses every freedom of its guarantees, and mutations of its messages. */
import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { watch } from '../../../../checkers/index.ts';
import type { WatchEvent, WatcherMessage, WatchGuarantees } from '../../../../system-under-test/contract/watch.ts';
import type { Random } from '../../linearizability/random.ts';
import type { Simulator } from './simulator.ts';

export type Guarantees = Required<WatchGuarantees>;

/** An operation. Times are in milliseconds. */
export interface Call {
  readonly f: string;
  readonly key?: string;
  readonly value?: Value;
  readonly type: 'ok' | 'fail' | 'info';
  readonly result?: Value;
  readonly from: number;
  readonly to: number;
}

/** The events of one write. */
type Entry = readonly (WatchEvent & { readonly atMs: number })[];

const keys = ['a1', 'a2', 'b1'];
const finalMs = 2000;
const withinMs = 500;

export const allGuarantees: readonly Guarantees[] = Array.from({ length: 32 }, (_, bits) => ({
  order: bits & 1 ? 'per-key' : 'total',
  duplicates: (bits & 2) > 0,
  latestOnly: (bits & 4) > 0,
  atomic: (bits & 8) === 0,
  resumable: (bits & 16) === 0,
  withinMs,
}));

export const eventsOf = (calls: readonly Call[]): HistoryEvent[] =>
  calls
    .flatMap(({ type, result, from, to, ...call }, process) => {
      const common = { ...call, process, phase: from >= finalMs ? 'final' : 'load' };
      return [
        { ...common, type: 'invoke' as const, time: Math.round(from * 1e6) },
        { ...common, type, time: Math.round(to * 1e6), ...(result !== undefined && { result }) },
      ];
    })
    .sort((a, b) => a.time - b.time)
    .map((event, index) => ({ ...event, index }));

const plain = (entry: Entry): WatchEvent[] => entry.map(({ atMs, ...event }) => event);

function writes(random: Random): { calls: Call[]; log: Entry[] } {
  const calls = [] as Call[];
  const log = [] as Entry[];
  const present = new Set<string>();
  const tellsPositions = random.chance(0.6);
  let position = 0;
  let values = 0;
  for (const atMs of [...Array.from({ length: 16 }, (_, at) => 100 * (at + 2)), finalMs + 400]) {
    const isFinal = atMs > finalMs;
    const isBatch = !isFinal && random.chance(0.35);
    const chosen = isBatch ? keys.toSpliced(random.below(4), 1) : [isFinal ? 'a1' : random.pick(keys)];
    const pairs = chosen.map((key) => [key, !isFinal && random.chance(0.35) ? null : ++values] as const);
    const type = isFinal ? 'ok' : random.pick(['ok', 'ok', 'ok', 'ok', 'info', 'fail'] as const);
    const applies = type === 'ok' || (type === 'info' && random.chance(0.6));
    const changes = applies ? pairs.filter(([key, value]) => value !== null || present.has(key)) : [];
    if (changes.length > 0) {
      position += 1 + random.below(2);
      log.push(changes.map(([key, value]) => ({ position, key, value, atMs })));
    }
    for (const [key, value] of changes) value === null ? present.delete(key) : present.add(key);
    // As in etcd, a batch without effect returns the position of the previous write.
    const result = !tellsPositions || (isBatch || changes.length > 0 ? position : false);
    const [key, value] = pairs[0]!;
    calls.push({
      ...(isBatch ? { f: 'batch', value: pairs } : value === null ? { f: 'delete', key } : { f: 'put', key, value }),
      ...(type === 'ok' && { result }),
      type,
      from: atMs - 0.3 - random.below(150),
      // An indeterminate write may take effect after its client has given up.
      to: type === 'info' ? atMs - 0.2 : atMs + 0.4 + random.below(150),
    });
  }
  return { calls, log };
}

/** The messages for some consecutive writes. `old` ones may be repeated. */
function messagesFor(random: Random, due: Entry[], old: Entry[], guarantees: Guarantees): WatcherMessage[] {
  const isSuperseded = ({ key, position }: WatchEvent) =>
    due.flat().some((it) => it.key === key && it.position > position);
  const kept = due.map((entry) =>
    entry.filter((it) => !(guarantees.latestOnly && isSuperseded(it) && random.chance(0.7))),
  );
  const units: Entry[] = guarantees.atomic ? kept : kept.flat().map((event) => [event]);
  for (let swaps = guarantees.order === 'per-key' ? 2 * units.length : 0; swaps > 0; swaps--) {
    const at = random.below(units.length);
    const a = units[at]!;
    const b = units[at + 1];
    if (b?.every(({ key }) => !a.some((it) => it.key === key))) units.splice(at, 2, b, a);
  }
  if (guarantees.duplicates && old.length > 0 && random.chance(0.5))
    units.splice(random.below(units.length + 1), 0, random.pick(old));
  const messages: WatchEvent[][] = [];
  for (const unit of units) {
    if (messages.length === 0 || random.chance(0.7)) messages.push([]);
    messages.at(-1)!.push(...plain(unit));
  }
  return messages.map((events) => ({ events }));
}

const subscribe = (watcher: number, key: string, after: number | null, guarantees: Guarantees, from: number): Call => ({
  f: 'subscribe',
  key,
  value: { watcher, after, guarantees },
  result: { after },
  type: 'ok',
  from,
  to: from + 0.01,
});

const take = (watcher: number, result: readonly WatcherMessage[], from: number): Call => ({
  f: 'watch',
  value: { watcher },
  result,
  type: 'ok',
  from,
  to: from + 0.01,
});

function watcherCalls(
  random: Random,
  watcher: number,
  log: Entry[],
  guarantees: Guarantees,
  complete: boolean,
): Call[] {
  const calls: Call[] = [];
  const positionAt = (ms: number) => log.findLast(([first]) => first!.atMs <= ms)?.[0]?.position ?? 0;
  for (let now = 0.5 + random.below(600); now < finalMs + 300; now += 1 + random.below(50)) {
    const prefix = random.pick(['', 'a']);
    const mine = log.map((entry) => entry.filter(({ key }) => key.startsWith(prefix))).filter(({ length }) => length);
    const between = (low: number, high: number) => mine.filter(([it]) => it!.position > low && it!.position <= high);
    const after = guarantees.resumable && random.chance(0.7) ? random.below(positionAt(now) + 1) : null;
    calls.push(subscribe(watcher, prefix, after, guarantees, now));
    // The node may lag, or accept the subscription late.
    const acceptedMs = now + random.below(90);
    let cursor = after ?? positionAt(acceptedMs - random.below(200));
    let messages: WatcherMessage[] = complete || random.chance(0.5) ? [{ created: true }] : [];
    for (now = acceptedMs + 1; now < finalMs + 1400; now += 1 + random.below(400), messages = []) {
      const upTo = Math.max(cursor, positionAt(now - random.below(300)));
      messages.push(...messagesFor(random, between(cursor, upTo), between(0, cursor), guarantees));
      cursor = upTo;
      if (random.chance(0.3)) messages.push({ progress: cursor });
      const ends = (now < finalMs || !complete) && random.chance(0.2);
      if (ends) messages.splice(random.below(messages.length + 1));
      if (ends) messages.push(random.pick<WatcherMessage>([{ ended: 'closed' }, { cancelled: 'compacted' }]));
      calls.push(take(watcher, messages, now));
      if (ends) break;
    }
  }
  return calls;
}

export function legalFeed(random: Random, guarantees: Guarantees, complete: boolean): { calls: Call[]; log: Entry[] } {
  const { calls, log } = writes(random);
  for (const watcher of [0, 1]) calls.push(...watcherCalls(random, watcher, log, guarantees, complete));
  return { calls, log };
}

interface Mutation {
  readonly kind: string;
  readonly isAllowed?: (guarantees: Guarantees) => boolean;
  /** Changes the entries at `at` and `at + 1` of a perfect feed. Undefined if they are not suitable. */
  readonly apply: (a: WatchEvent[], b: WatchEvent[]) => readonly (WatchEvent[] | WatcherMessage)[] | undefined;
}

const sharesKey = (a: WatchEvent[], b: WatchEvent[]) => a.some(({ key }) => b.some((it) => it.key === key));
const isPut = (a: WatchEvent[]) => a.length === 1 && a[0]!.value !== null;
const progress = ([first]: WatchEvent[], offset = 0) => ({ progress: first!.position + offset });

export const mutations: Readonly<Record<string, Mutation>> = {
  drop: {
    kind: 'lost-event',
    isAllowed: ({ latestOnly }) => latestOnly,
    apply: (a, b) => (a.length === 1 && sharesKey(a, b) ? [b] : undefined),
  },
  repeat: { kind: 'duplicate-event', isAllowed: ({ duplicates }) => duplicates, apply: (a, b) => [a, b, a] },
  'swap within a key': {
    kind: 'reordered-event',
    isAllowed: ({ duplicates, latestOnly }) => duplicates && latestOnly,
    apply: (a, b) => (a.length === 1 && sharesKey(a, b) ? [b, a] : undefined),
  },
  'swap across keys': {
    kind: 'reordered-event',
    isAllowed: ({ order }) => order === 'per-key',
    apply: (a, b) => (sharesKey(a, b) ? undefined : [b, a]),
  },
  split: {
    kind: 'split-batch',
    isAllowed: ({ atomic }) => !atomic,
    apply: (a, b) => (a.length > 1 ? [a.slice(0, 1), a.slice(1), b] : undefined),
  },
  overtake: { kind: 'early-progress', apply: (a, b) => [a, progress(b), b] },
  'progress backwards': { kind: 'early-progress', apply: (a, b) => [a, b, progress(b), progress(b, -1)] },
  'unwritten value': { kind: 'invented-event', apply: (a, b) => [a, [{ ...a[0]!, value: 'unwritten' }], b] },
  'wrong key': { kind: 'invented-event', apply: (a, b) => (isPut(a) ? [a, [{ ...a[0]!, key: 'c' }], b] : undefined) },
  'wrong position': {
    kind: 'invented-event',
    apply: (a, b) => (isPut(a) ? [[{ ...a[0]!, position: 999 }], b] : undefined),
  },
  'before the start': { kind: 'before-start', isAllowed: ({ duplicates }) => duplicates, apply: (a, b) => [a, b] },
  stall: { kind: 'stalled-watch', apply: (a, b) => [a, b] },
};

/** A legal feed with two more watchers: one receives everything, and one the same with a mutation. */
export function mutatedFeed(random: Random, guarantees: Guarantees, name: string): Call[] {
  const { calls, log } = legalFeed(random, guarantees, true);
  const entries = log.map(plain);
  const at = random.below(Math.max(1, entries.length - 2));
  const changed = entries.length > 2 ? mutations[name]!.apply(entries[at]!, entries[at + 1]!) : undefined;
  if (changed === undefined) return mutatedFeed(random, guarantees, name);
  const mutated = [...entries.slice(0, at), ...changed, ...entries.slice(at + 2, name === 'stall' ? -1 : undefined)];
  const messages = (items: typeof mutated) => items.map((it) => (Array.isArray(it) ? { events: it } : it));
  const after = name === 'before the start' ? entries[0]![0]!.position : 0;
  return [
    ...calls,
    ...[subscribe(2, '', 0, guarantees, 3000), take(2, messages(entries), 3001)],
    ...[subscribe(3, '', after, guarantees, 3002), take(3, messages(mutated), 3003 + withinMs)],
  ];
}

export const watchSimulator: Simulator = {
  name: 'watch',
  checker: watch,
  defects: Object.keys(mutations),
  keys: 'in-values',
  run(random, { defect, complete }) {
    const guarantees = random.pick(allGuarantees);
    if (defect === undefined)
      return { events: eventsOf(legalFeed(random, guarantees, complete).calls), conclusive: true };
    const conclusive = !mutations[defect]!.isAllowed?.(guarantees);
    return { events: eventsOf(mutatedFeed(random, guarantees, defect)), conclusive };
  },
};
