/**
 * Follows an order although reads come and go, as they do when a cache expires. Counting the moves of a lane would then
 * switch to the next one at another statement.
 */
import { createHash } from 'node:crypto';
import type { RaceOrder } from '../../../../store/race-record.ts';

export type Plan = Pick<RaceOrder, 'requests' | 'labels'>;

/** The same for a statement in every execution. An empty label matches any move. */
export function labelOf(shape: string, count: number, isRead: boolean): string {
  return `${isRead ? 'r' : 'w'}${createHash('sha256').update(shape).digest('hex').slice(0, 6)}.${count}`;
}

/** In place of a label, for a lane that has no further move. */
export const ended = 'ended';

const isRead = (label: string): boolean => label.startsWith('r');

export class Follower {
  /** A lane could not move in its turn. */
  hasDiverged = false;
  /** The number of moves that were made for the plan. */
  moves = 0;
  readonly #plan: Plan;
  readonly #nextLabel: (lane: number) => string;
  #at = 0;

  constructor(plan: Plan, nextLabel: (lane: number) => string) {
    this.#plan = plan;
    this.#nextLabel = nextLabel;
  }

  /** Undefined at the end of the plan. */
  wanted(): number | undefined {
    while (this.#isMissing()) this.#at++;
    return this.#plan.requests[this.#at];
  }

  /** Before the lane moves. */
  onMove(lane: number): void {
    const wanted = this.wanted();
    if (wanted === undefined) return;
    this.moves++;
    this.hasDiverged ||= lane !== wanted;
    const expected = this.#plan.labels?.[this.#at] ?? '';
    const found = this.#nextLabel(lane);
    const isExtra = !this.hasDiverged && expected !== '' && found !== expected && isRead(found);
    if (!isExtra) this.#at++;
  }

  /** `moves`, if the whole plan has been followed. */
  get followed(): number | undefined {
    return this.hasDiverged || this.wanted() !== undefined ? undefined : this.moves;
  }

  #isMissing(): boolean {
    const { requests, labels = [] } = this.#plan;
    const lane = requests[this.#at];
    const expected = labels[this.#at] ?? '';
    if (lane === undefined || !isRead(expected)) return false;
    const found = this.#nextLabel(lane);
    if (found === '' || found === expected) return false;
    return !isRead(found) || labels.some((label, at) => at > this.#at && requests[at] === lane && label === found);
  }
}
