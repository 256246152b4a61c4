/**
 * Writers change a few keys while watchers come and go. Feeds go wrong at their boundaries, so compactions and
 * subscriptions aim at recent positions and their neighbours.
 */
import type { Value } from '../../../checkers/history/operation.ts';
import { fieldsIn } from '../../../system-under-test/contract/json.ts';
import type { Subscribe, WatchGuarantees } from '../../../system-under-test/contract/watch.ts';
import { exponential, integer, pick, type Random } from '../../support/random.ts';
import { nsPerMs } from '../../support/time.ts';
import type { ClientOperation, Completed, Context, Generator } from '../generator/generator.ts';
import { isLastMessage, keys, messagesOf, prefixes, subscription, watcherCount } from './watchers.ts';

export interface WatchLoadSettings {
  /** Makes the written values differ from those of another load. */
  readonly series: string;
  readonly nodes: readonly string[];
  readonly guarantees: WatchGuarantees;
  readonly deletes: boolean;
  readonly compactions: boolean;
  readonly progress: boolean;
  readonly slowReaders: boolean;
}

/** At a low rate, watchers and compactions are always due, and would leave no room for writes. */
const minWriteShare = 0.5;
const takeIntervalMs = 60;
/** The first half of the watchers keep their subscriptions through faults. The others soon replace them. */
const lifetimeMs = { steady: 20_000, restless: 400 };
/** Long enough for a server to serve the subscriptions that aim at one compaction before the next. */
const compactionIntervalMs = 700;
const pause = { probability: 0.015, minMs: 300, maxMs: 3000 };
const recentCount = 8;

interface WatcherState {
  readonly isOpen: boolean;
  readonly prefix: string;
  /** Infinite while an operation is pending. */
  readonly dueNs: number;
  /** When it is due after that operation. */
  readonly thenNs: number;
  readonly replaceNs: number;
}

interface State {
  readonly written: number;
  /** The highest positions that have been seen, ascending. */
  readonly recent: readonly number[];
  readonly compacted: number | undefined;
  readonly compactNs: number;
  readonly watchers: readonly WatcherState[];
}

type Step = readonly [ClientOperation, State];

export function watchLoad(settings: WatchLoadSettings): Generator {
  const go = (state: State): Generator => ({
    next(context) {
      const due = context.random() < minWriteShare ? undefined : dueStep(state, settings, context);
      const [operation, after] = due ?? write(state, settings, context.random);
      return { kind: 'operation', worker: context.free[0]!, operation, rest: go(after) };
    },
    update: (completed) => go(updated(state, completed)),
  });
  const watcher = { isOpen: false, prefix: prefixes[0], dueNs: 0, thenNs: 0, replaceNs: 0 };
  return go({
    written: 0,
    recent: [],
    compacted: undefined,
    compactNs: 0,
    watchers: Array(watcherCount).fill(watcher),
  });
}

function write(state: State, { series, deletes }: WatchLoadSettings, random: Random): Step {
  let { written } = state;
  const fresh = (): Value => (series === '' ? ++written : `${series}${++written}`);
  const roll = random();
  const first = integer(random, 0, keys.length);
  let operation: ClientOperation;
  if (roll < 0.15) {
    const chosen = Array.from({ length: integer(random, 2, 5) }, (_, at) => keys[(first + at) % keys.length]!);
    operation = { f: 'batch', value: chosen.map((key) => [key, deletes && random() < 0.25 ? null : fresh()]) };
  } else if (roll < 0.4 && deletes) operation = { f: 'delete', key: keys[first]! };
  else operation = { f: 'put', key: keys[first]!, value: fresh() };
  return [operation, { ...state, written }];
}

/** The operation that has been due for the longest time, if any is. */
function dueStep(state: State, settings: WatchLoadSettings, context: Context): Step | undefined {
  const times = state.watchers.map(({ dueNs }) => dueNs);
  const firstNs = Math.min(...times);
  const latest = state.recent.at(-1) ?? 0;
  const mayCompact = settings.compactions && latest > (state.compacted ?? 0);
  if (mayCompact && state.compactNs <= Math.min(firstNs, context.nowNs)) return compact(state, context);
  return firstNs <= context.nowNs ? act(state, times.indexOf(firstNs), settings, context) : undefined;
}

