import { parseDurationMs } from './duration.ts';

/**
 * The leases that a lock service grants.
 *
 * @example
 * import type { Leases } from 'faultline';
 *
 * export const leases: Leases = { min: '15s', max: '60s' };
 */
export interface Leases {
  /** The shortest lease that the service grants, such as `15s`. Default: any. */
  readonly min?: string;
  /** The longest lease that it grants. Default: at least `10s`, and three times `min`. */
  readonly max?: string;
  /**
   * A lock lasts as long as its client's session, instead of `ttlMs`. Default: false; without `leases`, true unless the
   * definition of `acquire` or `lease-acquire` mentions `ttlMs`.
   */
  readonly session?: boolean;
  /** A release succeeds even if the lease had ended, and then does nothing. Default: false. */
  readonly quietRelease?: boolean;
}

/** The allowed length that is nearest to `ms`. */
export const allowedLeaseMs = (ms: number, { min, max }: Leases = {}): number =>
  Math.max(parseDurationMs(min) ?? 0, Math.min(ms, parseDurationMs(max) ?? ms));

const defaultLongMs = 10_000;
const maxLongMs = 60_000;

/** The length of a lease that should outlast a restart or a failover. */
export function longLeaseMs(leases: Leases = {}): number {
  const withoutMax = Math.max(defaultLongMs, 3 * allowedLeaseMs(0, leases));
  return allowedLeaseMs(leases.max === undefined ? withoutMax : maxLongMs, leases);
}

/** For a system that declares no leases. If its requests may ignore `ttlMs`, the loss of a long lease proves nothing. */
export function assumedLeases(operations: object = {}, ofProgram: readonly string[] = []): Leases | undefined {
  const names = ['acquire', 'lease-acquire'];
  const sources = Object.entries(operations)
    .filter(([name]) => names.includes(name))
    .map(([, given]) => (typeof given === 'function' ? String(given) : JSON.stringify(given)));
  const isUnknown =
    sources.some((source) => !source?.includes('ttlMs')) || names.some((name) => ofProgram.includes(name));
  return isUnknown ? { session: true } : undefined;
}
