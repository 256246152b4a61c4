import type { Failure, Proof } from '../failure.ts';
import { formatTime } from '../grammar.ts';
import { isSeenByClients } from './rank.ts';

type Timed = Failure & { readonly proof: Proof };

/**
 * Selects the first failure that clients saw, because later ones may be its consequences. A more severe failure takes its
 * place if it may have happened by then, as a lost write that first shows in a stale read.
 */
export function firstFailure(candidates: readonly (Failure | undefined)[]): Failure | undefined {
  const bySeverity = candidates.filter((one) => one !== undefined).sort((a, b) => a.rank - b.rank);
  const timed = bySeverity.filter((one): one is Timed => one.proof !== undefined && isSeenByClients(one.rank));
  const firstNs = Math.min(...timed.map(({ proof }) => proof.toNs));
  const [first] = timed
    .filter(({ proof }) => proof.fromNs <= firstNs)
    .sort((a, b) => a.rank - b.rank || a.proof.toNs - b.proof.toNs);
  const [worst] = bySeverity;
  if (worst === undefined) return undefined;
  const othersThan = (chosen: Failure): Failure[] =>
    bySeverity.flatMap((one) => [...(one === chosen ? [] : [one]), ...(one.others ?? [])]);
  if (first === undefined) return { ...worst, others: othersThan(worst) };
  const earlier = timed.find(({ proof }) => proof.toNs === firstNs && firstNs < first.proof.toNs);
  const remarks = [
    ...(first.remarks ?? []),
    ...(earlier === undefined || first.remarks?.length
      ? []
      : [`The first violation was at ${formatTime(firstNs)} (${earlier.kind}).`]),
    ...(worst.rank < first.rank ? [`Later: ${worst.headline}.`] : []),
  ];
  return { ...first, remarks, others: othersThan(first) };
}
