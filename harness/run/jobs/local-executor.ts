import inspector from 'node:inspector';
import { isInline } from '../../config/in-use.ts';
import type { SeedResult } from '../../extensions/simulation/seeds/one-run.ts';
import { Simulators } from '../../extensions/simulation/seeds/simulators.ts';
import { raceInChildProcess, type Sessions } from '../../extensions/web-apps/jobs/sessions.ts';
import { type OnWait, RunPool } from './child-run.ts';
import type { Executor, Leftovers, RaceUnit, RunResult, RunUnit, SeedUnit } from './job.ts';

export interface LocalExecutorOptions {
  readonly jobs: number;
  /** Without one, seeds are simulated in the calling thread, one at a time. */
  readonly threadProgram?: URL | undefined;
  /** Replaces `threadProgram` with threads that the caller also uses. They end with the executor. */
  readonly simulators?: Simulators;
  /** Execute the races, if all are of one plan. The caller stops them. */
  readonly sessions?: Sessions;
  readonly onWait?: OnWait;
  /** Receives the runs. */
  readonly store: string;
}

/** Undefined if threads cannot load the system, or under a debugger, whose breakpoints do not apply to them. */
export const threadProgramFor = (system: string, jobs: number, program: URL): URL | undefined =>
  isInline(system) || (jobs === 1 && inspector.url() !== undefined) ? undefined : program;

/** Executes units on this machine: seeds in threads, and runs in child processes. */
export class LocalExecutor implements Executor {
  readonly slots: number;
  readonly capacity: number;
  readonly machineFailures = [];
  readonly workers = [];
  readonly #options: LocalExecutorOptions;
  readonly #simulators: Simulators;
  readonly #pool = new RunPool();
  #inThisThread: Promise<unknown> = Promise.resolve();

  constructor(options: LocalExecutorOptions) {
    this.#options = options;
    this.slots = options.jobs;
    this.capacity = options.jobs;
    this.#simulators = options.simulators ?? new Simulators(options.jobs, options.threadProgram);
  }

  simulate({ kind: _, ...job }: SeedUnit, signal: AbortSignal): Promise<SeedResult> {
    const simulators = this.#simulators;
    if (simulators.program !== undefined) return simulators.simulate(job, signal);
    const result = this.#inThisThread.then(() => simulators.simulate(job, signal));
    this.#inThisThread = result.catch(() => undefined);
    return result;
  }

  run(unit: RunUnit | RaceUnit, signal: AbortSignal): Promise<RunResult> {
    const { sessions, store, onWait } = this.#options;
    if (unit.kind === 'race') return sessions?.run(unit) ?? raceInChildProcess(unit, store, signal);
    return this.#pool.run(unit, store, signal, onWait);
  }

  /** Its units are all executing, and a new thread would cost more than the rest of a seed. */
  async withdraw(): Promise<Leftovers> {
    return { violations: new Map() };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool.stop();
    await this.#simulators[Symbol.asyncDispose]();
  }
}
