import { faultNameIn } from '../../nemesis/fault-length.ts';
import { splitFaults } from '../../nemesis/fault-list.ts';
import type { CampaignRecord } from './record.ts';

/** What a search has not tested, each with the way to test it. The faults that its runs skipped are listed elsewhere. */
export function untestedIn(record: CampaignRecord): string[] {
  const byReason = Map.groupBy(
    record.scope?.excluded ?? [],
    ({ reason, remedy }) => `${reason.replace(/\.$/, '')}; ${remedy}`,
  );
  const excluded = [...byReason].map(([why, same]) => `${same.map(({ name }) => name).join(', ')} (${why})`);
  const undrawn = undrawnPairs(record);
  return undrawn.length === 0
    ? excluded
    : [...excluded, `${undrawn.join('; ')} (search longer, as in faultline campaign --for 1h)`];
}

function undrawnPairs({ scope, runs, sharding }: CampaignRecord): string[] {
  // The other shards may have them.
  if (sharding !== undefined && sharding.here.length < sharding.of) return [];
  return Object.entries(scope?.allowed ?? {}).flatMap(([workload, faults]) => {
    const own = runs.filter((run) => run.workload === workload);
    if (own.length === 0) return workload;
    const drawn = new Set(own.flatMap(({ nemesis }) => splitFaults(nemesis).map(faultNameIn)));
    const missing = faults.filter((fault) => !drawn.has(fault));
    return missing.length === 0 ? [] : `${workload} with ${missing.join(', ')}`;
  });
}
