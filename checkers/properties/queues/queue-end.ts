import { ABSENT, type History } from '../../history/history.ts';
import { isFinal, readStartOf } from '../common/final-reads.ts';

/**
 * Finds the operation that proves a queue empty. A lagging or partitioned node may return nothing for a while, so an
 * empty dequeue counts only at the end of the history, and no response counts if an older element was dequeued after
 * it.
 */
export class QueueEnd {
  private readonly history: History;
  private lastEmpty: number = ABSENT;
  private lastDrain: number = ABSENT;
  private lastTake: number = ABSENT;
  /** For each element: when it was known to be in the queue, and when its first dequeue started. */
  private readonly residences: (readonly [from: number, to: number])[] = [];

  constructor(history: History) {
    this.history = history;
  }

  /** Operations must be recorded in invocation order. */
  recordEmpty(op: number): void {
    this.lastEmpty = op;
  }

  recordDrain(op: number): void {
    this.lastDrain = op;
  }

  recordTake(op: number): void {
    this.lastTake = op;
  }

  /** Records that an element was in the queue from position `enqueuedAt` until `firstTake` started. */
  recordResidence(enqueuedAt: number, firstTake: number): void {
    this.residences.push([enqueuedAt, readStartOf(this.history, firstTake)]);
  }

  /** The last operation that proves the queue empty, or `ABSENT`. */
  proof(): number {
    const { history, lastEmpty, lastDrain, lastTake } = this;
    const endsHistory = lastEmpty !== ABSENT && (lastTake === ABSENT || !history.precedes(lastEmpty, lastTake));
    const counts = lastEmpty > lastDrain && (endsHistory || isFinal(history, lastEmpty));
    return (
      (counts ? [lastEmpty, lastDrain] : [lastDrain]).find((op) => op !== ABSENT && this.provesEmpty(op)) ?? ABSENT
    );
  }

  private provesEmpty(op: number): boolean {
    const { history } = this;
    // A run that was stopped under load never emptied its queues.
    const phase = history.phase(op);
    if (op === this.lastDrain ? phase === 'load' : phase !== undefined && !isFinal(history, op)) return false;
    const startedAt = readStartOf(history, op);
    const completedAt = history.completedAt[op]!;
    return !this.residences.some(([from, to]) => from < startedAt && to > completedAt);
  }
}
