import { join } from 'node:path';
import type { CampaignRecord } from '../campaign/record.ts';
import { LocalReplayer } from '../campaign/replay/local-replayer.ts';
import { replayWithoutInstruments } from '../campaign/replay/without-instruments.ts';
import { isReplayable, overviewOf } from '../report/overview/overview.ts';
import { UsageError } from '../support/errors.ts';
import { logToStderr, warn } from './command.ts';

/** Adds a line to the story of each group of findings, if a replay without proxies and tracer says something about it. */
export async function checkInstruments(
  record: CampaignRecord,
  store: string,
  signal: AbortSignal,
): Promise<CampaignRecord> {
  const groups = overviewOf(record.runs).groups.filter((group) => !group.isSecondary && isReplayable(group.smallest));
  if (groups.length === 0) return record;
  await using replayer = new LocalReplayer(store, 1);
  const lines = new Map<string, string>();
  for (const { id } of groups.map(({ smallest }) => smallest)) {
    try {
      const line = await replayWithoutInstruments(join(store, id), replayer, signal, logToStderr);
      if (line !== undefined) lines.set(id, line);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      warn(`${id} was not replayed without proxies and tracer: ${error.message}`);
    }
  }
  if (lines.size === 0) return record;
  const runs = record.runs.map((run) => {
    const instruments = lines.get(run.id);
    return instruments === undefined ? run : { ...run, instruments };
  });
  return { ...record, runs };
}
