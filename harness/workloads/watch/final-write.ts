/**
 * After healing, one write must reach the watchers of the load, and a new watcher on every node. Then one watcher reads the
 * feed from its start.
 */
import type { WatchGuarantees } from '../../../system-under-test/contract/watch.ts';
import { nsPerMs } from '../../support/time.ts';
import type { ClientOperation, Completed, Generator } from '../generator/generator.ts';
import { isLastMessage, keys, messagesOf, prefixes, subscription, watcherCount } from './watchers.ts';

/** A watcher whose subscription ends subscribes again, and gets another write. */
const maxRounds = 3;
const maxWriteAttempts = 20;
const intervalMs = 100;
/** The time for a subscription to be established. */
const connectMs = 500;
const maxRereadMs = 10_000;

/** Yields operations, which give their outcome, and delays in milliseconds. */
type Script<Result> = globalThis.Generator<ClientOperation | number, Result, Completed>;

export const finalWrite = (nodes: readonly string[], guarantees: WatchGuarantees, withinMs: number): Generator =>
  oneAtATime(rounds(nodes, guarantees, withinMs));

function* rounds(nodes: readonly string[], guarantees: WatchGuarantees, withinMs: number): Script<void> {
  let watchers = Array.from({ length: watcherCount + nodes.length }, (_, watcher) => watcher);
  for (let round = 0; round < maxRounds && watchers.length > 0; round++) {
    for (const watcher of watchers) {
      if (!messagesOf(yield take(watcher)).some(isLastMessage)) continue;
      const node = nodes[watcher % nodes.length]!;
      yield { ...subscription({ watcher, after: 'last' }, guarantees, prefixes[0]), node };
    }
    yield connectMs;
    const ended: number[] = [];
    for (const watcher of watchers) if (messagesOf(yield take(watcher)).some(isLastMessage)) ended.push(watcher);
    const value = yield* write(nodes, round);
    if (value === undefined) return;
    const open = watchers.filter((watcher) => !ended.includes(watcher));
    watchers = [...ended, ...(yield* awaitValue(open, value, withinMs))];
    if (watchers.length === 0 && guarantees.resumable !== false) yield* reread(value, guarantees);
  }
}

/** Exposes the loss of old changes. A server that has compacted them cancels the subscription. */
function* reread(lastValue: string, guarantees: WatchGuarantees): Script<void> {
  const watcher = 0;
  yield subscription({ watcher, after: 0 }, guarantees, prefixes[0]);
  yield* awaitValue([watcher], lastValue, maxRereadMs);
  // A pause exempts the subscription from `withinMs`, which is not meant for a backlog of the whole run.
  yield { f: 'watch', value: { watcher, pause: true } };
}

const take = (watcher: number): ClientOperation => ({ f: 'watch', value: { watcher } });

/** Returns the value that was acknowledged. */
function* write(nodes: readonly string[], round: number): Script<string | undefined> {
  for (let attempt = 0; attempt < maxWriteAttempts; attempt++) {
    const value = `final${round * maxWriteAttempts + attempt + 1}`;
    const { type } = yield { f: 'put', key: keys[0], value, node: nodes[attempt % nodes.length]! };
    if (type === 'ok') return value;
    yield intervalMs;
  }
  return undefined;
}

/** Returns the watchers whose subscriptions ended without the value. */
function* awaitValue(watchers: readonly number[], value: string, withinMs: number): Script<number[]> {
  const waiting = new Set(watchers);
  const ended: number[] = [];
  for (let waitedMs = 0; waiting.size > 0 && waitedMs <= withinMs; waitedMs += intervalMs) {
    yield intervalMs;
    for (const watcher of waiting) {
      const messages = messagesOf(yield take(watcher));
      const hasValue = messages.some((it) => 'events' in it && it.events.some((event) => event.value === value));
      if (hasValue || messages.some(isLastMessage)) waiting.delete(watcher);
      if (!hasValue && !waiting.has(watcher)) ended.push(watcher);
    }
  }
  return ended;
}

/** Unlike other generators, the result can be run only once. */
function oneAtATime(script: Script<void>): Generator {
  const pending: Generator = {
    next: () => ({ kind: 'wait', rest: pending }),
    update: (completed) => at(script.next(completed)),
  };
  const at = (step: ReturnType<typeof script.next>, untilNs?: number): Generator => ({
    next(context) {
      if (step.done) return { kind: 'done' };
      if (typeof step.value !== 'number')
        return { kind: 'operation', worker: context.free[0]!, operation: step.value, rest: pending };
      const dueNs = untilNs ?? context.nowNs + step.value * nsPerMs;
      if (dueNs > context.nowNs) return { kind: 'wait', untilNs: dueNs, rest: at(step, dueNs) };
      return at(script.next()).next(context);
    },
    update() {
      return this;
    },
  });
  return at(script.next());
}
