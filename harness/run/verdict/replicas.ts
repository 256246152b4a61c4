/** Replicas that have applied the same entries must have the same state, whenever each was sampled. */
import type { Checker } from '../../../checkers/checker.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import type { StatusSample } from '../../store/observations.ts';
import { seconds } from '../../support/format.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';
import { replicasChecker, witness } from './witnesses.ts';

const withDigest = (samples: readonly StatusSample[]): StatusSample[] =>
  samples.filter(({ applied, digest }) => applied !== undefined && digest !== undefined);

/** The samples of each index that several nodes of a group reported. */
const comparableIn = (samples: readonly StatusSample[]): StatusSample[][] =>
  [...Map.groupBy(withDigest(samples), ({ group, applied }) => `${applied} ${group}`).values()].filter((same) =>
    same.some(({ node }) => node !== same[0]?.node),
  );

/** Two samples at the first index with different digests. The second has the rarer digest. */
export function divergenceIn(samples: readonly StatusSample[]): readonly [StatusSample, StatusSample] | undefined {
  for (const same of comparableIn(samples)) {
    const byName = same.toSorted((a, b) => Number(a.node > b.node) - Number(a.node < b.node));
    const byDigest = [...Map.groupBy(byName, ({ digest }) => digest).values()].sort((a, b) => b.length - a.length);
    if (byDigest.length === 1) continue;
    for (const one of byDigest.flat()) {
      const other = byName.find(({ node, digest }) => node !== one.node && digest !== one.digest);
      if (other !== undefined) return [one, other];
    }
  }
  return undefined;
}

export const inGroup = ({ group }: Pick<StatusSample, 'group'>): string => (group === undefined ? '' : `in ${group}, `);

/** Empty if no two replicas could be compared. */
export function replicaCheckers(samples: readonly StatusSample[]): Checker[] {
  const divergence = divergenceIn(samples);
  if (divergence === undefined)
    return comparableIn(samples).length > 0 ? [witness(replicasChecker, undefined, {})] : [];
  const [one, other] = divergence;
  const atNs = Math.max(one.fromNs, other.fromNs);
  const why = `${inGroup(one)}${one.node} and ${other.node} have both applied ${one.applied} entries but their states differ (${one.digest}, ${other.digest}), as of ${seconds(atNs)}`;
  return [witness(replicasChecker, why, { nodes: [one.node, other.node], samples: divergence })];
}

/** What a divergence assumes about the system's `status`. */
export const divergenceNotes = (samples: readonly StatusSample[]): string[] =>
  divergenceIn(samples) === undefined
    ? []
    : [
        "this assumes that 'status' reports the digest of exactly the applied index, and that no applied entry is undone",
      ];

/** The nodes that have reported digests since `sinceNs` beside other replicas, but only at indexes of their own. */
export function uncomparedReplicas(samples: readonly StatusSample[], sinceNs: number): string[] {
  const compared = new Set(comparableIn(samples).flat());
  const recent = withDigest(samples).filter(({ toNs }) => toNs >= sinceNs);
  const nodes = [...Map.groupBy(recent, ({ group }) => group).values()]
    .map((ofGroup) => [...Map.groupBy(ofGroup, ({ node }) => node)])
    .filter((replicas) => replicas.length > 1)
    .flatMap((replicas) => replicas.filter(([, own]) => !own.some((sample) => compared.has(sample))));
  return [...new Set(nodes.map(([node]) => node))];
}

/** Only a comparison after the faults shows that none of them has changed a replica. */
export function comparisonChecks({ run, observations }: RecordedRun): CoverageCheck[] {
  const { statuses, hasLoadSamples, recoveredNs } = observations;
  const recovery = recoveredNs === undefined ? undefined : phaseOf(run, 'recover');
  const nodes = hasLoadSamples ? uncomparedReplicas(statuses, recovery?.fromNs ?? 0) : [];
  if (nodes.length === 0) return [];
  const what = `the digest of ${nodes.join(', ')} was not compared${recovery ? ' after the load' : ''}, because no other node reported the same index`;
  return [{ ...condition('nodes', 'digests'), ok: false, doubt: 'untested-check', what }];
}
