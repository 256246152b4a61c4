/** The locks and the moves that the scripts for leases share. */
import type { Value } from '../../checkers/history/operation.ts';
import type { Move } from './generator/contests.ts';
import type { Completed } from './generator/generator.ts';
import { isGrant } from './lock-cycle.ts';

export const shortPrefix = 'short';
export const longPrefix = 'long';
export const probePrefix = 'probe';
export const controlPrefix = 'control';
export const retryMs = 400;

export const hasPrefix = (key: Value | undefined, ...prefixes: readonly string[]): boolean =>
  prefixes.some((prefix) => String(key).startsWith(prefix));

/** With `minTtlMs`, the checkers allow the service to shorten the lease to that length. */
export const acquire = (key: string, ttlMs: number, minTtlMs?: number): Move => ({
  operation: (process) => ({
    f: 'acquire',
    key,
    value: { owner: `p${process}`, ttlMs, ...(minTtlMs !== undefined && { minTtlMs }) },
  }),
});

export const grantIn = (completed: readonly Completed[]): Completed | undefined =>
  completed.find(({ operation, type, result }) => operation.f === 'acquire' && type === 'ok' && isGrant(result));
