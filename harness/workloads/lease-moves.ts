/** The locks and the moves that the scripts for leases share. */
import type { Value } from '../../checkers/history/operation.ts';
import type { Move } from './generator/contests.ts';
import type { Completed } from './generator/generator.ts';
import { isGrant, type LeaseSettings } from './lock-cycle.ts';

export const shortPrefix = 'short';
export const longPrefix = 'long';
/** Long leases that their holder keeps renewing, through any client or only through its own. */
export const roamingPrefix = `${longPrefix}-roaming`;
export const renewedPrefix = `${longPrefix}-renewed`;
/** Short leases that one owner acquires twice. */
export const regrantPrefix = `${shortPrefix}-twice`;
/** Short leases that are released long after their end. */
export const overduePrefix = `${shortPrefix}-overdue`;
/** Short leases that are released or renewed around their end. */
export const endingPrefix = `${shortPrefix}-ending`;
export const probePrefix = 'probe';
export const roamingProbePrefix = `${probePrefix}-roaming`;
export const retryMs = 400;

export const hasPrefix = (key: Value | undefined, ...prefixes: readonly string[]): boolean =>
  prefixes.some((prefix) => String(key).startsWith(prefix));

/** A probe has a `minTtlMs` of 0, so that no checker relies on its lease. */
export const acquire = (key: string, ttlMs: number, minTtlMs?: number): Move => ({
  operation: (process) => ({
    f: 'acquire',
    key,
    value: { owner: `p${process}`, ttlMs, ...(minTtlMs !== undefined && { minTtlMs }) },
  }),
});

export const grantIn = (completed: readonly Completed[]): Completed | undefined =>
  completed.find(({ operation, type, result }) => operation.f === 'acquire' && type === 'ok' && isGrant(result));

export interface LeaseContestOptions extends LeaseSettings {
  readonly series: string;
  /** Those that clients use. */
  readonly nodes?: readonly string[] | undefined;
  /** A renewal specifies the length of its lease. */
  readonly renewsWithTtl: boolean;
}

/** A renewal or a release of this grant, by the client that got it. */
export const asHolder = (
  { process, operation: { key = null }, result = null }: Completed,
  f: string,
  more = {},
): Move => ({
  by: process,
  operation: () => ({ f, key, value: { owner: `p${process}`, token: result, ...more } }),
});

export const renewalOf = (grant: Completed, { renewsWithTtl }: LeaseContestOptions): Move => {
  const { owner: _, ...lengths } = grant.operation.value as { readonly [name: string]: Value };
  return asHolder(grant, 'renew', renewsWithTtl ? lengths : {});
};

/** A service that lets these requests hang must not take up all clients. */
export const delayAfter = (completed: readonly Completed[]): number =>
  completed.some(({ type }) => type === 'info') ? 4 * retryMs : retryMs;