function compact(state: State, { random, nowNs }: Context): Step {
  const { recent, compacted = 0 } = state;
  const position = random() < 0.7 ? near(pick(random, recent), random) : integer(random, compacted, recent.at(-1)!);
  const value = Math.min(Math.max(position, compacted + 1), recent.at(-1)!);
  const compactNs = nowNs + (0.5 + random()) * compactionIntervalMs * nsPerMs;
  return [
    { f: 'compact', value },
    { ...state, compactNs },
  ];
}

function act(state: State, watcher: number, settings: WatchLoadSettings, { random, nowNs }: Context): Step {
  const current = state.watchers[watcher]!;
  const inNs = (ms: number): number => nowNs + ms * nsPerMs;
  const pending = (changes: Partial<WatcherState>): State => ({
    ...state,
    watchers: state.watchers.with(watcher, { ...current, dueNs: Number.POSITIVE_INFINITY, ...changes }),
  });
  if (current.isOpen) {
    const isLast = current.replaceNs <= nowNs;
    const pauses = !isLast && settings.slowReaders && random() < pause.probability;
    const waitMs = isLast ? 0 : pauses ? integer(random, pause.minMs, pause.maxMs) : takeIntervalMs;
    const operation = { f: 'watch', value: { watcher, ...(pauses && { pause: true }) } };
    return [operation, pending({ isOpen: !isLast, thenNs: inNs(waitMs) })];
  }
  const isSteady = watcher < watcherCount / 2;
  const after = isSteady || random() < 0.25 ? 'last' : start(state, random);
  const prefix = after === 'last' ? current.prefix : pick(random, [prefixes[0], ...prefixes]);
  const request: Subscribe = { watcher, after, ...(settings.progress && random() < 0.4 && { progress: true }) };
  const node = settings.nodes.length === 0 ? {} : { node: pick(random, settings.nodes) };
  const replaceNs = inNs(2 * takeIntervalMs + exponential(random) * lifetimeMs[isSteady ? 'steady' : 'restless']);
  return [
    { ...subscription(request, settings.guarantees, prefix), ...node },
    pending({ isOpen: true, prefix, replaceNs, thenNs: inNs(takeIntervalMs) }),
  ];
}

const near = (position: number, random: Random): number => position + pick(random, [-1, 0, 0, 1]);

/** Chooses the first position to be delivered, and returns the one before it. That is never one of the future. */
function start({ recent, compacted }: State, random: Random): number | null {
  const latest = recent.at(-1);
  const roll = random();
  if (latest === undefined || roll < 0.15) return null;
  const oldest = compacted ?? Math.max(0, latest - 200);
  const first = near(roll < 0.5 ? oldest : roll < 0.8 ? pick(random, recent) : integer(random, oldest, latest), random);
  return Math.max(0, Math.min(first - 1, latest));
}

function updated(state: State, completed: Completed): State {
  const { operation, type, result } = completed;
  if (operation.f === 'compact') return type === 'ok' ? { ...state, compacted: operation.value as number } : state;
  if (operation.f !== 'watch' && operation.f !== 'subscribe')
    return typeof result === 'number' ? withPosition(state, result) : state;
  const watcher = fieldsIn(operation.value).watcher as number;
  const current = state.watchers[watcher]!;
  const messages = messagesOf(completed);
  const isOpen = current.isOpen && !messages.some(isLastMessage);
  const next = { ...state, watchers: state.watchers.with(watcher, { ...current, isOpen, dueNs: current.thenNs }) };
  // Some systems report positions only to watchers.
  const last = messages.findLast((message) => 'events' in message)?.events.at(-1);
  return last === undefined ? next : withPosition(next, last.position);
}

const withPosition = (state: State, position: number): State =>
  position > (state.recent.at(-1) ?? -1)
    ? { ...state, recent: [...state.recent, position].slice(-recentCount) }
    : state;
