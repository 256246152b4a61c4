/** Decides whether a feed without anomalies has delivered enough for a pass, and notes what remains unchecked. */
import type { Notes } from '../../framework/notes.ts';
import { type History, NEVER, OK } from '../../history/history.ts';
import { isFinal } from '../common/final-reads.ts';
import { type Delivery, describeEvent, type FeedContext, positionOf } from './delivery.ts';
import type { Subscription } from './feed-history.ts';
import type { Change } from './known-log.ts';
import { getOrAdd } from './lookups.ts';

interface Watcher {
  readonly subscriptions: Subscription[];
  hasEvents: boolean;
  /** A change that one of its subscriptions had to deliver, while it has no events. */
  due?: Change | undefined;
  hasFinalWrite: boolean;
  /** Whether its latest subscription could have delivered a final write. */
  awaitsFinalWrite: boolean;
  isEstablished: boolean;
}

export class Coverage {
  /** The acknowledged changes of the final phase. */
  readonly finalChanges: readonly Change[];
  private readonly context: FeedContext;
  /** With any outcome. */
  private readonly finalAttempts: readonly Change[];
  private readonly watchers = new Map<number, Watcher>();
  private readonly delivered = new Set<Change>();
  /** Final subscriptions from the start of the feed that neither reached its end nor were cancelled. */
  private readonly partialReads: number[] = [];

  constructor(context: FeedContext) {
    const { history, log } = context;
    this.context = context;
    this.finalAttempts = log.writes.filter(({ op }) => isFinal(history, op)).flatMap(({ changes }) => changes);
    this.finalChanges = this.finalAttempts.filter(({ write, isKnown }) => isKnown && history.outcome[write!.op] === OK);
  }

  /** Must be called for the subscriptions in the order of the history. */
  add(delivery: Delivery): void {
    const { subscription, delivered, establishedAt } = delivery;
    const { prefix, after, end } = subscription;
    const watcher = getOrAdd(this.watchers, subscription.watcher, () => ({
      subscriptions: [],
      hasEvents: false,
      hasFinalWrite: false,
      awaitsFinalWrite: false,
      isEstablished: false,
    }));
    watcher.subscriptions.push(subscription);
    watcher.hasEvents ||= delivered.size > 0;
    if (!watcher.hasEvents && end === undefined) watcher.due ??= this.dueChange(delivery);
    const hasFinalWrite = this.finalAttempts.some((change) => delivered.has(change));
    const isReread = watcher.hasFinalWrite && after === 0 && isFinal(this.context.history, subscription.op);
    if (isReread && !hasFinalWrite && !end?.isCancelled) this.partialReads.push(subscription.op);
    watcher.hasFinalWrite ||= hasFinalWrite;
    watcher.isEstablished = after !== null || establishedAt !== NEVER;
    watcher.awaitsFinalWrite =
      end !== undefined ||
      !watcher.isEstablished ||
      this.finalChanges.some((change) => change.key.startsWith(prefix) && delivery.covers(change));
    if (this.finalAttempts.length === 0) for (const change of delivered.keys()) this.delivered.add(change);
  }

  /** Why the history cannot pass, if it cannot. `finalWatchers` have an operation in the final phase. */
  doubt(finalWatchers: ReadonlySet<number>, notes: Notes): string | undefined {
    const all = [...this.watchers.values()];
    if (!all.some(({ hasEvents }) => hasEvents))
      return `no events were delivered${commonEnd(all.flatMap(({ subscriptions }) => subscriptions))}`;
    if (this.finalAttempts.length === 0) return this.doubtWithoutFinalWrite(notes);
    if (this.finalChanges.length === 0) return 'no final write was acknowledged';
    for (const op of this.partialReads)
      notes.add('partial read', () => ['the final read of the whole feed did not reach its end', op]);
    for (const number of finalWatchers)
      if (!this.watchers.has(number)) return `watcher ${number} received no final write: it has no subscription`;
    for (const [number, watcher] of this.watchers) {
      if (watcher.hasFinalWrite) continue;
      if (watcher.awaitsFinalWrite && finalWatchers.has(number))
        return `watcher ${number} received no final write${whyUnserved(watcher, this.context.history)}`;
      const why = finalWatchers.has(number) ? 'none is due to its subscription' : 'it has no final operation';
      notes.add('no final write', () => [
        `watcher ${number} was not checked for a final write, because ${why}`,
        watcher.subscriptions.at(-1)!.op,
      ]);
    }
    return all.some(({ hasFinalWrite }) => hasFinalWrite) ? undefined : 'no watcher received a final write';
  }

  private doubtWithoutFinalWrite(notes: Notes): string | undefined {
    const { writes } = this.context.log;
    for (const [number, { hasEvents, due }] of this.watchers)
      if (!hasEvents && due !== undefined)
        return `watcher ${number} received no event, although its subscription was open and covers ${describeEvent(due, positionOf(due))}`;
    notes.add('no final phase', () => [
      'no write is marked as final, so a subscription that stops delivering is not detected',
      writes.at(-1)!.op,
    ]);
    for (const { op, changes } of writes) {
      const unseen = changes.find((change) => change.isKnown && !this.delivered.has(change));
      if (unseen !== undefined)
        notes.add('unseen', () => [`no watcher received ${describeEvent(unseen, positionOf(unseen))}`, op]);
    }
    return undefined;
  }

  /** A change that the subscription covers, and that was made before its last read or, if it has none, at any time. */
  private dueChange(delivery: Delivery): Change | undefined {
    const { history, log, budget } = this.context;
    const { prefix, watches } = delivery.subscription;
    const last = watches.at(-1);
    const isDue = (change: Change): boolean => {
      budget.step();
      const isMade = last === undefined || (change.write !== undefined && history.precedes(change.write.op, last));
      return isMade && delivery.covers(change);
    };
    for (const { changes } of log.keysWith(prefix)) {
      const due = changes.find(isDue);
      if (due !== undefined) return due;
    }
    return undefined;
  }
}

function whyUnserved({ subscriptions, isEstablished }: Watcher, history: History): string {
  const { end, guarantees } = subscriptions.at(-1)!;
  if (end === undefined)
    return isEstablished
      ? `, and its subscription was not read for ${guarantees.withinMs} ms after one`
      : ', and no message shows that its subscription was established';
  return commonEnd(subscriptions.filter(({ op, watches }) => isFinal(history, watches.at(-1) ?? op)));
}

/** `; 7 of 9 subscriptions ended with "connection refused"` */
function commonEnd(subscriptions: readonly Subscription[]): string {
  const ends = subscriptions.flatMap(({ end }) =>
    end === undefined ? [] : [`${end.isCancelled ? 'were cancelled' : 'ended'} with ${JSON.stringify(end.reason)}`],
  );
  const [common] = [...Map.groupBy(ends, (end) => end).values()].sort((a, b) => b.length - a.length);
  return common === undefined ? '' : `; ${common.length} of ${subscriptions.length} subscriptions ${common[0]}`;
}
