/** Every reason to repeat a run with one changed setting. Each applies at most once. */
import type { Crash } from '../cluster/environment.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { EnvironmentError } from '../support/errors.ts';
import { loopAmong } from './endless-loop.ts';

/** What an attempt has shown. */
export interface Symptoms {
  readonly hasViolation?: boolean;
  readonly crashes?: readonly Crash[];
  /** Why the cluster did not start. */
  readonly failedStart?: string | undefined;
  readonly speed?: number | undefined;
  /** A finding that fast clocks may have caused, and the part of the run around it. */
  readonly unconfirmed?: { readonly what: string; readonly schedule: Schedule } | undefined;
  /** See `RunSummary.overload`. */
  readonly overload?: string | undefined;
}

/** How an attempt differs from the run as it was requested. */
export interface Changes {
  /** See `RunOptions.earlierLoop`. */
  readonly earlierLoop?: Crash;
  readonly speed?: number;
  readonly schedule?: Schedule;
  readonly isAlone?: true;
  readonly notes?: readonly string[];
}

const slowdown = 3;

/** Each returns undefined if the attempt stands. */
export const repetitions = {
  /** An endless loop is detected by a limit in real time, so one run alone does not prove it. */
  forSameLoop({ crashes = [] }) {
    const earlierLoop = loopAmong(crashes);
    return earlierLoop && { earlierLoop };
  },

  /** A start can be mostly work, such as copying a database, which fast timeouts cut short again and again. */
  slower({ failedStart, speed = 1, hasViolation }) {
    if (failedStart === undefined || speed === 1 || hasViolation) return undefined;
    const lower = Math.ceil(speed / slowdown);
    const notes = [
      `the cluster did not start at speed ${speed}, so the run was repeated at speed ${lower}`,
      `at speed ${speed}: ${failedStart}`,
    ];
    return { speed: lower, notes };
  },

  /** It is stored beside the first attempt, which it replaces only if it shows a violation. */
  atNormalSpeed: ({ unconfirmed, speed }) =>
    unconfirmed && {
      schedule: unconfirmed.schedule,
      notes: [`this replay at normal speed confirms a finding of a run at speed ${speed}: ${unconfirmed.what}`],
    },

  /** A campaign postpones it until all other runs have ended. */
  alone: ({ overload }) => (overload === undefined ? undefined : { isAlone: true }),
} satisfies Record<string, (symptoms: Symptoms) => Changes | undefined>;

export type Repetition = keyof typeof repetitions;

export interface Attempt<Result> {
  readonly result: Promise<Result>;
  /** Must not reject. */
  readonly symptoms: Promise<Symptoms>;
}

/** An attempt that fails with an `EnvironmentError` has not started. Any other error has no symptoms, and so stands. */
export function attemptOf<Result>(
  result: Promise<Result>,
  symptomsOf: (result: Result) => Symptoms,
  speed?: number,
): Attempt<Result> {
  return { result, symptoms: result.then(symptomsOf, symptomsOfError).then((own) => ({ ...own, speed })) };
}

const symptomsOfError = (error: unknown): Symptoms =>
  error instanceof EnvironmentError ? { failedStart: error.message } : {};

/**
 * Resolves to the last attempt. The repetitions are tried in the given order, and each takes back the changes of those
 * before it, since it may remove their cause.
 */
export async function withRepetitions<Result>(
  allowed: readonly Repetition[],
  start: (changes: Changes) => Attempt<Result>,
  signal: AbortSignal | undefined,
): Promise<Result> {
  async function lastAttempt(names: readonly Repetition[], changes: Changes): Promise<Attempt<Result>> {
    const name = names.at(-1);
    if (name === undefined) return start(changes);
    const earlier = names.slice(0, -1);
    const first = await lastAttempt(earlier, changes);
    const change: Changes | undefined = repetitions[name](await first.symptoms);
    return change === undefined || signal?.aborted ? first : lastAttempt(earlier, { ...changes, ...change });
  }
  return (await lastAttempt(allowed, {})).result;
}
