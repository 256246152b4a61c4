import { leavesOf } from '../../checker/items.ts';
import { Lane, type Origin } from '../execution/lane.ts';
import type { Job } from '../queues/format.ts';
import type { Queue } from '../queues/queue.ts';
import { type Step, withoutComments } from '../traffic/step.ts';

/** One job in one execution, with all of its attempts. */
export class JobLane extends Lane {
  declare readonly origin: Origin;
  readonly queue: Queue;
  /** As it was enqueued. */
  readonly job: Job;
  /** Undefined if the queue no longer stores it. */
  stored: Job['state'] | undefined;
  /** A worker has it. */
  isTaken = false;
  /** It has been silent for so long that it has ended, or waits for another lane. */
  isQuiet = false;
  /** The scheduler has chosen it. Even a job without statements makes one move, so that orders do not depend on timing. */
  hasMoved = false;
  /** It was chosen while its worker had no free slot. */
  waitsForWorker = false;
  hasWaitedForWorker = false;
  /** The polls of a team's own table pass over its row. */
  isLeft = false;
  /** When its worker last got a reply for it. */
  resumedMs = 0;

  constructor(request: number, origin: Origin, queue: Queue, job: Job) {
    super(request, '', origin);
    this.queue = queue;
    this.job = job;
    this.stored = job.state;
  }

  /** Its queue has nothing more to do with it. */
  get isSettled(): boolean {
    if (this.isLeft || (this.isTaken && this.queue.keepsFinishedRows)) return true;
    return this.stored === undefined || this.stored === 'done' || this.stored === 'failed';
  }

  override get isInApplication(): boolean {
    return this.isTaken && !this.isQuiet && !this.hasSteps && !this.isKnownToHaveEnded;
  }

  /** Its queue or its hook has reported that. */
  get isKnownToHaveEnded(): boolean {
    const hasReturned = this.context?.deadlineMs !== undefined && !this.senders.has('no context');
    return this.isSettled && !this.hasOpenWork && (this.queue.format.showsEnd || hasReturned);
  }

  /** It occupies a slot of its worker. */
  get isRunning(): boolean {
    return this.hasSteps || this.isInApplication || this.hasOpenWork || (this.isTaken && this.stored === 'active');
  }

  override get isDone(): boolean {
    return this.hasMoved && this.isSettled && !this.isRunning;
  }

  override get canMove(): boolean {
    return this.next !== undefined || (!this.hasMoved && !this.waitsForWorker && !this.hasSteps);
  }

  override runsOn(node: string): boolean {
    return this.counts.size === 0 && !this.hasSteps ? this.queue.workers.has(node) : node === this.node;
  }

  take(nowMs: number): void {
    this.attempts++;
    this.context = undefined;
    this.isTaken = true;
    this.waitsForWorker = false;
    this.restart();
    this.resume(nowMs);
  }

  putBack(): void {
    this.attempts--;
    this.isTaken = false;
  }

  resume(nowMs: number): void {
    this.isQuiet = false;
    this.resumedMs = nowMs;
  }

  /** How many values of its payload the text contains. */
  valuesIn(text: string): number {
    const words = new Set(text.split(/[^\p{L}\d]+/u));
    const values = leavesOf({ subject: '', owner: '', value: { payload: this.job.payload } });
    return values.filter(({ value }) =>
      String(value)
        .split(/[^\p{L}\d]+/u)
        .every((word) => words.has(word)),
    ).length;
  }

  override affinityTo(step: Step): number {
    // The jobs of a batch start at once, and only their values tell them apart.
    return this.counts.size === 0 ? 1 + this.valuesIn(JSON.stringify(withoutComments(step))) : 0;
  }
}
