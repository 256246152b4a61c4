/** The simulated seed as a kind of job. */
import { z } from 'zod';
import type { Executor, JobKind, JobRunner } from '../../../run/jobs/job.ts';
import { threadProgram } from '../api/thread-program.ts';
import type { SeedJob, SeedResult } from './one-run.ts';
import { Simulators } from './simulators.ts';

/** Nothing of it is stored. */
export interface SeedUnit extends SeedJob {
  readonly kind: 'seed';
}

export type SeedExecutor = Executor<SeedUnit, SeedResult>;

const maxSentTraceBytes = 2 ** 20;

/** The given threads, which the caller may also use, end with the executor. */
export const seedKindOn = (simulators?: Simulators): JobKind<SeedUnit, SeedResult> => ({
  name: 'seed',
  isInMemory: true,
  describe: ({ request }) => `seed ${request.seed}`,
  open: ({ slots }) => runnerOn(simulators ?? new Simulators(slots, threadProgram)),
  outcomeOf: ({ report }) => ({ verdict: report.verdict, headline: report.why, doubts: report.doubts ?? [] }),
  toCheckpoint: ({ report }) => ({ report }),
  remote: {
    unitFields: (request) => ({
      request: request.extend({ environment: z.literal('simulated') }),
      repeat: z.enum(['always', 'on-violation']).optional(),
    }),
    resultSchema: z.object({
      report: z.object({ seed: z.number(), verdict: z.enum(['pass', 'violation', 'undecided']), hash: z.string() }),
    }),
    isResultOf: ({ report }, { request }) => report.seed === request.seed,
    toSend: ({ report, trace }) =>
      trace !== undefined && Buffer.byteLength(trace.history) <= maxSentTraceBytes ? { report, trace } : { report },
  },
});

function runnerOn(simulators: Simulators): JobRunner<SeedUnit, SeedResult> {
  let inThisThread: Promise<unknown> = Promise.resolve();
  return {
    run({ kind: _, ...job }, _store, signal) {
      if (simulators.program !== undefined) return simulators.simulate(job, signal);
      const result = inThisThread.then(() => simulators.simulate(job, signal));
      inThisThread = result.catch(() => undefined);
      return result;
    },
    close: () => simulators[Symbol.asyncDispose](),
  };
}
