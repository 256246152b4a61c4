/** When a node showed that it works. Reads do not count, because a node that cannot write may still serve them. */
import { type History, OK } from '../../../checkers/history/history.ts';
import { firstWhere } from '../../diagnosis/operation-index.ts';
import { isRead, isRefusal, valueAt } from '../../workloads/effects.ts';
import type { Interval } from '../availability/periods.ts';
import type { RecordedRun } from './recorded-run.ts';

/** A node can complete these without its disk and its peers. The leader of etcd, for one, renews leases in memory. */
const localOperations = new Set(['subscribe', 'assign', 'crash', 'echo', 'generate', 'renew', 'release', 'compact']);

/** True also for the operations of a user's workload, whose effects are unknown. */
export const mayWrite = (f: string): boolean => !localOperations.has(f);

const writeOperations = new Set([
  'write',
  'put',
  'cas',
  'delete',
  'compare-and-delete',
  'batch',
  'add',
  'append',
  'txn',
  'transfer',
  'propose',
  'acquire',
  'enqueue',
  'produce',
  'send',
]);

export const isKnownWrite = (f: string): boolean => writeOperations.has(f);

/** When the node, or else any, acknowledged the first write that lies wholly within the interval. */
export function firstWriteNs(
  history: History,
  node: string | undefined,
  { fromNs, toNs }: Interval,
  isWrite = mayWrite,
): number | undefined {
  const invokedNs = (op: number): number => history.invokedNs[op] ?? Infinity;
  for (let op = firstWhere(history.length, (at) => invokedNs(at) > fromNs); invokedNs(op) < toNs; op++) {
    const completedNs = history.completedNs[op] ?? Infinity;
    if (history.outcome[op] !== OK || completedNs >= toNs || (node !== undefined && history.node(op) !== node))
      continue;
    const f = history.names.get(history.f[op] ?? 0);
    if (isWrite(f) && !isRead(f, valueAt(history, history.input[op])) && !isRefusal(history, op, f)) return completedNs;
  }
  return undefined;
}

/** When the node first served in the interval: it acknowledged a write or else applied an entry. */
export function firstServiceNs(run: RecordedRun, node: string, interval: Interval): number | undefined {
  const { fromNs, toNs } = interval;
  const writeNs = firstWriteNs(run.history, node, interval);
  if (writeNs !== undefined) return writeNs;
  const samples = run.observations.statuses.filter(
    (one) => one.node === node && one.applied !== undefined && one.fromNs > fromNs && one.fromNs < toNs,
  );
  const [first] = samples;
  return samples.find(({ group, applied = 0 }) => group === first?.group && applied > (first?.applied ?? 0))?.fromNs;
}

/** Whether a request to the node that began in the interval did not succeed. */
export const hasFailedRequest = (history: History, node: string, { fromNs, toNs }: Interval): boolean =>
  history.invokedNs.some(
    (ns, op) => ns > fromNs && ns < toNs && history.outcome[op] !== OK && history.node(op) === node,
  );
