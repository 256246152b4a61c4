import { join } from 'node:path';
import { z } from 'zod';
import type { Shard } from '../../../campaign/planning/shard.ts';
import { campaignDirectory, campaignIds } from '../../../campaign/record/record.ts';
import { readRecord, writeRecord } from '../../../campaign/record/record-file.ts';
import { withoutSecretOptions } from '../../../config/secret-options.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { compactTime } from '../../../store/names.ts';
import type { SeedReport } from './one-run.ts';
import type { SeedsSummary } from './summary.ts';

/**
 * The record of one shard of `simulate --seeds`, `store/campaigns/<id>/seeds.json`. The verdict depends on all seeds
 * together, so every seed's report is kept. The runs are not stored, because a seed reproduces its run.
 */
const seedsRecordSchema = z.object({
  version: z.literal(2),
  id: z.string(),
  system: z.string(),
  /** The request without its seeds. Identical for the shards of one simulation. */
  question: z.string(),
  /** A readable form of the request: `register partition`. */
  title: z.string(),
  /** The inclusive seed range across all shards. */
  from: z.number(),
  to: z.number(),
  of: z.number(),
  here: z.array(z.number()),
  wallSeconds: z.number(),
  reports: z.array(z.custom<SeedReport>((value) => Number.isInteger((value as SeedReport | null)?.seed))),
  /** The request of each seed that did not pass, so that it can be replayed. */
  requests: z.array(z.custom<RunRequest>((value) => typeof value === 'object' && value !== null)),
});

export type SeedsRecord = z.infer<typeof seedsRecordSchema>;

const pathOf = (store: string, id: string): string => join(campaignDirectory(store, id), 'seeds.json');

interface SimulatedShard extends Pick<SeedsRecord, 'system' | 'question' | 'title' | 'from' | 'to'> {
  readonly startedAt: Date;
  readonly summary: SeedsSummary;
  readonly shard: Shard;
  readonly reports: readonly SeedReport[];
  readonly requestOf: (seed: number) => RunRequest;
}

export async function writeShardRecord(store: string, simulated: SimulatedShard): Promise<void> {
  const { startedAt, summary, shard, requestOf, reports, system, question, title, from, to } = simulated;
  await writeSeedsRecord(store, {
    version: 2,
    id: `${compactTime(startedAt)}-shard${shard.index}`,
    system,
    question,
    title,
    from,
    to,
    wallSeconds: summary.wallSeconds,
    of: shard.of,
    here: [shard.index],
    reports: [...reports],
    requests: reports
      .filter(({ verdict }) => verdict !== 'pass')
      .map(({ seed }) => withoutSecretOptions(requestOf(seed))),
  });
}

export const writeSeedsRecord = (store: string, record: SeedsRecord): Promise<void> =>
  writeRecord(pathOf(store, record.id), record);

/** Reads the seed records of a store, skipping unreadable ones. */
export async function readSeedsRecords(store: string): Promise<SeedsRecord[]> {
  const read = await Promise.all(
    (await campaignIds(store)).map((id) => readRecord(pathOf(store, id), 'seeds', seedsRecordSchema)),
  );
  return read.filter((record) => record !== undefined);
}
