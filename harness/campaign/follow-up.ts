/** The last step of a campaign: replays make its findings and suspects easier to understand. No verdict changes. */

import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { basicFaultOf } from '../../nemesis/actions/basic-fault.ts';
import { formatList } from '../diagnosis/grammar.ts';
import { readRunRecords } from '../findings/replay/baseline.ts';
import { LocalReplayer } from '../findings/replay/local-replayer.ts';
import { type Sufficient, sufficientFaults } from '../findings/replay/sufficient-faults.ts';
import { type Investigation, isReplayable, lastingKindOf, overviewOf } from '../report/overview/overview.ts';
import { writeReport } from '../report/write-report.ts';
import { plan } from '../run/plan.ts';
import { files } from '../store/names.ts';
import { idIn } from '../store/run-id.ts';
import { readSchedule } from '../store/schedule-file.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { counted } from '../support/format.ts';
import { monotonicMs, now } from '../support/host.ts';
import { oneLine } from '../support/terminal.ts';
import { nsPerMs } from '../support/time.ts';
import { timeLimit } from '../support/time-limit.ts';
import { isExclusive } from './planning/job-plan.ts';
import type { CampaignRecord, CampaignRun } from './record/record.ts';
import type { CampaignSettings } from './settings.ts';
import { formatFailureGroup } from './summary/format.ts';

/** For each kind of suspect. */
const maxReplaysMs = 5 * 60_000;
const minReplaysMs = 60_000;

/** Each group of findings gets an equal share of the time that is left. Returns the record with the results. */
export async function shrinkFindings(
  record: CampaignRecord,
  { store, shrinking, terminal }: CampaignSettings,
  signal: AbortSignal,
): Promise<CampaignRecord> {
  const groups = overviewOf(record.runs).groups.filter((group) => !group.isSecondary && isReplayable(group.smallest));
  if (shrinking === undefined || groups.length === 0 || signal.aborted) return record;
  const { text: time, ms: limitMs } = shrinking.limit;
  terminal.log(`shrinking ${counted(groups.length, 'finding')} for up to ${time}; Ctrl-C keeps the best run so far`);
  const endMs = monotonicMs() + limitMs;
  let { runs } = record;
  for (const [at, group] of groups.entries()) {
    const shareMs = (endMs - monotonicMs()) / (groups.length - at);
    if (signal.aborted || shareMs <= 0) break;
    terminal.log(oneLine(`[${at + 1}/${groups.length}] ${formatFailureGroup(group)}`));
    const { id } = group.smallest;
    const directory = join(store, id);
    try {
      const { json, brief } = await shrinking.shrink(directory, shareMs, signal);
      terminal.printJson?.({ original: directory, ...json });
      const { dir, ...rest } = brief;
      const shrunk = { ...rest, ...(dir !== undefined && { id: idIn(store, dir) }) };
      runs = runs.map((run) => (run.id === id ? { ...run, shrunk } : run));
    } catch (error) {
      if (!(error instanceof UsageError || error instanceof EnvironmentError)) throw error;
      terminal.warn(`${id} was not shrunk: ${error.message}`);
    }
  }
  return { ...record, runs };
}

interface Options extends Pick<CampaignSettings, 'store' | 'terminal'> {
  /** The most replays at once. */
  readonly jobs: number;
  readonly signal: AbortSignal;
  /** For all suspects together. */
  readonly limitMs: number;
}

/** Replays one of each kind of lasting suspect with fewer faults. Returns the record with the results. */
export async function investigateSuspects(record: CampaignRecord, options: Options): Promise<CampaignRecord> {
  const suspects = record.runs.filter((run) => lastingKindOf(run) !== undefined && run.id !== '' && !run.missing);
  const results = new Map<CampaignRun, Investigation | undefined>();
  const endMs = monotonicMs() + options.limitMs;
  for (const same of Map.groupBy(suspects, lastingKindOf).values()) {
    const limitMs = Math.min(maxReplaysMs, endMs - monotonicMs());
    if (options.signal.aborted || limitMs < minReplaysMs) break;
    const smallest = same.reduce((a, b) => (b.operations < a.operations ? b : a));
    try {
      results.set(smallest, await investigate(join(options.store, smallest.id), { ...options, limitMs }));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      options.terminal.warn(`${smallest.id} was not replayed with fewer faults: ${error.message}`);
    }
  }
  if (results.size === 0) return record;
  const runs = record.runs.map((run) => {
    const investigation = results.get(run);
    return investigation === undefined ? run : { ...run, investigation };
  });
  return { ...record, runs, endedAt: now().toISOString() };
}

/** Undefined if the run had no fault, or its cluster cannot be started afresh. */
async function investigate(directory: string, options: Options): Promise<Investigation | undefined> {
  const { store, jobs, terminal, limitMs } = options;
  const { record, verdict } = (await readRunRecords(directory)) ?? {};
  const schedule = readSchedule(join(directory, files.schedule));
  const planned = plan(schedule.request);
  if (verdict?.suspect === undefined || schedule.actions.length === 0 || isExclusive(planned)) return undefined;
  const { kind, proof } = verdict.suspect;
  terminal.log(
    `replaying the suspect (${kind}) with fewer faults, for up to ${Math.round(limitMs / 60_000)} min; Ctrl-C skips that`,
  );
  const loadNs = record?.phases.find(({ name }) => name === 'load')?.startNs ?? 0;
  const momentMs = proof && (proof.toNs - loadNs) / nsPerMs;
  const { signal } = timeLimit(limitMs, options.signal);
  await using replayer = new LocalReplayer(store, jobs, Math.min(jobs, availableParallelism()));
  const sufficient = await sufficientFaults({ schedule, momentMs, sought: { kind }, replayer, signal });
  const { found, violations } = sufficient;
  for (const run of [...violations, ...(found ? [found.run] : [])]) await writeReport(run.directory);
  const result = describe(sufficient, signal.aborted);
  const own = [...new Set(schedule.actions.map(basicFaultOf))];
  if (found === undefined) return { result, ...(own.length === 1 && { faults: own }) };
  const story = found.run.verdict.doubts?.[0]?.story;
  return { result, faults: [...found.faults], id: idIn(store, found.run.directory), ...(story && { story }) };
}

const withFaults = (faults: readonly string[]): string =>
  faults.length === 0 ? 'without faults' : `with only ${formatList(faults)}`;

function describe({ found, clean, violations }: Sufficient, wasStopped: boolean): string {
  const tried = formatList(clean.map(withFaults));
  const ofFound =
    found === undefined
      ? `No replay with fewer kinds of fault showed it again${wasStopped ? ' before the replays were stopped' : ''}.`
      : `It showed again in a replay ${withFaults(found.faults)}.`;
  return [
    ofFound,
    ...(clean.length === 0 ? [] : [`It did not show in one replay each ${tried}.`]),
    ...violations.map(
      ({ directory, verdict }) => `A replay has a violation, in ${relative('', directory)}: ${verdict.why}`,
    ),
  ].join(' ');
}
