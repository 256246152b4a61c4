import type { RunRequest } from '../../run/plan.ts';
import type { OtherFailure } from '../../store/diagnosis.ts';
import type { Recurrence } from '../../store/recurrence.ts';
import type { Cause } from '../../store/reproduction.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { monotonicMs } from '../../support/host.ts';
import { timeLimit } from '../../support/time-limit.ts';
import type { CheckedRun, Replayer } from './attempts.ts';
import type { perMinute } from './describe-rate.ts';
import type { Rate } from './luck.ts';
import type { Best, SearchResult } from './reduce.ts';
import type { Sought } from './same-violation.ts';

export interface FailedRun {
  readonly schedule: Schedule;
  /** What was asked for. The schedule of a run that stopped early has less. */
  readonly requested: Partial<Pick<RunRequest, 'nemesis' | 'timeLimit'>>;
  readonly failure: OtherFailure;
  readonly ignores?: NonNullable<Sought['ignores']>;
  /** When the load began, on the clock of the diagnosis. */
  readonly loadNs: number;
}

export interface ShrinkStoredOptions {
  readonly replayer: Replayer;
  readonly store: string;
  /** For all of the work. */
  readonly limitMs: number;
  /** The number of replays that measure the rate. */
  readonly times: number;
  /** The measurement ends early with this many failures. */
  readonly enoughFailures?: number | undefined;
  readonly signal: AbortSignal;
  readonly progress: { show(line: string): void; log(line: string): void };
}

export const maxMeasuringShare = 0.4;

/** The state of one command. */
export interface Work extends ShrinkStoredOptions {
  readonly run: FailedRun;
  readonly sought: Sought;
  readonly momentsMs: readonly number[];
  readonly endMs: number;
}

export interface Measurement {
  /** Measured on fresh replays of the result. Absent if none finished. */
  readonly rate?: Rate;
  readonly cause?: Cause;
  /** The rate of the result by time, with its 90% interval. */
  readonly perMinute?: ReturnType<typeof perMinute>;
  /** Present if the result is a recipe. It then has no `rate` and no `cause`. */
  readonly recipe?: { readonly command: string; readonly rate: Recurrence };
}

export interface Result extends Measurement {
  readonly search: SearchResult;
  readonly run: CheckedRun | undefined;
}

export const until = (endMs: number, signal: AbortSignal): AbortSignal =>
  timeLimit(endMs - monotonicMs(), signal).signal;

/** The search's result replaces the run that chose the method. */
export async function bestOf(
  { best }: SearchResult,
  first: Best | undefined,
  { replayer }: Work,
): Promise<CheckedRun | undefined> {
  if (best !== undefined && first !== undefined) await replayer.discard(first.run);
  return (best ?? first)?.run;
}
