import { LocalExecutor } from '../../run/jobs/local-executor.ts';
import { ExecutorReplayer } from './attempts.ts';

/** A replayer with child processes of its own. */
export class LocalReplayer extends ExecutorReplayer implements AsyncDisposable {
  readonly #executor: LocalExecutor;

  /** For `minRunning`, see `ExecutorReplayer`. */
  constructor(store: string, jobs: number, minRunning = jobs) {
    const executor = new LocalExecutor({ jobs, store });
    super(executor, minRunning);
    this.#executor = executor;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#executor[Symbol.asyncDispose]();
  }
}
