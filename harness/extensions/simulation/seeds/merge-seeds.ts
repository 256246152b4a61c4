import { replaceShards } from '../../../campaign/merge/merge.ts';
import type { MergedShards, ShardMerger } from '../../../campaign/merge/shard-merger.ts';
import { missingShards } from '../../../campaign/record/gaps.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { defined } from '../../../support/defined.ts';
import { now } from '../../../support/host.ts';
import { printable } from '../../../support/terminal.ts';
import { resultsOfSeeds } from './ci-results.ts';
import type { SeedReport } from './one-run.ts';
import { readSeedsRecords, type SeedsRecord, writeSeedsRecord } from './seeds-record.ts';
import { formatSeedsSummary, type SeedsSummary, summarise } from './summary.ts';
import { isUndecided } from './totals.ts';

/** Summarises the seeds of all shards as if one host had simulated them, and writes the merged record to the target. */
export const seedsMerger: ShardMerger = {
  recordIds: async (store) => (await readSeedsRecords(store)).map(({ id }) => id),
  async merge(stores, target) {
    const incoming = (await Promise.all(stores.filter((one) => one !== target).map(readSeedsRecords))).flat();
    const merged: MergedShards[] = [];
    await replaceShards(target, await readSeedsRecords(target), incoming, sweepOf, async (shards) => {
      const { record, summary, notes } = mergeShards(shards);
      await writeSeedsRecord(target, record);
      const text = `\n${printable(formatSeedsSummary(summary))}`;
      const results = resultsOfSeeds({ ...record, startedAt: now(), summary });
      merged.push({ verdict: summary.verdict, notes, text, json: summary, results, noun: 'simulation' });
      return record;
    });
    return { merged, damaged: [] };
  },
};

const sweepOf = ({ question, from, to, of }: SeedsRecord): string => JSON.stringify([question, from, to, of]);

function mergeShards(shards: readonly SeedsRecord[]): { record: SeedsRecord; summary: SeedsSummary; notes: string[] } {
  const byId = shards.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const first = defined(byId[0], 'a merge has a shard');
  const reports = new Map<number, SeedReport>();
  const different = new Set<number>();
  for (const report of shards.flatMap((shard) => shard.reports)) {
    if ((reports.get(report.seed) ?? report).hash !== report.hash) different.add(report.seed);
    // If shards ran different versions of the code, keep the failure or the doubt.
    const known = reports.get(report.seed) ?? report;
    const divergence = known.divergence ?? report.divergence;
    reports.set(report.seed, {
      ...(report.verdict === 'violation' || (known.verdict !== 'violation' && isUndecided(report)) ? report : known),
      ...(divergence && { divergence }),
    });
  }
  const { from, to, system } = first;
  const here = [...new Set(shards.flatMap((shard) => shard.here))].sort((a, b) => a - b);
  const record: SeedsRecord = {
    ...first,
    id: first.id.replace(/-shard\d+$/, ''),
    here,
    // Shards run in parallel.
    wallSeconds: Math.max(...shards.map(({ wallSeconds }) => wallSeconds)),
    reports: [...reports.values()].sort((a, b) => a.seed - b.seed),
    requests: [...new Map(shards.flatMap(({ requests }) => requests).map((one) => [one.seed, one])).values()],
  };
  return {
    record,
    summary: summarise({ ...record, requestOf: (seed) => requestIn(record, seed), asked: to - from + 1, system }),
    notes: [
      ...missingShards(record),
      ...(different.size === 0
        ? []
        : [`${different.size} seeds produced different histories: the shards ran different versions of the code`]),
    ],
  };
}

/** Undefined if the record has none, as for a seed that passed. */
const requestIn = ({ requests }: SeedsRecord, seed: number): RunRequest | undefined =>
  requests.find((one) => one.seed === seed);
