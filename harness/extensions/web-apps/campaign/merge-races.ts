/** Joins the shards of `faultline race`. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runsIn } from '../../../campaign/merge/merge-runs.ts';
import type { ShardMerger } from '../../../campaign/merge/shard-merger.ts';
import type { Shard } from '../../../campaign/planning/shard.ts';
import { missingShards } from '../../../campaign/record/gaps.ts';
import { readRecord } from '../../../campaign/record/record-file.ts';
import { files } from '../../../store/names.ts';
import { type RaceRecord, raceRecordSchema } from '../../../store/race-record.ts';
import { defined } from '../../../support/defined.ts';
import { mostSevere } from '../../../support/exit-codes.ts';
import { now } from '../../../support/host.ts';
import { environmentNotes, formatRace, formatRaceTotals, resultsOfRaces } from '../cli/race-output.ts';
import { joinParts } from '../race/derive/choose/parts.ts';
import type { RacePlan, RaceRequest } from '../race/plan.ts';
import { createRaceDirectory, type StoredRaces, storeRaces, undecidedRace } from '../race/run-races.ts';
import { jobOf } from './race-job.ts';

export function shardingOf(plan: RacePlan, { recording }: RaceRequest, shard: Shard): RaceRecord['sharding'] {
  // The path of the system may differ between machines.
  const request = { ...jobOf(plan, {}, recording).request, system: plan.cluster.system.name };
  const text = JSON.stringify([request, plan.tasks.map(({ race }) => race.name), shard.of]);
  return { ...shard, plan: createHash('sha256').update(text).digest('hex').slice(0, 16) };
}

export const racesMerger: ShardMerger = {
  async merge(stores, target, isJson) {
    const { merged, damaged } = await mergeRaces(stores, target);
    const presented = merged.map((stored) => {
      const { record } = stored;
      return {
        verdict: mostSevere(record.results.map(({ verdict }) => verdict)),
        notes: environmentNotes(record, isJson),
        text: record.results.map(formatRace).join('') + formatRaceTotals(stored),
        json: record,
        results: resultsOfRaces(record),
        noun: 'race',
      };
    });
    return { merged: presented, damaged };
  },
};

/** Races have no seed that distinguishes two commands, so older shards in the target do not replace missing ones. */
async function mergeRaces(
  stores: readonly string[],
  target: string,
): Promise<{ merged: StoredRaces[]; damaged: string[] }> {
  const shards = new Map<string, RaceRecord>();
  const damaged: string[] = [];
  for (const store of stores)
    for (const path of (await runsIn(store)).map((id) => join(store, id, files.races)).filter(existsSync)) {
      const record = await readRecord(path, 'races', raceRecordSchema);
      if (record === undefined) damaged.push(`cannot read ${path}; its races are not counted`);
      else if (record.sharding !== undefined) shards.set(JSON.stringify(record), record);
    }
  const merged: StoredRaces[] = [];
  for (const own of Map.groupBy(shards.values(), (shard) => shardOf(shard).plan).values()) {
    const record = joinShards(own);
    merged.push(await storeRaces(target, await createRaceDirectory(target, record), record));
  }
  return { merged, damaged };
}

const shardOf = ({ sharding }: RaceRecord) => defined(sharding, 'only the records of shards are merged');

function joinShards(shards: readonly RaceRecord[]): RaceRecord {
  const firstShard = defined(shards[0], 'a merge has a shard');
  const { sharding: _, ...first } = firstShard;
  const missing = missingShards({
    of: shardOf(firstShard).of,
    here: shards.map((shard) => shardOf(shard).index),
  });
  const results = [...shards.flatMap((shard) => shard.results), ...missing.map((why) => undecidedRace('shards', why))];
  const notes = [...new Set(shards.flatMap((shard) => shard.notes))];
  return { ...first, startedAt: now().toISOString(), notes, results: joinParts(results, first.settings) };
}
