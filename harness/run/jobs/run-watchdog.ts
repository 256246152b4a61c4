/** Ends the process of a run whose event loop is blocked, since none of the run's own deadlines can fire then. */
import inspector from 'node:inspector';
import type { Wait } from '../../run/attempts/waits.ts';
import { type RunStatus, statusEveryMs } from './serve-runs.ts';

const maxSilentSeconds = 60;

export class RunWatchdog implements Disposable {
  /** Set once it has ended the process. */
  why: string | undefined;
  readonly #timer: NodeJS.Timeout;
  #status: RunStatus | undefined;
  /** Counting the ticks leaves out the time in which the whole command was suspended. */
  #silentTicks = 0;

  constructor(kill: () => void) {
    this.#timer = setInterval(() => {
      const isWatched = this.#status?.isChecking === false && inspector.url() === undefined;
      if (!isWatched || ++this.#silentTicks * statusEveryMs < maxSilentSeconds * 1000) return;
      this.why = describeBlock(this.#status?.wait);
      clearInterval(this.#timer);
      kill();
    }, statusEveryMs).unref();
  }

  onStatus(status: RunStatus): void {
    this.#status = status;
    this.#silentTicks = 0;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

const describeBlock = (wait: Wait | undefined): string =>
  `the run was blocked for ${maxSilentSeconds} s${wait === undefined ? '' : ` while it waited for ${wait.what}`}, and was killed; ` +
  'look for an endless loop or a synchronous call in your clients, status function or workload';
