import { monotonicMs } from '../../support/host.ts';
import { LiveStatus } from '../../support/live-status.ts';
import { describeSeconds } from './describe-rate.ts';

/** What shrinking or measuring is doing, and how much of its time limit is left. */
export class ShrinkProgress implements Disposable {
  readonly #line: LiveStatus;
  #activity = 'shrinking';

  constructor(limitMs: number) {
    const endMs = monotonicMs() + limitMs;
    const left = (): string => describeSeconds(Math.max(0, endMs - monotonicMs()) / 1000);
    this.#line = new LiveStatus(() => `${this.#activity}; at most ${left()} left`);
  }

  show(activity: string): void {
    this.#activity = activity;
  }

  log(line: string): void {
    this.#line.log(line);
  }

  [Symbol.dispose](): void {
    this.#line[Symbol.dispose]();
  }
}
