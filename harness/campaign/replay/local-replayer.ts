import { LocalExecutor } from '../work/local-executor.ts';
import { ExecutorReplayer } from './attempts.ts';

/** A replayer with child processes of its own. */
export class LocalReplayer extends ExecutorReplayer implements AsyncDisposable {
  readonly #executor: LocalExecutor;

  constructor(store: string, jobs: number) {
    const executor = new LocalExecutor({ jobs, store });
    super(executor, jobs);
    this.#executor = executor;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#executor[Symbol.asyncDispose]();
  }
}
