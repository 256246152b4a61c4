/** The work of `faultline simulate` and of `simulate()`. */

import { plan } from '../../../run/plan.ts';
import { monotonicMs } from '../../../support/host.ts';
import { simulated } from '../environment/descriptor.ts';
import { divergenceOf, type Trace } from './divergence.ts';
import { type SeedReport, seedOptions, simulatedRun } from './one-run.ts';
import type { SeedExecutor } from './seed-kind.ts';
import { isShrinkable, type SeedsOptions, simulateSeeds } from './seeds.ts';
import { type ShrunkSeed, shrinkSeed } from './shrink-seed.ts';
import type { Simulators } from './simulators.ts';
import { type SeedsSummary, summarise } from './summary.ts';

export interface SweepOptions
  extends Pick<SeedsOptions, 'requestOf' | 'from' | 'to' | 'stopAfter' | 'signal' | 'onError'> {
  readonly executor: SeedExecutor;
  /** They shrink the failure. The executor uses them too, unless it uses a queue. */
  readonly simulators: Simulators;
  readonly usesQueue?: boolean;
  /** The time spent before it was resumed. */
  readonly earlierSeconds?: number;
  readonly shrink: boolean;
  /** See `ShrinkFailureOptions.maxRuns`. */
  readonly shrinkRuns: number | undefined;
  /** Receives the shrunk run. */
  readonly store: string;
  /** Receives progress messages. */
  readonly notify?: (line: string) => void;
  readonly onReport?: (report: SeedReport) => void;
  /** Called before shrinking. */
  readonly onSummary?: (summary: SeedsSummary) => void;
}

export interface Sweep {
  readonly reports: readonly SeedReport[];
  readonly summary: SeedsSummary;
  readonly shrunk: ShrunkSeed | undefined;
}

/** Simulates the seeds, checks their determinism, and shrinks the first failure. @throws UsageError, EnvironmentError */
export async function sweep(options: SweepOptions): Promise<Sweep> {
  const { requestOf, from, to, signal, store, notify = () => undefined } = options;
  const first = plan(requestOf(from)); // validates the request before any work starts
  // Otherwise, all threads would download the same package.
  await simulated.prepare?.(first, notify, signal);
  const startMs = monotonicMs();
  const reports = await checkedReports(options, first.system.simulation === undefined);
  const wallSeconds = (monotonicMs() - startMs) / 1000 + (options.earlierSeconds ?? 0);
  const summary = summarise({ system: first.request.system, requestOf, reports, asked: to - from + 1, wallSeconds });
  options.onSummary?.(summary);
  const failing = options.shrink ? reports.find(isShrinkable) : undefined;
  const shrinking = { store, signal, notify, runner: options.simulators, maxRuns: options.shrinkRuns };
  const shrunk = failing && (await afterViolation(options, shrinkSeed(requestOf(failing.seed), shrinking)));
  return { reports, summary, shrunk };
}

/** An error in the work that follows a violation must not replace it. */
const afterViolation = <Result>({ onError }: SweepOptions, work: Promise<Result>): Promise<Result | undefined> =>
  onError === undefined ? work : work.catch((error: unknown) => void onError(error));

async function checkedReports(options: SweepOptions, hasUserCode: boolean): Promise<SeedReport[]> {
  const { requestOf, from, simulators, usesQueue, signal } = options;
  let lowest: { readonly report: SeedReport; readonly trace: Trace } | undefined;
  const onReport = (report: SeedReport, trace: Trace | undefined): void => {
    if (trace !== undefined && isShrinkable(report) && report.seed < (lowest?.report.seed ?? Number.POSITIVE_INFINITY))
      lowest = { report, trace };
    options.onReport?.(report);
  };
  const reports = await simulateSeeds({ ...options, checksDeterminism: true, onReport });
  if (lowest === undefined || !hasUserCode || signal.aborted) return reports;
  const { report, trace } = lowest;
  if (!usesQueue && (simulators.program === undefined || report.seed === from)) return reports;
  // The seed's thread may have run other seeds before. This thread has not, like the process of a later replay.
  const request = requestOf(report.seed);
  const again = await afterViolation(options, simulatedRun(request, { ...seedOptions(request), signal }));
  const divergence = again && divergenceOf(trace, again);
  if (divergence === undefined || signal.aborted) return reports;
  return reports.map((one) => (one === report ? { ...one, divergence } : one));
}
