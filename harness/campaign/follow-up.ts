/** After its runs, a campaign replays one of each kind of lasting suspect with fewer faults. */

import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { basicFaultOf } from '../../nemesis/actions/basic-fault.ts';
import { isExclusive } from './execution/dispatch.ts';
import { idIn } from './record/entry.ts';
import type { CampaignRecord, CampaignRun } from './record/record.ts';
import { formatList } from '../diagnosis/grammar.ts';
import { readRunRecords } from '../findings/replay/baseline.ts';
import { LocalReplayer } from '../findings/replay/local-replayer.ts';
import { type Sufficient, sufficientFaults } from '../findings/replay/sufficient-faults.ts';
import { type Investigation, lastingKindOf } from '../report/overview/overview.ts';
import { writeReport } from '../report/write-report.ts';
import { plan } from '../run/plan.ts';
import { files } from '../store/names.ts';
import { readSchedule } from '../store/schedule-file.ts';
import { UsageError } from '../support/errors.ts';
import { now } from '../support/host.ts';
import { nsPerMs } from '../support/time.ts';
import { warn } from '../cli/command.ts';

/** For each kind of suspect. */
const limitMinutes = 5;

interface Options {
  readonly store: string;
  /** The most replays at once. */
  readonly jobs: number;
  readonly signal: AbortSignal;
  readonly notify: (line: string) => void;
}

export async function investigateSuspects(record: CampaignRecord, options: Options): Promise<CampaignRecord> {
  const suspects = record.runs.filter((run) => lastingKindOf(run) !== undefined && run.id !== '' && !run.missing);
  const results = new Map<CampaignRun, Investigation | undefined>();
  for (const same of Map.groupBy(suspects, lastingKindOf).values()) {
    const smallest = same.reduce((a, b) => (b.operations < a.operations ? b : a));
    try {
      if (!options.signal.aborted) results.set(smallest, await investigate(join(options.store, smallest.id), options));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      warn(`${smallest.id} was not replayed with fewer faults: ${error.message}`);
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
  const { store, jobs, notify } = options;
  const { record, verdict } = (await readRunRecords(directory)) ?? {};
  const schedule = readSchedule(join(directory, files.schedule));
  const planned = plan(schedule.request);
  if (verdict?.suspect === undefined || schedule.actions.length === 0 || isExclusive(planned)) return undefined;
  const { kind, proof } = verdict.suspect;
  notify(`replaying the suspect (${kind}) with fewer faults, for up to ${limitMinutes} min; Ctrl-C skips that`);
  const loadNs = record?.phases.find(({ name }) => name === 'load')?.startNs ?? 0;
  const momentMs = proof && (proof.toNs - loadNs) / nsPerMs;
  const signal = AbortSignal.any([options.signal, AbortSignal.timeout(limitMinutes * 60_000)]);
  await using replayer = new LocalReplayer(store, jobs, Math.min(jobs, availableParallelism()));
  const sufficient = await sufficientFaults({ schedule, momentMs, sought: { kind }, replayer, signal });
  const { found, violations } = sufficient;
  for (const run of [...violations, ...(found ? [found.run] : [])]) await writeReport(run.directory);
  const result = describe(sufficient);
  const own = [...new Set(schedule.actions.map(basicFaultOf))];
  if (found === undefined) return { result, ...(own.length === 1 && { faults: own }) };
  const story = found.run.verdict.doubts?.[0]?.story;
  return { result, faults: [...found.faults], id: idIn(store, found.run.directory), ...(story && { story }) };
}

const withFaults = (faults: readonly string[]): string =>
  faults.length === 0 ? 'without faults' : `with only ${formatList(faults)}`;

function describe({ found, clean, violations }: Sufficient): string {
  const tried = formatList(clean.map(withFaults));
  const ofFound =
    found === undefined
      ? 'No replay with fewer kinds of fault showed it again.'
      : `It showed again in a replay ${withFaults(found.faults)}.`;
  return [
    ofFound,
    ...(clean.length === 0 ? [] : [`It did not show in one replay each ${tried}.`]),
    ...violations.map(
      ({ directory, verdict }) => `A replay has a violation, in ${relative('', directory)}: ${verdict.why}`,
    ),
  ].join(' ');
}
