/** What a job queue guarantees. The `job-queue` workload checks it. */
export interface JobGuarantees {
  /** How often the effect of an accepted job is committed. Default: `at-least-once`. */
  readonly effects?: 'at-least-once' | 'at-most-once' | 'exactly-once';
  /** Whether a job may be executed again, for example after its worker lost the lock. Default: true. */
  readonly mayRerun?: boolean;
  /** Whether two executions of one job may overlap. Default: true. */
  readonly mayOverlap?: boolean;
}

const allowed: Readonly<Record<keyof JobGuarantees, readonly unknown[]>> = {
  effects: ['at-least-once', 'at-most-once', 'exactly-once'],
  mayRerun: [true, false],
  mayOverlap: [true, false],
};

/** Describes the first mistake in a declaration that was not type-checked. */
export function jobGuaranteesError(given: unknown): string | undefined {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    return `jobs: expected an object such as { effects: 'exactly-once' }, got ${JSON.stringify(given)}`;
  for (const [name, value] of Object.entries(given)) {
    if (!Object.hasOwn(allowed, name)) return `jobs: expected one of ${Object.keys(allowed).join(', ')}, got '${name}'`;
    const values = allowed[name as keyof JobGuarantees];
    if (value !== undefined && !values.includes(value))
      return `jobs.${name}: expected one of ${values.join(', ')}, got ${JSON.stringify(value)}`;
  }
  return undefined;
}
