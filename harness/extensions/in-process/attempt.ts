import { type Call, overlap, type PlannedCall, type Run } from './call.ts';
import type { CallChecker } from './call-checker.ts';
import type { IdleWait } from './idle-wait.ts';
import { type Create, runCalls } from './run-calls.ts';

export interface AttemptOptions {
  readonly create: Create;
  readonly checker: CallChecker;
  readonly idleWait: IdleWait;
}

/** A run whose calls are not linearizable. */
export interface Failure extends Run {
  readonly planned: readonly PlannedCall[];
  /** The seed of the interleaving. */
  readonly order: number;
  /** All results are correct, but some calls never returned. */
  readonly hangs: boolean;
}

export interface Attempt {
  readonly run: Run;
  readonly failure?: Failure;
}

/** Executes the calls once and checks their results. */
export async function attempt(
  planned: readonly PlannedCall[],
  order: number,
  options: AttemptOptions,
): Promise<Attempt> {
  const { create, checker, idleWait } = options;
  const mayStayOpen = async (calls: readonly Call[]) =>
    checker.supportsBlocking && (await checker.isLinearizable(calls, true));
  const run = await runCalls({ create, planned, seed: order, idleWait, mayStayOpen });
  if (!(await checker.isLinearizable(run.calls, false)))
    return { run, failure: { ...run, planned, order, hangs: false } };
  const isOpen = run.calls.some(({ endedAt }) => endedAt === undefined);
  if (!isOpen || !checker.supportsBlocking || (await mayStayOpen(run.calls))) return { run };
  return { run, failure: { ...run, planned, order, hangs: true } };
}

/** Whether the failure persists when timers and I/O are given the full timeout. */
export async function isCertain(failure: Failure, withFullTimeout: AttemptOptions): Promise<boolean> {
  if (!failure.hangs) return !(await withFullTimeout.checker.isLinearizable(failure.calls, false));
  return (await attempt(failure.planned, failure.order, withFullTimeout)).failure !== undefined;
}

/** Tries further interleavings of the same calls and returns the failing one with the fewest overlaps. */
export async function simplestInterleaving(failure: Failure, options: AttemptOptions): Promise<Failure> {
  if (failure.hangs) return failure;
  let best = failure;
  for (let tried = 1; tried <= ordersForClarity; tried++) {
    const made = (await attempt(failure.planned, failure.order + tried, options)).failure;
    if (made !== undefined && !made.hangs && complexity(made) < complexity(best)) best = made;
  }
  return best;
}

const ordersForClarity = 60;

export const repetitions = 5;

/** Returns how many repetitions fail again. */
export async function countRepeatedFailures({ planned, order }: Failure, options: AttemptOptions): Promise<number> {
  let failed = 0;
  for (let times = 0; times < repetitions; times++) {
    if ((await attempt(planned, order, options)).failure !== undefined) failed++;
  }
  return failed;
}

/** Lower is easier to read: ranks by the number of overlaps, then by the number of awaited tasks. */
function complexity({ calls, awaited }: Run): number {
  const overlaps = calls.flatMap((call, at) => calls.slice(at + 1).filter((other) => overlap(call, other)));
  return overlaps.length * 1000 + awaited.length;
}
