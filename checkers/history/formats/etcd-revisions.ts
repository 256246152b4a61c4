import { type Exchange, stepsOf } from './etcd-requests.ts';
import type { Interval, Time } from './interval-events.ts';

/** Responses to `compact` and `defragment` carry a revision that is not linearizable. */
const linearizable = new Set(['range', 'txn', 'leaseGrant', 'leaseRevoke']);

export const revisionOf = ({ request, response }: Exchange): number =>
  linearizable.has(request.Type ?? '') && typeof response?.Revision === 'number' ? response.Revision : 0;

export const hasRevision = (exchange: Exchange): boolean => revisionOf(exchange) > 0;

export const changesStore = (exchange: Exchange): boolean =>
  stepsOf(exchange).some(
    ({ step, result }) =>
      step.Type === 'put-operation' || (step.Type === 'delete-operation' && (result?.Deleted ?? 0) > 0),
  );

/**
 * Models the store's revision as an additional register, named `key`. A request that changed the store is a `cas` from
 * the next lower revision in the file to its own, and any other request reads its revision. The register is
 * linearizable if and only if revisions never decrease in real time, no two changes share one, and none is reported
 * before its change started.
 *
 * A revision without an acknowledged change comes from an indeterminate request or from a lease. It gets an
 * indeterminate `cas`, which starts with the first request that depends on it.
 */
export function revisionIntervals(exchanges: readonly Exchange[], key: string): Interval[] {
  const byRevision = new Map<number, Exchange[]>();
  for (const exchange of exchanges.filter(hasRevision)) {
    const same = byRevision.get(revisionOf(exchange));
    if (same === undefined) byRevision.set(revisionOf(exchange), [exchange]);
    else same.push(exchange);
  }
  const descending = [...byRevision.keys()].sort((a, b) => b - a);
  const intervals: Interval[] = [];
  let earliest: Time = Number.POSITIVE_INFINITY;
  for (const [at, revision] of descending.entries()) {
    const reports = byRevision.get(revision)!;
    const change = { f: 'cas', key, value: [descending[at + 1] ?? null, revision] };
    for (const exchange of reports) {
      const { client, from, to, line } = exchange;
      const call = changesStore(exchange) ? change : { f: 'read', key };
      const completion = { type: 'ok', value: call === change ? change.value : revision } as const;
      intervals.push({ client: `${client}/revision`, from, to, line, call, completion });
      if (from < earliest) earliest = from;
    }
    if (reports.some(changesStore)) continue;
    const { line } = reports[0]!;
    intervals.push({
      client: undefined,
      from: earliest,
      to: undefined,
      line,
      call: change,
      completion: { type: 'info' },
    });
  }
  return intervals;
}
