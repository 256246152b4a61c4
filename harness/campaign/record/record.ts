import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { keptResultSchema } from '../../findings/kept/result.ts';
import { availabilitySchema } from '../../store/availability.ts';
import { doubtSchema } from '../../store/doubt-schema.ts';
import { reachedSchema } from '../../store/reached.ts';
import { checkedSchema, companionResultSchema, skippedFaultSchema } from '../../store/run-record.ts';
import { crashRunSchema, searchRecordSchema } from '../../store/search-record.ts';
import { readRecord, writeRecord } from './record-file.ts';

/**
 * The campaign record, `store/campaigns/<id>/campaign.json`. It holds everything that the campaign's page and table
 * show, so both still work after runs are deleted. Runs that never got a directory are recorded only here.
 */
const campaignRun = z.object({
  /** The run's directory relative to the store, with forward slashes. Empty if the run created none. */
  id: z.string(),
  system: z.string(),
  workload: z.string(),
  nemesis: z.string(),
  environment: z.string(),
  bugs: z.array(z.string()),
  seed: z.number(),
  nodes: z.number().exactOptional(),
  startedAt: z.string(),
  verdict: z.enum(['pass', 'violation', 'undecided', 'interrupted', 'error']),
  headline: z.string(),
  /** Line by line: the file operations before a crash point, or the offending rows and the result of each invariant. */
  explanation: z.array(z.string()).exactOptional(),
  /** See `RunDot`. */
  story: z.array(z.string()).exactOptional(),
  investigation: z
    .object({
      result: z.string(),
      faults: z.array(z.string()).exactOptional(),
      id: z.string().exactOptional(),
      story: z.array(z.string()).exactOptional(),
    })
    .exactOptional(),
  shrunk: z
    .object({
      id: z.string().exactOptional(),
      story: z.array(z.string()),
      results: z.array(z.string()),
      times: z.number().exactOptional(),
      isRecipe: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  /** Those of the run's verdict. */
  notes: z.array(z.string()).exactOptional(),
  /** Of a pass: the doubts that its system declares as normal. */
  declared: z.array(z.string()).exactOptional(),
  checked: checkedSchema.exactOptional(),
  availability: availabilitySchema.exactOptional(),
  reached: reachedSchema.exactOptional(),
  skippedFaults: z.array(skippedFaultSchema).exactOptional(),
  /** Set if the run was repeated because an overload had left it undecided. `id` is that of the earlier run. */
  firstAttempt: z.object({ id: z.string(), why: z.string(), overload: z.string() }).exactOptional(),
  kind: z.string(),
  otherFailures: z
    .array(
      z.object({
        kind: z.string(),
        headline: z.string(),
        story: z.array(z.string()).exactOptional(),
        isRestatement: z.literal(true).exactOptional(),
      }),
    )
    .exactOptional(),
  /** Of an undecided run, after accepted findings were applied. */
  doubts: z.array(doubtSchema).exactOptional(),
  /** The workloads that shared its cluster, except those with an entry of their own. See `judgedWorkloads`. */
  companions: z.array(companionResultSchema).exactOptional(),
  /** It shared the cluster of another entry in the same place, which has the counts of the faults. */
  isCompanion: z.literal(true).exactOptional(),
  /** The end of a search left it no time to gather missing evidence. If it is thin, it counts as never started. */
  isHurried: z.literal(true).exactOptional(),
  /** A trial that measured the system, and found something. It was not planned. */
  isTrial: z.literal(true).exactOptional(),
  /** See `RunDot`. */
  missing: z.literal(true).exactOptional(),
  accepted: z.array(z.string()).exactOptional(),
  whyNew: z.string().exactOptional(),
  mayBe: z.string().exactOptional(),
  fault: z.string().exactOptional(),
  operations: z.number(),
  /** Set if the job is a race. See `RaceHead`. */
  races: z
    .array(
      z.object({
        race: z.string(),
        verdict: z.enum(['pass', 'violation', 'undecided']),
        why: z.string(),
        findings: z.number(),
      }),
    )
    .readonly()
    .exactOptional(),
  crash: crashRunSchema.exactOptional(),
  commit: z.string().exactOptional(),
  campaign: z.string().exactOptional(),
  command: z.array(z.string()),
  /** The settings that change the system, or what it is checked for, such as `isolation` or `option NAME`. */
  setup: z.record(z.string(), z.string()).exactOptional(),
  /** Wall-clock duration, including the check. */
  wallMs: z.number().exactOptional(),
  /** Zero-based index in the plan of the whole campaign. */
  place: z.number().exactOptional(),
  /** One-based index among the runs with the same system, workload and nemesis. */
  repetition: z.number().exactOptional(),
});

/** Describes a campaign that is split into shards across several hosts. */
const sharding = z.object({
  of: z.number(),
  /** One-based indexes of the shards whose runs are in this record. */
  here: z.array(z.number()),
  /** A digest of the planned runs of all shards. Identical for the shards of one campaign. */
  plan: z.string(),
  /** The number of planned runs across all shards. */
  planned: z.number(),
  /** With `--for`: the runs of each shard. Only a shard itself knows their number; the others assume one. */
  plannedByShard: z.array(z.number()).exactOptional(),
});

/** What a search may test. */
const scope = z.object({
  /** The faults that it may draw, by workload. */
  allowed: z.record(z.string(), z.array(z.string())),
  /** The walk, and the faults that get runs of their own. */
  ownRuns: z.array(z.string()).exactOptional(),
  /** The workloads and faults that it never draws. */
  excluded: z.array(skippedFaultSchema),
  /** The faults that it omits, because its trial found that they would miss the system. */
  blind: z.array(skippedFaultSchema).exactOptional(),
});

export type CampaignScope = z.infer<typeof scope>;

/** A promise of a system, with a workload that tests it. Without one, every run does. */
const promised = z.object({ system: z.string(), promise: z.string(), workload: z.string().exactOptional() });

export type Promised = z.infer<typeof promised>;

const campaignRecordSchema = z.object({
  version: z.literal(2),
  /** The start time, `20261222T152601.053Z`. Its runs store it as `RunRecord.campaign`. */
  id: z.string(),
  startedAt: z.string(),
  /** Absent while the campaign is running, and if it was killed. */
  endedAt: z.string().exactOptional(),
  /** The command that repeats the campaign, program name first. */
  command: z.array(z.string()),
  /** The number of planned runs. For a shard, only its own. */
  planned: z.number(),
  /** With `--for`: the planned runs without which the campaign cannot pass, however little time it has. */
  required: z.array(z.object({ place: z.number(), name: z.string() })).exactOptional(),
  /** The finished runs, in plan order. */
  runs: z.array(campaignRun),
  sharding: sharding.exactOptional(),
  scope: scope.exactOptional(),
  /** The promises that were known before the runs, which may show more. */
  promised: z.array(promised).exactOptional(),
  /** The share of the runs that may be undecided, from 0 to 1. */
  toleratedShare: z.number().exactOptional(),
  /** The kept findings that were tested before the runs. */
  kept: z.array(keptResultSchema.extend({ checked: checkedSchema.exactOptional() })).exactOptional(),
  /** Only for `faultline crash`. */
  crash: searchRecordSchema.exactOptional(),
});

/** A `RunDot` with its position in the campaign. */
export type CampaignRun = z.infer<typeof campaignRun>;
export type CampaignRecord = z.infer<typeof campaignRecordSchema>;
export type KeptInRecord = NonNullable<CampaignRecord['kept']>[number];
export type Sharding = z.infer<typeof sharding>;

/** The sharding of a timed campaign. `plannedOf` takes the zero-based index of a shard. */
export function withPlannedByShard(sharding: Sharding, plannedOf: (at: number) => number): Sharding {
  const plannedByShard = Array.from({ length: sharding.of }, (_, at) => plannedOf(at));
  return { ...sharding, plannedByShard, planned: plannedByShard.reduce((sum, runs) => sum + runs) };
}

/** Sorts runs into the order in which a single host would have started them. */
export const inPlanOrder = (runs: readonly CampaignRun[]): CampaignRun[] =>
  [...runs].sort((a, b) => (a.place ?? 0) - (b.place ?? 0));

/** Cannot clash with the sibling run directories, whose names contain a system, a workload and a nemesis. */
export const campaignsDirectoryName = 'campaigns';

export const campaignDirectory = (store: string, id: string): string =>
  join(resolve(store), campaignsDirectoryName, id);

const pathOf = (store: string, id: string): string => join(campaignDirectory(store, id), 'campaign.json');

export const writeCampaignRecord = (store: string, campaign: CampaignRecord): Promise<void> =>
  writeRecord(pathOf(store, campaign.id), campaign, 2);

export const readCampaign = (store: string, id: string): Promise<CampaignRecord | undefined> =>
  readRecord(pathOf(store, id), 'campaign', campaignRecordSchema);

/** Oldest first. */
export const campaignIds = async (store: string): Promise<string[]> =>
  (await readdir(join(store, campaignsDirectoryName)).catch(() => [])).sort();

/** Reads the campaigns of a store, newest first, skipping unreadable ones. */
export async function readCampaigns(store: string): Promise<CampaignRecord[]> {
  const read = await Promise.all((await campaignIds(store)).map((id) => readCampaign(store, id)));
  return read.filter((campaign) => campaign !== undefined).sort((a, b) => (a.id < b.id ? 1 : -1));
}
