import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { markLatest } from '../../store/layout.ts';
import { storedRuns } from '../../store/stored-runs.ts';
import { defined } from '../../support/defined.ts';
import {
  type CampaignRecord,
  campaignDirectory,
  campaignsDirectoryName,
  readCampaigns,
  writeCampaignRecord,
} from '../record/record.ts';
import { mergeCampaignRecords, planOf } from './merge-records.ts';
import { assignToCampaign, copyRuns } from './merge-runs.ts';

export interface MergeResult {
  /** The campaigns found in the source stores, oldest first. */
  readonly campaigns: readonly CampaignRecord[];
  /** Notes for the user, one line each. */
  readonly notes: readonly string[];
}

/**
 * Merges the runs and campaigns of several stores into the target, which may be one of them. No run is overwritten. The
 * shards of a campaign become one campaign.
 */
export async function mergeStores(
  stores: readonly string[],
  target: string,
  signal?: AbortSignal,
): Promise<MergeResult> {
  const notes: string[] = [];
  const incoming: CampaignRecord[] = [];
  for (const store of stores.filter((one) => one !== target)) {
    const { names, duplicates } = await copyRuns(store, target, signal);
    const campaigns = await readCampaigns(store);
    incoming.push(...campaigns.map((campaign) => renamed(campaign, names)));
    if (names.size === 0 && !existsSync(join(store, campaignsDirectoryName))) notes.push(`${store} is empty`);
    if (duplicates > 0) notes.push(`${store}: ${duplicates} of its ${names.size} runs were already merged`);
  }
  const existing = await readCampaigns(target);
  const campaigns = await replaceShards(target, existing, incoming, planOf, (own) =>
    saveCampaign(target, defined(mergeCampaignRecords(own)[0], 'no group is empty')),
  );
  const [newest] = await storedRuns(target, {}, 1);
  if (newest !== undefined) await markLatest(target, newest.directory);
  // Merging a store with only itself reports its latest campaign.
  const reported = campaigns.length === 0 && stores.includes(target) ? existing.slice(0, 1) : campaigns;
  return { campaigns: [...reported].sort((a, b) => (a.id < b.id ? -1 : 1)), notes };
}

/** Merges the records with the same key, unless the target has the only one. `save` writes the one that replaces them. */
export async function replaceShards<Shard extends { readonly id: string }>(
  target: string,
  existing: readonly Shard[],
  incoming: readonly Shard[],
  keyOf: (shard: Shard) => string,
  save: (shards: Shard[]) => Promise<Shard>,
): Promise<Shard[]> {
  const groups = [...Map.groupBy([...existing, ...incoming], keyOf).values()];
  const changed = groups.filter((own) => own.length > 1 || own.some((one) => incoming.includes(one)));
  const merged: Shard[] = [];
  for (const own of changed) merged.push(await save(own));
  const superseded = changed.flat().filter((one) => existing.includes(one) && !merged.some(({ id }) => id === one.id));
  for (const { id } of superseded) await rm(campaignDirectory(target, id), { recursive: true, force: true });
  return merged;
}

async function saveCampaign(target: string, campaign: CampaignRecord): Promise<CampaignRecord> {
  for (const { id } of campaign.runs) if (id !== '') await assignToCampaign(join(target, id), campaign.id);
  await writeCampaignRecord(target, campaign);
  return campaign;
}

const renamed = (campaign: CampaignRecord, names: ReadonlyMap<string, string>): CampaignRecord => ({
  ...campaign,
  runs: campaign.runs.map(({ shrunk, ...run }) => ({
    ...run,
    id: names.get(run.id) ?? run.id,
    ...(shrunk && { shrunk: { ...shrunk, ...(shrunk.id !== undefined && { id: names.get(shrunk.id) ?? shrunk.id }) } }),
  })),
});
