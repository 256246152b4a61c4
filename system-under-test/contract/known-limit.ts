/**
 * A documented limit of a system's guarantees. A violation beyond the limit is expected, but still counts as a
 * violation.
 */
export interface KnownLimit {
  /** A sentence that explains why clients may observe anomalies. */
  readonly why: string;
  /** Where the limit is documented. */
  readonly source: string;
  /** A run is beyond the limit if it includes one of these faults. An empty list matches every run. */
  readonly faults: readonly string[];
  /** The option values under which the limit applies. Default: any. */
  readonly options?: Readonly<Record<string, string>>;
  /** The workloads whose checked property the limit affects. Default: all. */
  readonly workloads?: readonly string[];
}

/** Many systems do not promise to survive these, so they are tested unasked only if a system lists them. */
export const optInFaults = ['disk:flip', 'disk:truncate', 'data-loss'] as const;
export type OptInFault = (typeof optInFaults)[number];
