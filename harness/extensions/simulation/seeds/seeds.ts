import { createHash } from 'node:crypto';
import type { Shard } from '../../../campaign/planning/shard.ts';
import { keyOf, type Leftovers, NoResult } from '../../../run/jobs/job.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError, UsageError } from '../../../support/errors.ts';
import type { Trace } from './divergence.ts';
import type { SeedReport, SeedResult } from './one-run.ts';
import type { SeedExecutor, SeedUnit } from './seed-kind.ts';

export interface SeedsOptions {
  readonly executor: Pick<SeedExecutor, 'capacity' | 'run' | 'withdraw'>;
  readonly requestOf: (seed: number) => RunRequest;
  readonly from: number;
  /** Inclusive. */
  readonly to: number;
  /** The seeds after this many failures are left out. */
  readonly stopAfter: number;
  readonly failed?: (report: SeedReport) => boolean;
  /** Repeats the first seed and every seed with a violation. */
  readonly checksDeterminism?: true;
  readonly signal: AbortSignal;
  readonly onReport?: (report: SeedReport, trace: Trace | undefined) => void;
  /** Receives the error that would otherwise be thrown, if there is also a violation to report. */
  readonly onError?: (error: unknown) => void;
}

const noLeftovers: Leftovers<SeedResult> = { violations: new Map() };

/** True for a safety or a progress violation. */
export const isViolation = ({ verdict }: SeedReport): boolean => verdict === 'violation';

export const isShrinkable = (report: SeedReport): boolean =>
  isViolation(report) && report.divergence === undefined && report.hasEndlessLoop === undefined;

/**
 * Simulates a range of seeds, starting them in order. Resolves to the reports sorted by seed, which do not depend on
 * the order in which the seeds finish. After an interrupt, only the seeds that finished are included. A seed that no
 * machine could simulate is missing.
 *
 * @throws the error of the lowest seed that throws one. No seed is started after an error. See `onError`.
 */
export async function simulateSeeds(options: SeedsOptions): Promise<SeedReport[]> {
  const { executor, requestOf, from, stopAfter, failed = isViolation, signal, onReport } = options;
  const reports = new Map<number, SeedReport>();
  const failing: number[] = [];
  const errors = new Map<number, unknown>();
  const pending = new Set<number>();
  let next = from;
  let last = options.to;
  let lowestPending = from;
  let leftovers: Promise<Leftovers<SeedResult>> | undefined;

  function unitOf(seed: number): SeedUnit {
    const repeat = seed === from ? 'always' : 'on-violation';
    return { kind: 'seed', request: requestOf(seed), ...(options.checksDeterminism && { repeat }) };
  }

  function count(seed: number, { report, trace }: SeedResult): void {
    // A violation after an error still counts, unless there are enough of them.
    if (seed > last && (!isViolation(report) || failing.length >= stopAfter)) return;
    reports.set(seed, report);
    if (failed(report) && failing.push(seed) >= stopAfter) {
      failing.sort((a, b) => a - b);
      last = Math.min(last, defined(failing[stopAfter - 1], 'stopAfter is a positive integer'));
    }
    onReport?.(report, trace);
  }

  const simulate = async (seed: number): Promise<void> => count(seed, await executor.run(unitOf(seed), signal));

  await new Promise<void>((resolve) => {
    function advance(): void {
      while (next <= last && pending.size < executor.capacity && !signal.aborted) start(next++);
      while (lowestPending < next && !pending.has(lowestPending)) lowestPending++;
      if (pending.size === 0) resolve();
      else if (lowestPending > last) leftovers ??= executor.withdraw();
    }
    function start(seed: number): void {
      pending.add(seed);
      const onError = (error: unknown): void => {
        if (error instanceof NoResult) return;
        errors.set(seed, error);
        last = Math.min(last, seed);
      };
      void simulate(seed)
        .catch(onError)
        .then(() => {
          pending.delete(seed);
          advance();
        });
    }
    advance();
  });
  // After enough failures, the result does not depend on attempts that are still running.
  const { violations, doubt } = failing.length >= stopAfter ? noLeftovers : await (leftovers ?? executor.withdraw());
  for (const [key, late] of violations) {
    if (!('report' in late)) continue;
    const { seed } = late.report;
    const isOurs = seed >= from && seed <= options.to && key === keyOf(unitOf(seed));
    if (isOurs && reports.get(seed)?.verdict !== 'violation') count(seed, late);
  }
  const all = [...reports.values()].sort((a, b) => a.seed - b.seed);
  const wanted = all.filter(({ seed }) => seed <= last);
  const hasViolation = all.some(isViolation);
  if (errors.has(last) && !signal.aborted) {
    if (!hasViolation || options.onError === undefined) throw errors.get(last);
    options.onError(errors.get(last));
  }
  // An incomplete sweep is undecided in any case.
  if (doubt !== undefined && !hasViolation && all.length > options.to - from) throw new EnvironmentError(doubt);
  return errors.has(last) ? all.filter((report) => report.seed <= last || isViolation(report)) : wanted;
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
  const from = Number(match?.[1]);
  const to = Number(match?.[2] ?? match?.[1]);
  if (match !== null && from <= to && Number.isSafeInteger(to)) return { from, to };
  throw new UsageError(`${what}: expected a range such as 1..1000, or a single seed, got '${given}'`);
}

/** Returns this shard's part of a seed range. With fewer seeds than shards it may be empty (`to < from`). */
export function seedRangeOfShard(
  { from, to }: { readonly from: number; readonly to: number },
  { index, of }: Shard,
): { from: number; to: number } {
  const seeds = to - from + 1;
  const begin = from + Math.floor(((index - 1) * seeds) / of);
  const end = from + Math.floor((index * seeds) / of) - 1;
  return { from: begin, to: end };
}
