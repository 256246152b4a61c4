import { expectedDuration, parseDurationMs } from './duration.ts';

/** What a job queue guarantees. The `job-queue` workload checks it. */
export interface JobGuarantees {
  /** How often the effect of an accepted job is committed. Default: `at-least-once`. */
  readonly effects?: 'at-least-once' | 'at-most-once' | 'exactly-once';
  /** Whether a job may be executed again, for example after its worker lost the lock. Default: true. */
  readonly mayRerun?: boolean;
  /** Whether two executions of one job may overlap. Default: true. */
  readonly mayOverlap?: boolean;
  /**
   * How soon every accepted job finishes once the faults have ended, such as `10s`. A job that misses this deadline is a
   * violation. By default there is no deadline, and an unfinished job makes the run undecided.
   */
  readonly within?: string;
}

const allowed: Readonly<Record<Exclude<keyof JobGuarantees, 'within'>, readonly unknown[]>> = {
  effects: ['at-least-once', 'at-most-once', 'exactly-once'],
  mayRerun: [true, false],
  mayOverlap: [true, false],
};

/** Describes the first mistake in a declaration that was not type-checked. */
export function jobGuaranteesError(given: unknown): string | undefined {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    return `jobs: expected an object such as { effects: 'exactly-once' }, got ${JSON.stringify(given)}`;
  for (const [name, value] of Object.entries(given)) {
    if (name === 'within') {
      if (value === undefined || parseDurationMs(value) !== undefined) continue;
      return `jobs.within: ${expectedDuration}, got ${JSON.stringify(value)}`;
    }
    if (!Object.hasOwn(allowed, name))
      return `jobs: expected one of ${Object.keys(allowed).join(', ')}, within, got '${name}'`;
    const values = allowed[name as keyof typeof allowed];
    if (value !== undefined && !values.includes(value))
      return `jobs.${name}: expected one of ${values.join(', ')}, got ${JSON.stringify(value)}`;
  }
  return undefined;
}
