import inspector from 'node:inspector';
import { dirname } from 'node:path';
import Tinypool from 'tinypool';
import { compileCacheDir } from '../../../../checkers/parallel/runtime.ts';
import { configArguments, configPath, isInline } from '../../../config/in-use.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { EnvironmentError, UsageError } from '../../../support/errors.ts';
import { adviseFor } from '../../../support/settings.ts';
import { ownScratchDirectories } from '../simulator/runtime/sqlite/scratch.ts';
import { type SeedJob, type SeedResult, simulateSeed } from './one-run.ts';
import { runTrial, type Trial, type TrialJob, type TrialRunner } from './shrink-attempt.ts';
import type { ShrunkFailure } from './shrink-failure.ts';
import type { StoredShrunk } from './store-shrunk.ts';

interface StoreJob {
  readonly kind: 'store';
  readonly request: RunRequest;
  readonly failure: ShrunkFailure;
  readonly store: string;
}

type Job = SeedJob | TrialJob | StoreJob;
type JobResult = SeedResult | Trial | StoredShrunk;

export async function performJob(job: Job, signal?: AbortSignal): Promise<JobResult> {
  const { system, workload } = job.request;
  using _ = adviseFor({ command: 'simulate', config: configArguments()[1], system, workload });
  if (!('kind' in job)) return await simulateSeed(job, signal && { signal });
  if (job.kind === 'trial') return await runTrial(job, signal);
  // Most threads never need the code of reports.
  return await (await import('./store-shrunk.ts')).storeShrunk(job.failure, job.store);
}

export type ThreadJob = Job & {
  /** The config file that the thread must load. */
  readonly config: string | undefined;
};

/** An error loses its class between threads, so those that select an exit code are sent as data. */
export type ThreadReply = JobResult | { readonly error: keyof typeof errorClasses; readonly message: string };

const errorClasses = { usage: UsageError, environment: EnvironmentError };

export async function replyOf(work: () => Promise<JobResult>): Promise<ThreadReply> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof UsageError) return { error: 'usage', message: error.message };
    if (error instanceof EnvironmentError) return { error: 'environment', message: error.message };
    throw error;
  }
}

/** Undefined if threads cannot load the system, or under a debugger, whose breakpoints do not apply to them. */
export const threadProgramFor = (system: string, jobs: number, program: URL): URL | undefined =>
  isInline(system) || (jobs === 1 && inspector.url() !== undefined) ? undefined : program;

/** Prepares a pool of threads that simulate. */
export function threadOptions(program: URL) {
  ownScratchDirectories();
  // A thread does not inherit the compile cache, without which it needs seconds to load faultline's sources.
  const ofThisVersion = compileCacheDir();
  const env = { ...(ofThisVersion && { NODE_COMPILE_CACHE: dirname(ofThisVersion) }), ...process.env };
  return { filename: program.href, env, minThreads: 1 };
}

/** A pool of threads, each of which simulates one run at a time. A thread starts when there is work for it. */
export class Simulators implements TrialRunner, AsyncDisposable {
  readonly threads: number;
  readonly program: URL | undefined;
  #pool: Tinypool | undefined;

  /** Without a `program` for the threads, seeds are simulated in the calling thread, one at a time. */
  constructor(threads: number, program: URL | undefined) {
    this.threads = program === undefined ? 1 : threads;
    this.program = program;
  }

  /** Starts the first thread, so that it loads its code while the caller prepares the work. Idempotent. */
  start(): void {
    this.#pool ??=
      this.program &&
      new Tinypool({
        ...threadOptions(this.program),
        maxThreads: this.threads,
        idleTimeout: 2 ** 31 - 1,
        // Almost all objects die with their run. A large young generation cuts the cost of garbage collection by 10%.
        resourceLimits: { maxYoungGenerationSizeMb: 192 },
      });
  }

  simulate(job: SeedJob, signal: AbortSignal): Promise<SeedResult> {
    return this.#run(job, signal);
  }

  trial(job: TrialJob, signal: AbortSignal): Promise<Trial> {
    return this.#run(job, signal);
  }

  /** Uses a thread that has compiled the programs already. */
  store(failure: ShrunkFailure, store: string): Promise<StoredShrunk> {
    return this.#run(
      { kind: 'store', request: failure.schedule.request, failure, store },
      new AbortController().signal,
    );
  }

  /** @throws any error that the simulation throws, with the seed in its message, or the reason of an abort. */
  async #run<Result extends JobResult>(job: Job, signal: AbortSignal): Promise<Result> {
    this.start();
    const prefix = `seed ${job.request.seed}: `;
    const named = (message: string): string => (message.startsWith(prefix) ? message : prefix + message);
    const pending: Promise<ThreadReply> =
      this.#pool?.run({ ...job, config: configPath() } satisfies ThreadJob, { signal }) ??
      replyOf(() => performJob(job, signal));
    const reply = await pending.catch((cause: unknown) => {
      const { message = String(cause), stack = message } = (cause ?? {}) as Partial<Error>;
      throw Object.assign(new Error(named(message), { cause }), { stack: named(stack) });
    });
    // An interrupted run differs from the one that its seed determines.
    if (this.#pool === undefined) signal.throwIfAborted();
    if ('error' in reply) throw new errorClasses[reply.error](named(reply.message));
    return reply as Result;
  }

  /** Terminates the threads, even if they are busy. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool?.destroy();
  }
}
