import type { Budget } from '../../framework/budget.ts';
import { ofKey } from '../../framework/keyed.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import type { Violations } from '../../framework/violations.ts';
import { ABSENT, FAILED, type History, OK, UNKNOWN } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, ValueTable } from '../../history/tables/values.ts';
import { isWrittenAndUnread, readStartOf } from '../common/final-reads.ts';
import { QueueEnd } from './queue-end.ts';
import { dequeuedBy, drainedBy, enqueuedBy, indicatesEmptyQueue } from './queue-operations.ts';

/** Collects the results. `recovered` counts dequeued elements whose enqueue was indeterminate. */
export interface QueueFindings {
  readonly breaches: Violations;
  readonly notes: Notes;
  readonly tally: Record<'attempted' | 'acknowledged' | 'out' | 'lost' | 'duplicated' | 'recovered', number>;
}

/** The operations on one element, identified by row. */
interface Item {
  /** Its acknowledged enqueues, with their completion positions. */
  readonly acknowledged: { readonly op: number; readonly at: number }[];
  /** The number of its indeterminate enqueues. */
  unknown: number;
  /** An enqueue that failed. */
  failed: number;
  /** The start of the first enqueue that may have taken effect. */
  startedAt: number;
  /** The operations that dequeued it, in invocation order, and the first of them to complete. */
  readonly takes: number[];
  firstDequeue: number;
}

/** The enqueues and dequeues of one queue. */
export class QueueHistory {
  private readonly history: History;
  private readonly key: number;
  private readonly table = new ValueTable();
  private readonly items: Item[] = [];
  private readonly end: QueueEnd;
  /** The number of indeterminate dequeues; infinite after an indeterminate drain. */
  private mayHaveTaken = 0;
  /** The operation that proves the queue empty. */
  readonly emptiedBy: number;

  constructor(
    history: History,
    key: number,
    operations: Int32Array,
    { budget, skipped }: { readonly budget: Budget; readonly skipped: Skipped },
    initial: readonly Value[],
  ) {
    this.history = history;
    this.key = key;
    this.end = new QueueEnd(history);
    for (const value of initial) this.enter(this.item(value), ABSENT, -1, -1);
    const [enqueue, dequeue, drain] = ['enqueue', 'dequeue', 'drain'].map((name) => history.names.find(name));
    const note = (op: number): void => {
      if (history.f[op] === enqueue) this.recordEnqueue(op);
      else if (history.f[op] === dequeue) this.recordDequeue(op);
      else if (history.f[op] === drain) this.recordDrain(op, budget);
    };
    for (const op of operations) {
      budget.step();
      skipped.operation(op, note);
    }
    for (const { acknowledged, takes } of this.items) {
      // Equal elements are interchangeable: n copies were enqueued before the nth take.
      const enqueuedAt = acknowledged.map(({ at }) => at).sort((a, b) => a - b);
      for (const [copy, at] of enqueuedAt.slice(0, takes.length).entries()) this.end.recordResidence(at, takes[copy]!);
    }
    this.emptiedBy = this.end.proof();
  }

  /** The reason for an undecided verdict if this queue was written but never read. */
  unread(operations: Int32Array): string | undefined {
    const isUnread =
      this.emptiedBy === ABSENT && isWrittenAndUnread(this.history, operations, ['enqueue'], ['dequeue', 'drain']);
    return isUnread ? `the queue${ofKey(this.history, this.key)} was written and never read` : undefined;
  }

  /** Records violations and notes. Returns the reason for an undecided verdict, if any. */
  check({ breaches, notes, tally }: QueueFindings): string | undefined {
    const emptyAt = this.emptiedBy === ABSENT ? -1 : readStartOf(this.history, this.emptiedBy);
    const missing: { readonly id: number; readonly op: number }[] = [];
    let waiting: string | undefined;
    for (const [id, item] of this.items.entries()) {
      const { acknowledged, unknown, failed } = item;
      const out = item.takes.length;
      const attempts = acknowledged.length + unknown;
      tally.attempted += attempts + (failed === ABSENT ? 0 : 1);
      tally.acknowledged += acknowledged.length;
      tally.out += out;
      tally.recovered += Math.max(0, Math.min(out, attempts) - acknowledged.length);
      this.checkOrigin(id, item, breaches);
      if (attempts > 0 && out > attempts) {
        tally.duplicated += out - attempts;
        notes.add('duplicated', () => [
          `${this.show(id)} was dequeued ${out} times, but enqueued only ${attempts}`,
          item.firstDequeue,
        ]);
      }
      if (acknowledged.length <= out) continue;
      const before = acknowledged.filter(({ at }) => at < emptyAt);
      for (const { op } of before.slice(out)) missing.push({ id, op });
      if (before.length <= out) waiting ??= this.show(id);
    }
    return (
      this.checkMissing(missing, breaches, tally) ?? (waiting === undefined ? undefined : describeLeftover(waiting))
    );
  }

