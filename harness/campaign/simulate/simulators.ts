import Tinypool from 'tinypool';
import { configPath } from '../../config/in-use.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { type SeedJob, type SeedResult, simulateSeed } from './one-run.ts';

export interface ThreadJob extends SeedJob {
  /** The config file that the thread must load. */
  readonly config: string | undefined;
}

/** An error loses its class between threads, so those that select an exit code are sent as data. */
export type ThreadReply = SeedResult | { readonly error: keyof typeof errorClasses; readonly message: string };

const errorClasses = { usage: UsageError, environment: EnvironmentError };

export async function replyOf(work: () => Promise<SeedResult>): Promise<ThreadReply> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof UsageError) return { error: 'usage', message: error.message };
    if (error instanceof EnvironmentError) return { error: 'environment', message: error.message };
    throw error;
  }
}

/** A pool of threads, each of which simulates one run at a time. */
export class Simulators implements AsyncDisposable {
  readonly threads: number;
  readonly #pool: Tinypool | undefined;

  /** Without a `program` for the threads, seeds are simulated in the calling thread, one at a time. */
  constructor(threads: number, program: URL | undefined) {
    this.threads = program === undefined ? 1 : threads;
    this.#pool =
      program &&
      new Tinypool({
        filename: program.href,
        minThreads: threads,
        maxThreads: threads,
        // Almost all objects die with their run. A large young generation cuts the cost of garbage collection by 10%.
        resourceLimits: { maxYoungGenerationSizeMb: 192 },
      });
  }

  /** @throws any error that the simulation throws, with the seed in its message, or the reason of an abort. */
  async simulate(job: SeedJob, signal: AbortSignal): Promise<SeedResult> {
    const prefix = `seed ${job.request.seed}: `;
    const named = (message: string): string => (message.startsWith(prefix) ? message : prefix + message);
    const pending: Promise<ThreadReply> =
      this.#pool?.run({ ...job, config: configPath() } satisfies ThreadJob, { signal }) ??
      replyOf(() => simulateSeed(job, { signal }));
    const reply = await pending.catch((cause: unknown) => {
      const { message = String(cause), stack = message } = (cause ?? {}) as Partial<Error>;
      throw Object.assign(new Error(named(message), { cause }), { stack: named(stack) });
    });
    // An interrupted run differs from the one that its seed determines.
    if (this.#pool === undefined) signal.throwIfAborted();
    if ('error' in reply) throw new errorClasses[reply.error](named(reply.message));
    return reply;
  }

  /** Terminates the threads, even if they are busy. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool?.destroy();
  }
}
