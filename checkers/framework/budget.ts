import type { Limits } from '../checker.ts';

/** The history, or a part of it, cannot be checked for this property. Never evidence of a violation. */
export class CannotCheck extends Error {}

/** The check ran out of time or memory. */
export class LimitExceeded extends CannotCheck {}

/**
 * Enforces the limits of one check. Properties take O(n) or O(n log n) time, so this only stops the check of a history
 * that is far larger than the caller expected.
 */
export class Budget {
  readonly limits: Limits;
  private readonly deadlineMs: number;
  private steps = 0;

  constructor(limits: Limits) {
    this.limits = limits;
    this.deadlineMs = limits.now() + limits.timeMs;
  }

  /** Call once per unit of work. Checks the deadline every 65,536 steps. */
  step(): void {
    if ((++this.steps & 0xffff) === 0) this.checkDeadline();
  }

  checkDeadline(): void {
    if (this.limits.now() > this.deadlineMs)
      throw new LimitExceeded(`out of time after ${Math.round(this.limits.timeMs)} ms`);
  }

  /** Call before allocating tables of this size. */
  claim(bytes: number): void {
    if (bytes <= this.limits.memoryBytes) return;
    throw new LimitExceeded(`needs ${bytes} bytes of memory, but the limit is ${this.limits.memoryBytes}`);
  }
}
