import { type Executor, type JobKind, type JobRunner, kindNamed, type Leftovers, type WorkUnit } from './job.ts';

export interface LocalExecutorOptions<Unit extends WorkUnit, Result> {
  readonly kinds: readonly JobKind<Unit, Result>[];
  readonly jobs: number;
  /** Receives the directories of the jobs. */
  readonly store: string;
}

/** Executes units on this machine. */
export class LocalExecutor<Unit extends WorkUnit, Result> implements Executor<Unit, Result> {
  readonly slots: number;
  readonly capacity: number;
  readonly machineFailures = [];
  readonly workers = [];
  readonly #store: string;
  readonly #runners: readonly { readonly name: string; readonly runner: JobRunner<Unit, Result> }[];

  constructor({ kinds, jobs, store }: LocalExecutorOptions<Unit, Result>) {
    this.slots = jobs;
    this.capacity = jobs;
    this.#store = store;
    this.#runners = kinds.map((kind) => ({ name: kind.name, runner: kind.open({ slots: jobs }) }));
  }

  run(unit: Unit, signal: AbortSignal): Promise<Result> {
    return kindNamed(this.#runners, unit.kind).runner.run(unit, this.#store, signal);
  }

  /** Its units are all executing, and starting again would cost more than their rest. */
  async withdraw(): Promise<Leftovers<Result>> {
    return { violations: new Map() };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { runner } of this.#runners) await runner.close?.();
  }
}
