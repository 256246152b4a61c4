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
}

export interface RaceResponse {
  /** `failed` is a refusal. `unknown` is a server error, or no response. */
  readonly kind: 'ok' | 'failed' | 'unknown';
  /** Absent if there was no response. */
  readonly status?: number;
  readonly body: Data;
  /** It answers a retry. */
  readonly isRetry?: boolean;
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
  /** The request that a fault hit. */
  readonly faulted?: number;
}

/** The outcome of some or all requests, one after another. */
export interface SerialOutcome extends Outcome {
  readonly order: readonly number[];
  /** Background work has run since, with or without a restart of the application. */
  readonly settledBy?: 'restart' | 'wait';
}
