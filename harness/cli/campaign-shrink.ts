/** `faultline campaign --shrink`: shrinks the smallest run of each group of findings. */
import { join } from 'node:path';
import { idIn } from '../campaign/record/entry.ts';
import { formatFailureGroup } from '../campaign/summary/format.ts';
import type { CampaignRecord } from '../campaign/record/record.ts';
import { isReplayable, overviewOf } from '../report/overview/overview.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { counted } from '../support/format.ts';
import { monotonicMs } from '../support/host.ts';
import { oneLine } from '../support/terminal.ts';
import { type Args, logToStderr, text, warn } from './command.ts';
import { shrinkDefaults, shrinkRun } from './replay-shrink.ts';
import { resolveSchedule } from './resolve-schedule.ts';

interface ShrinkFindingsOptions {
  readonly store: string;
  readonly limitMs: number;
  readonly signal: AbortSignal;
  /** Receives the result of `replay --shrink --json`, and the directory of the original run. */
  readonly onResult: (json: object, original: string) => void;
}

/** Returns the record with the results. Each group gets an equal share of the time that is left. */
export async function shrinkFindings(
  record: CampaignRecord,
  { store, limitMs, signal, onResult }: ShrinkFindingsOptions,
  args: Args,
): Promise<CampaignRecord> {
  const groups = overviewOf(record.runs).groups.filter((group) => !group.isSecondary && isReplayable(group.smallest));
  if (groups.length === 0 || signal.aborted) return record;
  const time = text(args, 'shrink-time') ?? shrinkDefaults.time;
  logToStderr(`shrinking ${counted(groups.length, 'finding')} for up to ${time}; Ctrl-C keeps the best run so far`);
  // The campaign's other flags are part of each run's schedule. Its `--jobs` may be meant for a queue.
  const ownArgs = { store, 'accept-file': args['accept-file'], ...(args.queue === undefined && { jobs: args.jobs }) };
  const endMs = monotonicMs() + limitMs;
  let { runs } = record;
  for (const [at, group] of groups.entries()) {
    const shareMs = (endMs - monotonicMs()) / (groups.length - at);
    if (signal.aborted || shareMs <= 0) break;
    logToStderr(oneLine(`[${at + 1}/${groups.length}] ${formatFailureGroup(group)}`));
    const { id } = group.smallest;
    const directory = join(store, id);
    try {
      const schedule = await resolveSchedule(directory, ownArgs);
      const request = { schedule, directory, store, times: shrinkDefaults.times };
      const { json, brief } = await shrinkRun(request, shareMs, signal, ownArgs);
      onResult(json, directory);
      const { dir, ...rest } = brief;
      const shrunk = { ...rest, ...(dir !== undefined && { id: idIn(store, dir) }) };
      runs = runs.map((run) => (run.id === id ? { ...run, shrunk } : run));
    } catch (error) {
      if (!(error instanceof UsageError || error instanceof EnvironmentError)) throw error;
      warn(`${id} was not shrunk: ${error.message}`);
    }
  }
  return { ...record, runs };
}
