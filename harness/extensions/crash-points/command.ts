import { createHash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { showProgress, silentProgress } from '../../campaign/execution/progress.ts';
import { CampaignRecordWriter } from '../../campaign/record/record-writer.ts';
import { resultsOf } from '../../campaign/summary/ci-results.ts';
import { finishCampaign } from '../../campaign/summary/finish.ts';
import { formatCampaign } from '../../campaign/summary/summary.ts';
import { CiReporter, ciOptions } from '../../cli/ci-reporter.ts';
import { type Args, type Command, flag, logToStderr, requiredText, warnIgnored } from '../../cli/command.ts';
import {
  endExecution,
  executionFlags,
  executionOptions,
  openCheckpoint,
  openResumable,
  remoteExecution,
} from '../../cli/execution.ts';
import { warnIgnoredSettings } from '../../cli/ignored-settings.ts';
import { parallelRuns } from '../../cli/parallel-runs.ts';
import type { RunRequest } from '../../config/request.ts';
import { hasRoomInSearch } from '../../run/jobs/pacing.ts';
import { runKind } from '../../run/jobs/run-kind.ts';
import { plan } from '../../run/plan.ts';
import { runAndStore, type StoredRun } from '../../run/stored-run.ts';
import { formatPoint } from '../../store/crash-record.ts';
import { endOf, summarise, verdictLine } from '../../store/run-summary.ts';
import { exitCodes, mostSevere } from '../../support/exit-codes.ts';
import { freshSeed, now, requireWritable } from '../../support/host.ts';
import { onInterrupt } from '../../support/interrupt.ts';
import { printable, wantsColour } from '../../support/terminal.ts';
import { containsText } from './file-names.ts';
import { commandOfSearch, crashOptions, searchSettingsOf } from './options.ts';
import { CrashSearch, type SearchSettings } from './search/choose-runs.ts';
import { bestObservation, nextObservations, type ObservationResult } from './search/observations.ts';
import { resultOfSearch } from './search/result.ts';
import { runSearch } from './search/run-search.ts';

/** The nodes of these short runs spend much of their time waiting for elections and for their point. */
const nodesPerCore = { min: 4, max: 8 };

/** `faultline crash`: lists the points at which the nodes change their files, and crashes them at each. */
export const crash: Command = {
  options: (argv: Argv) => executionOptions(ciOptions(crashOptions(argv))),
  async run(args) {
    const store = resolve(requiredText(args, 'store'));
    // The seed is left out, so that --resume finds a search that has drawn its own.
    const given = searchSettingsOf(args, 0);
    const planned = plan(given.observation);
    warnIgnoredSettings(args, planned);
    requireWritable(store);
    if (flag(args, 'list')) return list(args, store, searchSettingsOf(args, freshSeed()));
    const ci = new CiReporter(args);
    const { system, workload } = given.observation;
    const checkpoint = await openCheckpoint(args, ['crash', given], () => [system, workload]);
    const { choices, startedAt } = checkpoint;
    choices.seed ??= freshSeed();
    const settings = searchSettingsOf(args, Number(choices.seed));
    const search = new CrashSearch(settings);
    const command = commandOfSearch(settings);
    const { index, of } = settings.shard;
    const digest = createHash('sha256')
      .update(JSON.stringify([command, of]))
      .digest('hex')
      .slice(0, 16);
    const sharding = args.shard !== undefined && { sharding: { of, here: [index], plan: digest, planned: 0 } };
    const interrupt = onInterrupt();
    const { signal } = interrupt;
    const start = { startedAt, command, planned: 1, crash: search.record, ...sharding };
    const writer = await CampaignRecordWriter.begin(store, start, choices.id?.toString());
    choices.id = writer.id;
    const runsWith = (perCore: number): number => Math.ceil((perCore * availableParallelism()) / planned.nodes.length);
    const jobs = parallelRuns(args, runsWith(nodesPerCore.max), [planned], Infinity);
    const isPaced = args.jobs === undefined && remoteExecution(args) === undefined;
    await using executor = await openResumable(args, checkpoint, { jobs, kinds: [runKind] }, signal);
    const json = flag(args, 'json');
    await runSearch(search, {
      store,
      writer,
      executor,
      signal,
      hasRoom: isPaced ? (active) => hasRoomInSearch(active, runsWith(nodesPerCore.min)) : undefined,
      progressOf: json ? () => silentProgress : showProgress,
    });
    const { record, infrastructureError } = await writer.end(now());
    if (infrastructureError !== undefined) logToStderr(`faultline: ${infrastructureError}`);
    const done = await finishCampaign(store, record);
    const result = resultOfSearch(record);
    process.stdout.write(
      json
        ? `${printable(JSON.stringify({ ...result, page: done.page }))}\n`
        : formatCampaign(done, { colour: wantsColour(process.stdout) }),
    );
    endExecution(checkpoint, executor, signal.aborted || (infrastructureError ?? done.pageError) !== undefined);
    const ciOutcome = await ci.report(resultsOf(done), 'case');
    interrupt.done();
    return exitCodes[mostSevere([result.verdict, ciOutcome, infrastructureError === undefined ? 'pass' : 'error'])];
  },
};

/** One run at a time, because the nodes may have a fixed port. Returns the run whose points count, or one that failed. */
async function observe(request: RunRequest, store: string, signal: AbortSignal): Promise<StoredRun> {
  const runs: StoredRun[] = [];
  const results: ObservationResult[] = [];
  for (let [at] = nextObservations(results); at !== undefined; [at] = nextObservations(results)) {
    const done = await runAndStore({
      plan: plan({ ...request, at, seed: request.seed + runs.length }),
      store,
      signal,
      quiet: true,
    });
    const verdict = endOf(summarise(done));
    if (signal.aborted || !['pass', 'undecided'].includes(verdict)) return done;
    runs.push(done);
    results.push({ verdict, crash: done.record.crash });
  }
  return runs[bestObservation(results)]!;
}

async function list(args: Args, store: string, { observation, filter = '' }: SearchSettings): Promise<number> {
  const ofTests = ['nemesis', 'accept', 'occurrences', 'jobs', 'shard', ...executionFlags, 'junit', 'summary'];
  warnIgnored(args, ofTests, '--list tests no point');
  const interrupt = onInterrupt();
  const done = await observe(observation, store, interrupt.signal);
  interrupt.done();
  const points = (done.record.crash?.points ?? [])
    .map((point) => ({ name: formatPoint(point), count: point.count }))
    .filter(({ name }) => containsText(name, filter));
  const lines = flag(args, 'json') ? [JSON.stringify(points)] : points.map(({ name }) => name);
  process.stdout.write(lines.map((line) => `${printable(line)}\n`).join(''));
  for (const note of [
    ...(done.verdict.notes ?? []),
    'the points of recovery show only after a crash, so they are not listed',
  ])
    logToStderr(`note: ${note}`);
  const outcome = endOf(summarise(done));
  if (outcome !== 'pass') logToStderr(done.infrastructureError ?? verdictLine(done.verdict));
  return exitCodes[outcome];
}
