import { LocalExecutor } from '../../run/jobs/local-executor.ts';
import { runKind } from '../../run/jobs/run-kind.ts';
import type { RunResult, RunUnit } from '../../run/jobs/run-unit.ts';
import { ExecutorReplayer } from './attempts.ts';

/** A replayer with child processes of its own. */
export class LocalReplayer extends ExecutorReplayer implements AsyncDisposable {
  readonly #executor: LocalExecutor<RunUnit, RunResult>;

  /** For `minRunning`, see `ExecutorReplayer`. */
  constructor(store: string, jobs: number, minRunning = jobs) {
    const executor = new LocalExecutor({ kinds: [runKind], jobs, store });
    super(executor, minRunning);
    this.#executor = executor;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#executor[Symbol.asyncDispose]();
  }
}
