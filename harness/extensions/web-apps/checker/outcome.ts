/** What one execution of a race leaves: responses, changed rows and calls to mocks. */

export type Data = null | boolean | number | string | readonly Data[] | { readonly [name: string]: Data };
export type Fields = Readonly<Record<string, Data>>;

/**
 * A row that differs from the start of the execution. A Redis key is a row without a `table`, with the fields `key`,
 * `type`, `value` and `expires` (a boolean). A call to a mock is a new row whose table is its route.
 */
export interface RowChange {
  /** The role of the database or mock. */
  readonly role: string;
  readonly table?: string;
  /** Absent for a new row. */
  readonly before?: Fields;
  /** Absent for a deleted row. */
  readonly after?: Fields;
  /** The columns of `after` that the database has filled from a sequence or a similar counter. */
  readonly generated?: readonly string[];
  /** When the Redis key in `after` expires, on the wall clock. */
  readonly expiresAtMs?: number;
  /** It stands for a job that is compared by its payload. */
  readonly isJob?: boolean;
  /** Present for a call to a mock. */
  readonly call?: { readonly idempotencyKey: string | undefined };
}

export interface RaceResponse {
  /** `failed` is a refusal. `unknown` is a server error, or no response. */
  readonly kind: 'ok' | 'failed' | 'unknown';
  /** Absent if there was no response. */
  readonly status?: number;
  readonly body: Data;
  /** It answers a retry. */
  readonly isRetry?: boolean;
  /** The names of the cookies that it sets. */
  readonly cookies?: readonly string[];
  /** `POST /shows/1/book`, with the start of its body. */
  readonly request?: string;
  /** The tables and keys whose content its statements depended on, and those that they wrote. See `nameOf`. */
  readonly reads?: readonly string[];
  readonly writes?: readonly string[];
  /** Those of `writes` that it did not roll back. */
  readonly committed?: readonly string[];
}

export interface Outcome {
  /** By request. Null for one that was not sent. */
  readonly responses: readonly (RaceResponse | null)[];
  readonly changes: readonly RowChange[];
  /** Generated ids that are in no `generated` column, such as those from a counter in Redis. */
  readonly ids?: readonly string[];
  /** On the wall clock, to recognize generated times. */
  readonly startMs: number;
  readonly endMs: number;
  /** The lane that a fault hit. That of a job or webhook has no response. */
  readonly faulted?: number;
  /** The sequences had no ranges of their own, so two equal numbers need not be a reference. */
  readonly idsMayCoincide?: boolean;
  /** The answers to the known reads, which were sent afterwards in two rounds, and the changes up to their end. */
  readonly later?: Outcome;
}

/** The outcome of some or all requests, one after another. */
export interface SerialOutcome extends Outcome {
  readonly order: readonly number[];
  /** The order of all lanes, if a job or other work does not run right after its cause. */
  readonly lanes?: readonly number[] | undefined;
  /** Background work has run since, with or without a restart of the application. */
  readonly settledBy?: 'restart' | 'wait';
}

/** `role/table` or `role/key`. In a list of names, `role/*` stands for all of a role. */
export const nameOf = ({ role, table, before, after }: RowChange): string =>
  `${role}/${table ?? (after ?? before)!.key}`;

export const isAmong = (change: RowChange, names: readonly string[] = []): boolean =>
  names.includes(nameOf(change)) || names.includes(`${change.role}/*`);

export const isRead = ({ request = '' }: RaceResponse): boolean => /^(GET|HEAD) /.test(request);

/** The values that sequences and counters have generated. */
export const idsOf = ({ changes, ids = [] }: Pick<Outcome, 'changes' | 'ids'>): string[] => [
  ...ids,
  ...changes.flatMap(({ generated = [], after }) => generated.map((name) => String(after?.[name]))),
];

/** The ids of the omitted changes are still recognized elsewhere. */
export const withoutChanges = (outcome: Outcome, isOmitted: (change: RowChange) => boolean): Outcome => ({
  ...outcome,
  ids: idsOf(outcome),
  changes: outcome.changes.filter((change) => !isOmitted(change)),
});
