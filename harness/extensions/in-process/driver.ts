import { type Scheduler, schedulerFor } from 'fast-check';
import { TimeSlicer } from '../../../checkers/parallel/time-slicer.ts';
import { integer, type Random, randomFrom } from '../../support/random.ts';
import { activeNow, type IdleWait, sleepMs } from './idle-wait.ts';

/** Yields to the event loop between tasks. */
const eventLoop = new TimeSlicer({ deadlineMs: Number.POSITIVE_INFINITY, onSigint: undefined, trusted: true });

/** After this many event loop turns, every promise that does not depend on a timer or I/O has settled. */
const maxIdleTurns = 16;

/**
 * Releases the tasks that an object awaits through a scheduler, one at a time, in an order determined by a seed. A
 * task's priority derives from its name, so removing a call does not reorder the others.
 */
export class Driver {
  readonly scheduler: Scheduler;
  readonly #seed: number;
  readonly #idleWait: IdleWait;
  readonly #activeBefore = activeNow();
  /** The ids of the released tasks, in order. The scheduler reads its next task from here. */
  readonly #order: number[] = [];
  readonly #waiting = new Map<number, PendingTask>();
  readonly #names = new Map<string, number>();

  constructor(seed: number, idleWait: IdleWait) {
    this.scheduler = schedulerFor(this.#order);
    this.#seed = seed;
    this.#idleWait = idleWait;
  }

  /** Runs until `done` is true or no progress is possible. Returns whether it is done. */
  async run(done: () => boolean): Promise<boolean> {
    for (let idleTurns = 0; !done(); idleTurns++) {
      if (this.scheduler.count() > 0) {
        idleTurns = 0;
        const gap = this.#gap(this.#releaseNext());
        if (gap !== undefined) await gap;
      } else if (idleTurns < maxIdleTurns) {
        await eventLoop.yieldToEventLoop();
      } else {
        return false;
      }
    }
    return true;
  }

  /** Waits for timers and I/O until a task is scheduled or `moved` is true. Returns false on timeout. */
  wait(moved: () => boolean): Promise<boolean> {
    return this.#idleWait.wait(() => this.scheduler.count() > 0 || moved(), this.#activeBefore);
  }

  /** Releases the next task and returns its random generator. */
  #releaseNext(): Random {
    for (const { taskId, label, status } of this.scheduler.report()) {
      if (status === 'pending' && !this.#waiting.has(taskId)) this.#waiting.set(taskId, this.#pendingTask(label));
    }
    const [task, { random }] = [...this.#waiting].reduce((a, b) => (b[1].priority > a[1].priority ? b : a));
    this.#waiting.delete(task);
    this.#order.push(task);
    void this.scheduler.waitOne(); // It may never settle.
    return random;
  }

  /** Arguments are excluded from the name, because shrinking changes them. */
  #pendingTask(label: string): PendingTask {
    const name = label.replace(/\(.*/s, '');
    const count = (this.#names.get(name) ?? 0) + 1;
    this.#names.set(name, count);
    const random = randomFrom(this.#seed, `${name} ${count}`);
    return { priority: random(), random };
  }

  /**
   * Varies the gap between tasks: calls that start within a few microtasks of each other expose different races than
   * distant ones.
   */
  #gap(random: Random): Promise<void> | undefined {
    const kind = random();
    if (this.#idleWait.useFullTimeout && kind < 0.3) return sleepMs(integer(random, 0, 3));
    if (kind < 0.5) return eventLoop.yieldToEventLoop();
    return kind < 0.7 ? undefined : promises(integer(random, 0, 6));
  }
}

async function promises(count: number): Promise<void> {
  for (let left = count; left > 0; left--) await undefined;
}

interface PendingTask {
  readonly priority: number;
  readonly random: Random;
}
