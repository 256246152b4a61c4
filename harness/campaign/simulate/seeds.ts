import { createHash } from 'node:crypto';
import type { RunRequest } from '../../config/plan.ts';
import { UsageError } from '../../support/errors.ts';
import type { Trace } from './divergence.ts';
import type { SeedJob, SeedReport } from './one-run.ts';
import type { Simulators } from './simulators.ts';

export interface SeedsOptions {
  readonly simulators: Pick<Simulators, 'threads' | 'simulate'>;
  readonly requestOf: (seed: number) => RunRequest;
  readonly from: number;
  /** Inclusive. */
  readonly to: number;
  /** No further seed is started after this many failures. */
  readonly stopAfter: number;
  readonly failed?: (report: SeedReport) => boolean;
  /** Repeats the first seed and every seed with a violation. */
  readonly checksDeterminism?: true;
  readonly signal: AbortSignal;
  readonly onReport?: (report: SeedReport, trace: Trace | undefined) => void;
}

/** True for a safety or a liveness violation. */
export const isViolation = ({ verdict }: SeedReport): boolean => verdict === 'violation';

/**
 * Simulates a range of seeds, starting them in order. Resolves to the reports sorted by seed. After an interrupt or
 * `stopAfter` failures, only the seeds that finished are included.
 *
 * @throws the error of the lowest seed that throws one. No seed is started after an error.
 */
export async function simulateSeeds(options: SeedsOptions): Promise<SeedReport[]> {
  const { simulators, requestOf, from, to, stopAfter, failed = isViolation, signal, onReport } = options;
  const reports: SeedReport[] = [];
  let next = from;
  let failures = 0;
  const errors = new Map<number, unknown>();
  const work = async (): Promise<void> => {
    while (next <= to && failures < stopAfter && errors.size === 0 && !signal.aborted) {
      const seed = next++;
      const repeat: SeedJob['repeat'] = seed === from ? 'always' : 'on-violation';
      try {
        const job = { request: requestOf(seed), ...(options.checksDeterminism && { repeat }) };
        const { report, trace } = await simulators.simulate(job, signal);
        reports.push(report);
        if (failed(report)) failures++;
        onReport?.(report, trace);
      } catch (error) {
        errors.set(seed, error);
      }
    }
  };
  await Promise.all(Array.from({ length: simulators.threads }, work));
  if (errors.size > 0 && !signal.aborted) throw errors.get(Math.min(...errors.keys()));
  return reports.sort((a, b) => a.seed - b.seed);
}

/** A single hash of all histories, in seed order. */
export function digestOf(reports: readonly SeedReport[]): string {
  const digest = createHash('sha256');
  for (const { seed, hash } of reports) digest.update(`${seed} ${hash}\n`);
  return digest.digest('hex');
}

/** Parses `1..1000` or `7`. `what` names the option. @throws UsageError */
export function seedRange(given: string, what: string): { from: number; to: number } {
  const match = /^(\d+)(?:\.\.(\d+))?$/.exec(given);
  const [from, to] = [Number(match?.[1]), Number(match?.[2] ?? match?.[1])];
  if (match !== null && from <= to && Number.isSafeInteger(to)) return { from, to };
  throw new UsageError(`${what}: expected a range such as 1..1000, or a single seed, got '${given}'`);
}

/** @throws UsageError */
export function atLeastOne(value: number, what: string): number {
  if (Number.isInteger(value) && value >= 1) return value;
  throw new UsageError(`${what}: expected an integer of at least 1, got ${value}`);
}
