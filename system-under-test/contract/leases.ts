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
  /** The longest lease that it grants. Default: any, and a long lease that ends early is suspect. */
  readonly max?: string;
  /**
   * A lock lasts as long as its client's session, instead of `ttlMs`. Default: false; without `leases`, true until a
   * lock has expired on time.
   */
  readonly session?: boolean;
  /** A release succeeds even if the lease had ended, and then does nothing. Default: false. */
  readonly quietRelease?: boolean;
  /**
   * When a lease starts: at its `grant`, or at the `request`, so that it runs while the acquire waits. Default: unknown;
   * a lease that is too short only if it starts at the grant makes a run undecided.
   */
  readonly startsAt?: 'grant' | 'request';
  /**
   * Renewals and releases pass their token, so those of an earlier grant of the same owner have no effect. Default: false;
   * in a system file, true if their requests use `token`.
   */
  readonly checksToken?: boolean;
  /** The service may shorten a long lease without reporting that. @internal */
  readonly mayBeCapped?: true;
  /** Only an experiment can show whether the service applies `ttlMs`. @internal */
  readonly mayIgnoreTtl?: true;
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

const acquireNames = ['acquire', 'lease-acquire'];

const definitionsOf = (names: readonly string[], operations: object): unknown[] =>
  Object.entries(operations).flatMap(([name, given]) => (names.includes(name) ? [given] : []));

const acquiresIn = (operations: object): unknown[] => definitionsOf(acquireNames, operations);

/** The argument, and not a field such as `secrets.token` or a text. */
const tokenArgument = /(?:\$\$\.|(?<![.\w"']))token\b/;

function usesToken(definition: unknown): boolean {
  if (typeof definition !== 'object') return false;
  const steps = [definition].flat() as readonly { readonly request?: object; readonly answers?: readonly object[] }[];
  const expressions = steps.flatMap(({ request = {}, answers = [] }) => [
    ...(JSON.stringify(request).match(/\{\{.*?\}\}/g) ?? []),
    ...answers.flatMap(Object.values).map(String),
  ]);
  return expressions.some((expression) => tokenArgument.test(expression));
}

/**
 * Without its token, a late release is the same request as a valid one. Only a template shows what it sends, so a function
 * or a client program needs a declaration.
 */
function passesTokens(operations: object): boolean {
  const given = definitionsOf(['renew', 'release', 'lease-renew', 'lease-release'], operations);
  return given.length > 0 && given.every(usesToken);
}

/** For a system file that declares no leases. A template without `ttlMs` cannot request one. */
export function assumedLeases(templates: object = {}, ofProgram: readonly string[] = []): Leases | undefined {
  const isUnknown =
    acquiresIn(templates).some((template) => !JSON.stringify(template)?.includes('ttlMs')) ||
    acquireNames.some((name) => ofProgram.includes(name));
  return isUnknown ? { session: true } : undefined;
}

/** Marks what a user's definition leaves open, so that a run relies on it only after an experiment. */
export function withUnknowns(declared: Leases | undefined, operations: object = {}): Leases | undefined {
  const tokens = passesTokens(operations) && { checksToken: true };
  if (declared !== undefined)
    return { ...tokens, ...declared, ...(!declared.session && declared.max === undefined && { mayBeCapped: true }) };
  const acquires = acquiresIn(operations);
  if (acquires.length === 0) return undefined;
  const mayIgnoreTtl = acquires.some((given) => typeof given === 'function');
  return { ...tokens, mayBeCapped: true, ...(mayIgnoreTtl && { mayIgnoreTtl }) };
}