  private checkMissing(
    missing: readonly { readonly id: number; readonly op: number }[],
    breaches: Violations,
    tally: QueueFindings['tally'],
  ): string | undefined {
    const first = missing[0];
    if (first === undefined) return undefined;
    if (missing.length <= this.mayHaveTaken) {
      const taker = Number.isFinite(this.mayHaveTaken) ? 'dequeue' : 'drain';
      return `${this.show(first.id)} was never dequeued, but an indeterminate ${taker} may have removed it`;
    }
    tally.lost += missing.length;
    for (const { id, op } of missing) {
      const origin = op === ABSENT ? 'was initially present' : 'was enqueued';
      const why = () => `${this.show(id)} ${origin} but never dequeued, and the queue was found empty`;
      breaches.add('lost', op, () => ({
        why: why(),
        operations: [op, this.emptiedBy].filter((row) => row !== ABSENT),
        // With an indeterminate dequeue, it is unknown which of the missing elements was lost.
        ...(op !== ABSENT && this.mayHaveTaken === 0 ? { despite: 'earlier-writes' } : {}),
      }));
    }
    return undefined;
  }

  private checkOrigin(id: number, { takes, firstDequeue, startedAt, failed }: Item, breaches: Violations): void {
    if (takes.length === 0 || this.history.completedAt[firstDequeue]! > startedAt) return;
    const isPhantom = startedAt === Number.POSITIVE_INFINITY && failed !== ABSENT;
    const end = isPhantom ? 'though its enqueue failed' : 'though no client had enqueued it';
    const operations = isPhantom ? [failed, firstDequeue] : [firstDequeue];
    breaches.add(isPhantom ? 'phantom' : 'unexpected', firstDequeue, () => ({
      why: `${this.show(id)} was dequeued, ${end}`,
      operations,
    }));
  }

  private recordEnqueue(op: number): void {
    const { history } = this;
    const item = this.item(enqueuedBy(history, op));
    if (history.outcome[op] === FAILED) item.failed = op;
    else if (history.outcome[op] === OK) this.enter(item, op, history.invokedAt[op]!, history.completedAt[op]!);
    else {
      item.unknown++;
      item.startedAt = Math.min(item.startedAt, history.invokedAt[op]!);
    }
  }

  private enter(item: Item, op: number, from: number, at: number): void {
    item.acknowledged.push({ op, at });
    item.startedAt = Math.min(item.startedAt, from);
  }

  private recordDequeue(op: number): void {
    const { outcome } = this.history;
    if (outcome[op] === UNKNOWN) this.mayHaveTaken++;
    else if (outcome[op] === FAILED) {
      if (indicatesEmptyQueue(this.history.error(op))) this.end.recordEmpty(op);
    } else {
      const value = dequeuedBy(this.history, op);
      if (value === null) this.end.recordEmpty(op);
      else this.take(value, op);
    }
  }

  private recordDrain(op: number, budget: Budget): void {
    const { history } = this;
    if (history.outcome[op] === UNKNOWN) this.mayHaveTaken = Number.POSITIVE_INFINITY;
    if (history.outcome[op] !== OK) return;
    for (const element of drainedBy(history, op)) {
      budget.step();
      this.take(element, op);
    }
    this.end.recordDrain(op);
  }

  private take(value: Value, op: number): void {
    const item = this.item(value);
    const { completedAt } = this.history;
    if (item.takes.push(op) === 1 || completedAt[op]! < completedAt[item.firstDequeue]!) item.firstDequeue = op;
    this.end.recordTake(op);
  }

  private item(value: Value): Item {
    const id = this.table.intern(value);
    this.items[id] ??= {
      acknowledged: [],
      unknown: 0,
      failed: ABSENT,
      startedAt: Number.POSITIVE_INFINITY,
      takes: [],
      firstDequeue: ABSENT,
    };
    return this.items[id];
  }

  private show(id: number): string {
    return `element ${canonical(this.table.get(id))}${ofKey(this.history, this.key)}`;
  }
}

const describeLeftover = (element: string): string =>
  `${element} was never dequeued, and nothing shows that the queue was empty after it was enqueued: no drain, and no empty final dequeue`;
