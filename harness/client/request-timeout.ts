/** How long a client waits for a response: `--request-timeout`, the system's `requestTimeout`, or a default. */
import type { System } from '../../system-under-test/contract/system.ts';
import { UsageError } from '../support/errors.ts';
import { durationMs } from '../support/units.ts';

const maxTimeoutMs = 3_600_000;

/** The system with the value of `--request-timeout`, if any, in place of its own. @throws UsageError */
export function withRequestTimeout(system: System, given: string | undefined): System {
  const requestTimeoutMs = given === undefined ? system.requestTimeoutMs : durationMs(given, '--request-timeout');
  if (requestTimeoutMs === undefined) return system;
  if (requestTimeoutMs <= maxTimeoutMs) return { ...system, requestTimeoutMs };
  const place = given === undefined ? system.source?.placeOf(['requestTimeout']) : '--request-timeout';
  throw new UsageError(`${place}: expected a timeout of at most 60m, found ${requestTimeoutMs / 1000} s`);
}

/** For the harness's own requests, such as the setup. A short timeout for clients must not make them fail. */
export const timeoutOfAtLeast = (minMs: number, system: System | undefined): number =>
  Math.max(minMs, system?.requestTimeoutMs ?? 0);

/** Matches the client's own errors, and not a timeout that a server reports. */
export const isTimeout = (error: string): boolean =>
  /^(no session: )?timeout(: no reply within [\d.]+ ms)?(, after a redirect from \S+)?$/.test(error);

export const timeoutSetting = "--request-timeout or the system's requestTimeout";

export const withTimeoutHint = (text: string, timeoutMs: number): string =>
  `${text} (the request timeout is ${timeoutMs / 1000} s; to change it, set ${timeoutSetting})`;

/** Returns any other error unchanged. */
export const explainTimeout = (error: string, timeoutMs: number): string =>
  isTimeout(error) ? withTimeoutHint(error, timeoutMs) : error;
