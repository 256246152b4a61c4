/**
 * Changes that share a position. A subscription starts after all of them, so a watcher that has received only some loses
 * the others when it resumes.
 */
import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { type Delivery, describeEvent, type FeedContext, firstFrom, isBefore } from './delivery.ts';
import type { Change, LogWrite } from './known-log.ts';
import { getOrAdd } from './lookups.ts';

interface Resumption {
  /** The subscription whose last event gave the watcher its position. */
  readonly origin: Delivery;
  /** The changes at that position that later subscriptions replayed, or that were reported as lost. */
  readonly received: Set<Change>;
}

export class SharedPositions {
  private readonly context: FeedContext;
  private readonly skipped: Skipped;
  private readonly notes: Notes;
  /** In order of invocation. */
  private readonly writesAt = new Map<number, LogWrite[]>();
  private readonly watchers = new Map<number, Resumption>();
  private hasSharedWrites = false;

  constructor(context: FeedContext, skipped: Skipped, notes: Notes) {
    this.context = context;
    this.skipped = skipped;
    this.notes = notes;
    for (const write of context.log.writes) {
      if (write.position === undefined || write.isVoid || !write.ownsPosition) continue;
      const writes = getOrAdd(this.writesAt, write.position, () => []);
      if (writes.push(write) !== 2) continue;
      this.hasSharedWrites = true;
      notes.add('shared position', () => [
        `separate writes share position ${write.position}, so a watcher that resumes there may miss one`,
        write.op,
      ]);
    }
  }

  /** Must be called for the subscriptions in the order of the history. */
  check(delivery: Delivery): void {
    const { watcher, after, isIncomplete } = delivery.subscription;
    if (this.watchers.get(watcher)?.origin.lastPosition !== after) this.watchers.delete(watcher);
    if (after !== null) this.checkStart(delivery, after);
    if (this.hasSharedWrites) this.checkOrder(delivery);
    if (isIncomplete) this.watchers.delete(watcher);
    else if (delivery.lastPosition !== undefined) this.watchers.set(watcher, { origin: delivery, received: new Set() });
  }

  private checkStart(delivery: Delivery, after: number): void {
    const { op, watcher, prefix, guarantees } = delivery.subscription;
    const { origin, received } = this.watchers.get(watcher) ?? {};
    const atStart = this.writesAt.get(after) ?? [];
    for (const change of atStart.flatMap(({ changes }) => changes)) {
      this.context.budget.step();
      if (!change.isKnown || !change.key.startsWith(prefix)) continue;
      if (origin?.delivered.has(change) || received?.has(change)) continue;
      const later = firstFrom(delivery.marksOrderedWith(change.key), after);
      const replay = delivery.replayed.get(change);
      if (replay !== undefined && (later === undefined || !isBefore(later.place, replay))) {
        received?.add(change);
        continue;
      }
      const isDue = origin !== undefined && change.key.startsWith(origin.subscription.prefix) && origin.covers(change);
      const rivals = atStart.filter((write) => write !== change.write && isOrderedWith(write, change, delivery));
      const isCutBatch = isDue && change.write!.changes.some((part) => origin.delivered.has(part));
      const isSeen = isDue && rivals.some(({ changes }) => changes.some((other) => origin.delivered.has(other)));
      const missed = describeEvent(change, after);
      if (isSeen && later !== undefined && !guarantees.latestOnly) {
        const what = `never received ${missed}: it resumed there after the event of another write with the same position`;
        delivery.report('lost-event', later.place, what, change, origin.marksOrderedWith(change.key).at(-1)?.place);
        received?.add(change);
      } else if (isCutBatch && !guarantees.atomic) {
        this.notes.add('cut batch', () => [
          `watcher ${watcher} resumed in the middle of a batch and never received ${missed}, which "atomic": false allows`,
          op,
        ]);
      } else if (
        rivals.length > 0 &&
        // Until a later event arrives, a feed with duplicates may still replay the change.
        (later !== undefined || !guarantees.duplicates) &&
        (isSeen || this.isReused(atStart))
      )
        this.cannotCheck(`whether watcher ${watcher} missed a change when it subscribed`, rivals[0]!, change.write!);
    }
  }

  /** Positions cannot show that such changes were swapped, or that the earlier one was delivered for the later. */
  private checkOrder(delivery: Delivery): void {
    const { history, budget } = this.context;
    const { watcher, guarantees } = delivery.subscription;
    const earlier = new Map<string, LogWrite>();
    for (const change of delivery.delivered.keys()) {
      budget.step();
      const { write, key } = change;
      const writes = write?.ownsPosition ? this.writesAt.get(write.position!) : undefined;
      if (write === undefined || writes === undefined || writes.length < 2) continue;
      const group = guarantees.order === 'total' ? `${write.position}` : `${write.position} ${key}`;
      const other = earlier.get(group);
      if (other === undefined || write.op > other.op) earlier.set(group, write);
      else if (history.precedes(write.op, other.op))
        this.cannotCheck(`the order of the events of watcher ${watcher}`, write, other);
      if (!guarantees.latestOnly || delivery.marksOfKey(key).at(-1)?.position !== write.position) continue;
      const isMissing = (it: Change): boolean => it.key === key && it.isKnown && !delivery.delivered.has(it);
      const isConfirmed = firstFrom(delivery.notifications, change.low) !== undefined;
      const newest = writes.findLast(({ changes }) => changes.some((it) => it.key === key))!;
      if (history.precedes(write.op, newest.op) && newest.changes.some(isMissing) && isConfirmed)
        this.cannotCheck(`whether watcher ${watcher} received the latest change of ${key}`, write, newest);
    }
  }

  /** Whether a write got a position that had been reached before it began, unlike the writes of a group commit. */
  private isReused(writes: readonly LogWrite[]): boolean {
    const last = writes.at(-1)!;
    return this.context.log.reachedBefore(last.op) >= last.position!;
  }

  private cannotCheck(what: string, ...writes: readonly [LogWrite, LogWrite]): void {
    const [first, second] = writes.map(({ op }) => this.context.history.index(op)).sort((a, b) => a - b);
    this.skipped.partly(
      `cannot check ${what}: expected a new position for each write, but those at index ${first} and ${second} both have ${writes[0].position}`,
    );
  }
}

const isOrderedWith = ({ changes }: LogWrite, { key }: Change, { subscription }: Delivery): boolean =>
  subscription.guarantees.order === 'total' || changes.some((change) => change.key === key);
