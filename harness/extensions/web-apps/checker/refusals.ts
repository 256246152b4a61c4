/** What a response other than a success says about the effect of its request. */
import type { Baseline } from './baseline.ts';
import type { Outcome, RaceResponse } from './outcome.ts';
import type { Tolerances } from './tolerances.ts';

export interface ErrorRemark {
  readonly kind: 'other-error' | 'server-error' | 'new-refusal';
  readonly request: number;
}

/** A conflict, a failed precondition, a lock and a rate limit: concurrency is expected to cause these. */
const contentionStatuses = [409, 412, 423, 429];

/** Whether the client's response allows that the request did what it does in `serial`. */
export function mayStandFor(outcome: Outcome, serial: Outcome, request: number, tolerances: Tolerances): boolean {
  const found = outcome.responses[request]!;
  const expected = serial.responses[request]?.kind;
  if (found.kind === 'ok') return expected === 'ok';
  if (!tolerances.has('error')) return found.kind === expected && found.status === serial.responses[request]!.status;
  if (found.kind === 'unknown') return true;
  // A retry may be refused as a duplicate, but then the first attempt must have happened.
  if (found.isRetry && tolerances.has('fault')) return expected !== undefined || isTemporary(found, outcome);
  return expected !== 'ok';
}

/**
 * Whether the request committed the writes of a serial order in which the same refusal has an effect, as when it counts
 * a failed attempt. An order without the request would then explain only that those writes were lost.
 */
export function isRefusalWithEffect({ responses, faulted }: Outcome, request: number, baseline: Baseline): boolean {
  const { kind, status, committed = [] } = responses[request]!;
  if (kind !== 'failed' || request === faulted) return false;
  return baseline.latest.some((serial) => {
    const own = serial.responses[request];
    if (own?.status !== status || !own?.committed?.length) return false;
    if (!own.committed.every((name) => committed.includes(name))) return false;
    const others = serial.order.filter((at) => at !== request).join();
    const without = baseline.latest.find(({ order }) => order.join() === others);
    const scope = { requests: [], withoutExpiring: 'all', withoutQueueOrder: true } as const;
    return without !== undefined && baseline.compare(serial, without, scope) !== undefined;
  });
}

/** The client can log in again, or wait until the lock of its first attempt expires. */
const isTemporary = ({ status }: RaceResponse, { changes }: Outcome): boolean =>
  status === 401 ||
  status === 403 ||
  changes.some(({ table, after }) => table === undefined && after?.expires === true);

/** `serial` has the same data as the outcome, and `all` are the outcomes of every order. */
export function errorRemarks(
  outcome: Outcome,
  serial: Outcome,
  request: number,
  all: readonly Outcome[],
): ErrorRemark[] {
  const { kind, status, isRetry } = outcome.responses[request]!;
  const expected = serial.responses[request];
  if (kind === 'ok' || (expected && expected.status === status)) return [];
  if (request === outcome.faulted)
    return isRetry && (kind === 'unknown' || !expected) ? [{ kind: 'server-error', request }] : [];
  if (kind === 'unknown') return [{ kind: 'server-error', request }];
  if (expected) return [{ kind: 'other-error', request }];
  const isKnown = all.some(
    ({ responses }) => responses[request]?.kind === kind && responses[request].status === status,
  );
  return isKnown || contentionStatuses.includes(status!) ? [] : [{ kind: 'new-refusal', request }];
}
