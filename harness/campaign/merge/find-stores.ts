/** Finds the stores among the arguments of `merge`, and the records in them that cannot be read. */
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { extensions } from '../../extensions/index.ts';
import { files, soaksDirectoryName } from '../../store/names.ts';
import { UsageError } from '../../support/errors.ts';
import { campaignDirectory, campaignsDirectoryName, readCampaigns } from '../record/record.ts';
import { runsIn, startsWithTime, subdirectories } from './merge-runs.ts';
import type { ShardMerger } from './shard-merger.ts';

/**
 * Each path is a store, an empty directory, or a directory of stores. The entries of one store, which is what `shards/*`
 * expands to when a single artifact was unpacked into `shards`, stand for that store.
 *
 * @throws UsageError for any other directory, before anything is copied.
 */
export async function findStores(paths: readonly string[]): Promise<string[]> {
  const stores: string[] = [];
  for (const path of paths) stores.push(...(await storesAt(path, paths)));
  return [...new Set(stores)];
}

async function storesAt(path: string, all: readonly string[]): Promise<string[]> {
  const parent = dirname(path);
  if (await isStore(path)) return [path];
  const isInStore = await isStore(parent);
  if (isInStore && all.includes(join(parent, campaignsDirectoryName))) return [parent];
  if (await isEmpty(path)) return [path];
  const children = (await subdirectories(path)).sort().map((name) => join(path, name));
  const stores: string[] = [];
  for (const child of children) if (await isStore(child)) stores.push(child);
  if (stores.length > 0) return stores;
  const hint = isInStore ? `; '${basename(path)}' is part of the store '${parent}'` : '';
  throw new UsageError(
    `merge: expected a store or a directory of stores, found no runs or campaigns in '${path}'${hint}`,
  );
}

/** The records of soaks are not merged. */
const isEmpty = async (path: string): Promise<boolean> =>
  (await readdir(path)).every((name) => name.startsWith('.') || name === soaksDirectoryName);

async function isStore(path: string): Promise<boolean> {
  const holds = (id: string): boolean => startsWithTime(id) || recordIn(campaignDirectory(path, id)) !== undefined;
  return (await campaignIds(path)).some(holds) || (await runsIn(path).catch(() => [])).length > 0;
}

const campaignIds = async (store: string): Promise<string[]> =>
  (await subdirectories(join(store, campaignsDirectoryName)).catch(() => [])).filter((name) => !name.startsWith('.'));

const recordIn = (directory: string): string | undefined =>
  ['campaign.json', 'seeds.json'].map((name) => join(directory, name)).find(existsSync);

export const shardMergers = (): Promise<ShardMerger[]> =>
  Promise.all(extensions.flatMap(({ shardMerger }) => shardMerger?.() ?? []));

/** One message for each campaign of the store whose record is damaged or missing: its verdicts would be lost in a merge. */
export async function damagedRecords(store: string): Promise<string[]> {
  const readable = (await readCampaigns(store)).map(({ id }) => id);
  for (const merger of await shardMergers()) readable.push(...((await merger.recordIds?.(store)) ?? []));
  const ofRuns: string[] = [];
  // Only in a store without any record: a merged store may hold runs of a killed shard, whose record has a new name.
  if (readable.length === 0)
    for (const run of await runsIn(store)) ofRuns.push(...(await campaignOf(join(store, run))));
  return [...new Set([...(await campaignIds(store)), ...ofRuns])]
    .filter((id) => !readable.includes(id))
    .map((id) => {
      const directory = campaignDirectory(store, id);
      const path = recordIn(directory);
      const problem =
        path === undefined ? `the record of a campaign is missing in ${directory}` : `cannot read ${path}`;
      return `${problem}; its runs are not counted`;
    });
}

async function campaignOf(run: string): Promise<string[]> {
  try {
    const { campaign } = JSON.parse(await readFile(join(run, files.run), 'utf8'));
    return typeof campaign === 'string' ? [campaign] : [];
  } catch {
    return []; // the campaign's record holds the verdict of a run
  }
}
