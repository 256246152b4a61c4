import { mergeSearches } from '../../store/search-record.ts';
import { defined } from '../../support/defined.ts';
import {
  type CampaignRecord,
  type CampaignRun,
  inPlanOrder,
  type Sharding,
  withPlannedByShard,
} from '../record/record.ts';

/**
 * Merges the shards of each campaign into the record that a single host would have written. Shards belong together if
 * they divide the same plan. Merging incrementally gives the same result as merging everything at once.
 */
export const mergeCampaignRecords = (records: readonly CampaignRecord[]): CampaignRecord[] =>
  [...Map.groupBy(records, planOf).values()].map(mergeShards);

/** A key shared by all shards of a campaign. */
export const planOf = ({ id, sharding }: CampaignRecord): string => sharding?.plan ?? id;

function mergeShards(records: readonly CampaignRecord[]): CampaignRecord {
  const first = records.reduce((earliest, one) => (one.startedAt < earliest.startedAt ? one : earliest));
  const { endedAt: _, sharding, ...beginning } = first;
  const id = first.id.replace(/-shard\d+$/, '');
  const whole = sharding && mergeSharding(sharding, records);
  const required = new Map(records.flatMap((record) => record.required ?? []).map((run) => [run.place, run]));
  const ends = records.map(({ endedAt }) => endedAt).filter((end) => end !== undefined);
  const runs = inPlanOrder(distinct(records.flatMap((record) => record.runs))).map((run) => ({ ...run, campaign: id }));
  const kept = new Map(records.flatMap((record) => record.kept ?? []).map((one) => [JSON.stringify(one), one]));
  const promised = new Map(records.flatMap((record) => record.promised ?? []).map((one) => [JSON.stringify(one), one]));
  // Each shard has its own trial.
  const { scope } = records.find((record) => record.scope?.blind !== undefined) ?? first;
  return {
    ...beginning,
    id,
    ...(ends.length < records.length ? {} : { endedAt: defined(ends.sort().at(-1), 'a campaign has a shard') }),
    runs,
    ...(scope && { scope }),
    ...(promised.size > 0 && { promised: [...promised.values()] }),
    ...(whole && { planned: whole.planned, sharding: whole }),
    ...(required.size > 0 && { required: [...required.values()].sort((a, b) => a.place - b.place) }),
    ...(kept.size > 0 && { kept: [...kept.values()] }),
    ...(first.crash && { planned: runs.length, crash: mergeSearches(records.flatMap(({ crash }) => crash ?? [])) }),
  };
}

function mergeSharding(first: Sharding, records: readonly CampaignRecord[]): Sharding {
  const all = records.flatMap(({ sharding }) => sharding ?? []);
  const merged = { ...first, here: [...new Set(all.flatMap(({ here }) => here))].sort((a, b) => a - b) };
  if (first.plannedByShard === undefined) return merged;
  return withPlannedByShard(merged, (at) => Math.max(...all.map(({ plannedByShard }) => plannedByShard?.[at] ?? 0)));
}

/** A run appears in two records if one of them is the result of an earlier merge. */
function distinct(runs: readonly CampaignRun[]): CampaignRun[] {
  const nameOf = ({ id, place, startedAt }: CampaignRun): string => JSON.stringify([id, place, startedAt]);
  return [...new Map(runs.map((run) => [nameOf(run), run])).values()];
}
