import type { Checker } from '../../checker.ts';
import { CannotCheck } from '../../framework/budget.ts';
import { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import type { Violations } from '../../framework/violations.ts';
import { ABSENT, type History, NEVER, OK } from '../../history/history.ts';
import type { ViolationKind } from '../../traits.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import type { WatchAnomaly } from './anomaly.ts';
import { Coverage } from './coverage.ts';
import { Delivery, type FeedContext, type Found } from './delivery.ts';
import { parseSubscriptions } from './feed-history.ts';
import { KnownLog } from './known-log.ts';
import { checkMissing } from './missing-events.ts';
import { SharedPositions } from './shared-positions.ts';

/** `culprit` is what is wrong with the event. */
const anomalyKind = (kind: string, headline: string, culprit: string): ViolationKind => ({
  kind,
  headline,
  what: 'messages that show it',
  culprit,
});

const spec: PropertySpec = {
  name: 'watch',
  writes: ['put', 'delete', 'batch'],
  reads: ['compact', 'subscribe', 'watch'],
  keys: 'shared',
  summary: 'put, delete, batch, subscribe, watch: a change feed loses, repeats, reorders and invents no event',
  promise: 'a watch gets every change',
  promiseByKind: { 'invented-event': onlyWritten },
  prefixClosed: true,
  counterexample: 'watch',
  violations: {
    'invented-event': anomalyKind(
      'invented event',
      'A watcher received an event that matches no write',
      'matches no write',
    ),
    'lost-event': anomalyKind('lost event', 'A watcher missed an event', 'is missing'),
    'early-progress': anomalyKind('wrong progress', 'A progress notification overtook an event', 'comes too late'),
    'reordered-event': anomalyKind('reordered event', 'A watcher received events out of order', 'comes too late'),
    'duplicate-event': anomalyKind('duplicate event', 'A watcher received an event again', 'is a repeat'),
    'split-batch': anomalyKind('split batch', 'A batch did not arrive in one message', 'is apart from its batch'),
    'before-start': anomalyKind(
      'message before start',
      'A watcher received a message from before its start',
      'is before the start',
    ),
    'stalled-watch': anomalyKind('stalled watch', 'A write after healing did not reach a watcher', 'is overdue'),
  } satisfies Record<WatchAnomaly['kind'], ViolationKind>,
};

const maxAnomaliesPerKind = 10;

/**
 * Checks a change feed: each subscription delivers the changes of its prefix, in order, once, and without gaps.
 *
 * `put`, `delete` and `batch` (a list of `[key, value]`, where null deletes) have their position as the `result`, or true
 * if it is unknown. Values must be unique. `subscribe` has a prefix as its key, `{watcher, guarantees}` as its value and
 * `{after}` as its result. `watch` takes `{watcher}`, and its result lists the messages since the watcher's last operation:
 * `{events: [{position, key, value}]}`, `{progress}`, `{created}`, `{cancelled}` or `{ended}`.
 *
 * Reports lost, duplicate, reordered and invented events, split batches, early progress notifications, messages from
 * before the requested start, and writes of the final phase that an open subscription does not deliver in time. The
 * guarantees `order`, `duplicates`, `latestOnly`, `atomic` and `withinMs` relax these rules. A watcher that resumes at a
 * position of several writes must receive them all.
 *
 * Runs in O(n log n) time in the number of events, plus a binary search per subscription and key of its prefix.
 *
 * @example
 * import { readHistory, watch } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"put","key":"a","value":"x"}
 * {"process":0,"type":"ok","f":"put","key":"a","result":1}
 * {"process":0,"type":"invoke","f":"put","key":"a","value":"y"}
 * {"process":0,"type":"ok","f":"put","key":"a","result":2}
 * {"process":1,"type":"invoke","f":"subscribe","key":"a","value":{"watcher":0,"after":0}}
 * {"process":1,"type":"ok","f":"subscribe","key":"a","result":{"after":0}}
 * {"process":1,"type":"invoke","f":"watch","value":{"watcher":0}}
 * {"process":1,"type":"ok","f":"watch","result":[{"events":[{"position":2,"key":"a","value":"y"}]}]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(watch().check(read.history, limits).verdict.kind); // violation
 */
export const watch = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, { violations, skipped }) => {
    if (!history.invocationsKnown) throw new CannotCheck('expected invocations, but the history has only completions');
    budget.claim(400 * history.length);
    const notes = new Notes(history);
    const { subscriptions, finalWatchers } = parseSubscriptions(history, budget, skipped, notes);
    const log = new KnownLog(history, subscriptions, budget, skipped);
    const context: FeedContext = { history, log, budget, found: [] };
    const shared = new SharedPositions(context, skipped, notes);
    const coverage = new Coverage(context);
    const { finalChanges } = coverage;
    if (finalChanges.length > 0 && !history.timed) skipped.partly('expected times, to check the final writes');
    for (const { op } of log.writes)
      if (history.outcome[op] === OK && history.result[op] === ABSENT)
        notes.add('no result', () => ['a write has no "result", so only its events show its position', op]);
    let events = 0;
    for (const subscription of subscriptions) {
      const delivery = new Delivery(context, subscription);
      checkMissing(context, delivery, history.timed ? finalChanges : []);
      shared.check(delivery);
      coverage.add(delivery);
      events += delivery.eventCount;
    }
    const anomalies = record(history, context.found, violations);
    const doubt = violations.any ? undefined : coverage.doubt(finalWatchers, notes);
    const cancellations = subscriptions.filter(({ end }) => end?.isCancelled).length;
    const counts = { subscriptions: subscriptions.length, events, cancellations };
    const details = { ...counts, ...notes.details(), ...violations.details(history), anomalies };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: doubt === undefined ? pass : undecided(doubt), details };
  });

/** Adds the anomalies to the violations, earliest first, and returns the first ones of each kind. */
function record(history: History, found: Found[], violations: Violations): WatchAnomaly[] {
  const anomalies: WatchAnomaly[] = [];
  found.sort(
    (a, b) =>
      a.place.watch - b.place.watch ||
      (a.place.message ?? NEVER) - (b.place.message ?? NEVER) ||
      (a.position ?? 0) - (b.position ?? 0),
  );
  for (const { kind, subscription, place, what, position, key, write, earlier } of found) {
    const { op, watcher, prefix, after } = subscription;
    const why = `watcher ${watcher}, subscribed to ${prefix || 'all keys'}${after === null ? '' : ` after ${after}`}, ${what}`;
    const operations = [write, op, earlier?.watch, place.watch].filter((it) => it !== undefined);
    const before = violations.counts[kind] ?? 0;
    violations.add(kind, place.watch, () => ({ why, operations }));
    const isExcused = (violations.counts[kind] ?? 0) === before;
    if (isExcused || before >= maxAnomaliesPerKind) continue;
    anomalies.push({
      kind,
      why,
      watcher,
      subscribe: history.index(op),
      watch: history.index(place.watch),
      ...(place.message !== undefined && { message: place.message }),
      ...(position !== undefined && { position }),
      ...(key !== undefined && { key }),
      ...(write !== undefined && { write: history.index(write) }),
      ...(earlier !== undefined && { earlier: { watch: history.index(earlier.watch), message: earlier.message! } }),
    });
  }
  return anomalies;
}
