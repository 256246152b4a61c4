import { join, resolve } from 'node:path';
import type { Argv } from 'yargs';
import { parseShard } from '../../../campaign/planning/shard.ts';
import { CiReporter, ciOptions } from '../../../cli/ci-reporter.ts';
import {
  type Args,
  type Command,
  flag,
  logToStderr,
  number,
  requiredText,
  text,
  texts,
  warn,
  warnIgnored,
} from '../../../cli/command.ts';
import {
  endExecution,
  executionOptions,
  openCheckpoint,
  openResumable,
  remoteExecution,
} from '../../../cli/execution.ts';
import { recordedFlags } from '../../../cli/replay-settings.ts';
import { givenOptions } from '../../../cli/run-options.ts';
import { storeOption } from '../../../cli/store-option.ts';
import { defaultSystem } from '../../../config/default-system.ts';
import { resultsOfError } from '../../../report/ci/results.ts';
import { defaultAcceptedFile } from '../../../store/accepted-file.ts';
import { files } from '../../../store/names.ts';
import { type RaceRecord, type RaceVerdict, readRaceRecord } from '../../../store/race-record.ts';
import { UsageError } from '../../../support/errors.ts';
import { exitCodes, mostSevere } from '../../../support/exit-codes.ts';
import { counted } from '../../../support/format.ts';
import { clustersThatFit, now } from '../../../support/host.ts';
import { onInterrupt } from '../../../support/interrupt.ts';
import { adviseFor } from '../../../support/settings.ts';
import { StatusLine } from '../../../support/status-line.ts';
import { printable } from '../../../support/terminal.ts';
import { atLeastOne } from '../../../support/units.ts';
import { RaceCommand } from '../campaign/race-command.ts';
import { jobOf, type RaceJob } from '../campaign/race-job.ts';
import { whyOneCopy } from '../campaign/race-unit.ts';
import { serveSession } from '../campaign/session-process.ts';
import { minHangMs } from '../race/application/testbed.ts';
import { addAccepted, withAccepted } from '../race/derive/report/accepted-file.ts';
import { auditDefaults, planRaces, planReplay, type RacePlan, type RaceRequest, raceDefaults } from '../race/plan.ts';
import { type RaceRun, runRaces, type StoredRaces } from '../race/run-races.ts';
import { environmentNotes, formatRace, formatRaceTotals, resultsOfRaces, title } from './race-output.ts';

/** Each part of a recording records again, and the number of workers is not known in advance. */
const queuedParts = 4;
/** Without a terminal, as in CI. */
const logEveryMs = 30_000;

/** `faultline race`: tries the orders of concurrent requests, and compares their outcomes with those of serial orders. */
export const race: Command = {
  options: (argv: Argv) =>
    executionOptions(ciOptions(storeOption(argv)))
      .positional('name', { type: 'string', describe: 'names of the races to test; default: all' })
      .option('system', {
        type: 'string',
        describe: "an application with a database; default: the project's only system",
      })
      .option('record', {
        type: 'string',
        describe: 'derive the races from the requests of this test command, in process or to BASE_URL',
      })
      .option('har', { type: 'string', describe: "derive the races from a browser's HAR file" })
      .option('origin', { type: 'string', describe: "with --har: the application's origin, if the file has several" })
      .option('from-requests', { type: 'boolean', describe: "derive the races from the system's 'requests'" })
      .option('ignore', {
        type: 'string',
        describe: 'in derived races, do not compare this table, column or key; repeatable',
      })
      .option('accept', {
        type: 'string',
        describe: 'in derived races, tolerate the finding with this title; repeatable',
      })
      .option('accept-file', {
        type: 'string',
        defaultDescription: `${defaultAcceptedFile}, if present`,
        describe: 'in derived races, tolerate the findings that this file lists',
      })
      .option('accept-all', {
        type: 'boolean',
        describe: 'in derived races, tolerate every finding, and add it to the file of accepted findings',
      })
      .option('disable', {
        type: 'string',
        describe: 'in derived races, do not let this rule excuse a difference; repeatable',
      })
      .option('nemesis', {
        type: 'string',
        default: raceDefaults.nemesis,
        describe: 'also inject one fault at every step: kill, lost-reply, or both',
      })
      .option('preemptions', {
        type: 'number',
        defaultDescription: `${raceDefaults.preemptions}, or ${auditDefaults.preemptions} in derived races`,
        describe: 'max number of times that one order interrupts a request to let another one run',
      })
      .option('all-orders', {
        type: 'boolean',
        describe: 'also execute orders that differ only in independent statements',
      })
      .option('strict', { type: 'boolean', describe: 'fail on notes too, such as a deadlock that surfaces as a 500' })
      .option('time-limit', {
        type: 'string',
        defaultDescription: `${raceDefaults.timeLimit}, or ${auditDefaults.timeLimit} for derived races`,
        describe: 'max duration of each race, or of all derived races together',
      })
      .option('request-timeout', {
        type: 'string',
        describe: `how long the requests may make no progress; at least ${minHangMs / 1000}s`,
      })
      .option('environment', {
        type: 'string',
        default: raceDefaults.environment,
        describe: 'where nodes run: local or compose',
      })
      .option('option', { type: 'string', describe: 'set an option of the system: NAME=VALUE' })
      .option('jobs', { type: 'number', describe: 'number of parallel copies of the application; default: 1' })
      .option('shard', { type: 'string', describe: 'run one shard of the races: 2/5 is the second of five' })
      .option('child', { type: 'boolean', hidden: true, describe: 'execute the jobs of the parent process' })
      .option('json', { type: 'boolean', describe: 'print one JSON object per race' }),
  run(args) {
    if (flag(args, 'child')) return serveSession().then(() => exitCodes.pass);
    const request = {
      system: text(args, 'system') ?? defaultSystem(),
      environment: requiredText(args, 'environment'),
      options: givenOptions(args),
      nemesis: requiredText(args, 'nemesis'),
      preemptions: number(args, 'preemptions'),
      timeLimit: text(args, 'time-limit'),
      reduces: !flag(args, 'all-orders'),
      strict: flag(args, 'strict'),
      requestTimeout: text(args, 'request-timeout'),
      recording: withAccepted({
        record: text(args, 'record'),
        har: text(args, 'har'),
        origin: text(args, 'origin'),
        fromRequests: flag(args, 'from-requests'),
        ignore: texts(args, 'ignore'),
        accept: texts(args, 'accept'),
        acceptFile: text(args, 'accept-file'),
        acceptAll: flag(args, 'accept-all'),
        disable: texts(args, 'disable'),
      }),
    };
    const plan = planRaces(request, texts(args, 'name'));
    return execute(plan, args, (run) => runAsJobs(plan, request, args, run));
  },
};

async function runAsJobs(
  plan: RacePlan,
  request: RaceRequest,
  args: Args,
  run: Required<RaceRun>,
): Promise<StoredRaces> {
  const shard = args.shard === undefined ? undefined : parseShard(requiredText(args, 'shard'));
  const first = jobOf(plan, { race: plan.tasks[0]?.race.name }, request.recording);
  // Refuses the command before it has a directory.
  await remoteExecution(args)?.requireAdmissible({ kind: 'race', request: first.request, place: 0 });
  const jobs = remoteExecution(args) === undefined ? localJobs(first, args) : queuedParts;
  const settings = ['race', { ...first.request, race: texts(args, 'name') }, shard];
  const checkpoint = await openCheckpoint(args, settings, () => [request.system]);
  const command = new RaceCommand(plan, { ...run, request, shard, jobs, checkpoint });
  await command.openDirectory();
  await using executor = await openResumable(args, checkpoint, { jobs, kinds: [command.kind] }, run.signal);
  let stored: StoredRaces | undefined;
  try {
    stored = await command.run(executor);
    return stored;
  } finally {
    run.onProgress('');
    const hasWorkLeft = stored === undefined ? checkpoint.earlier.size > 0 : stored.error !== undefined;
    endExecution(checkpoint, executor, run.signal.aborted || hasWorkLeft);
  }
}

function localJobs(job: RaceJob, args: Args): number {
  const wanted = atLeastOne(number(args, 'jobs') ?? 1, '--jobs');
  const conflict = wanted > 1 && whyOneCopy(job);
  const remedy = args.shard === undefined ? 'use --shard on separate machines' : 'run each shard with one job';
  if (conflict) throw new UsageError(`--jobs: ${conflict}; ${remedy}`);
  const jobs = Math.min(wanted, clustersThatFit(job.nodes.length));
  if (jobs < wanted) warn(`--jobs is reduced to ${jobs}: no more copies of the application fit into memory`);
  return jobs;
}

/** `faultline replay` on the path of a `races.json`. */
export function replayRaces(directory: string, args: Args): Promise<number> {
  const path = join(directory, files.races);
  const record = readRaceRecord(path);
  warnIgnored(args, [...recordedFlags, 'bug', 'isolation'], 'a replay of races repeats their stored orders');
  const environment = text(args, 'environment') ?? record.settings.environment;
  const requestTimeout = text(args, 'request-timeout') ?? record.settings.requestTimeout;
  const options = { ...record.settings.options, ...givenOptions(args) };
  const plan = planReplay(record, { environment, requestTimeout, options });
  return execute(plan, args, (run) => runRaces(plan, run));
}

/** Writes the file if that was requested. Resolves to what the user should know about it. */
async function updateAccepted({ results }: RaceRecord, args: Args): Promise<string | undefined> {
  const path = text(args, 'accept-file') ?? defaultAcceptedFile;
  if (flag(args, 'accept-all')) return `added ${counted(await addAccepted(path, results), 'finding')} to ${path}`;
  const hasNew = results.some(({ findings }) => findings.some(({ isAccepted }) => !isAccepted));
  return hasNew ? `to list all findings in ${path}, so that only new ones fail, add --accept-all` : undefined;
}

async function execute(
  plan: RacePlan,
  args: Args,
  work: (run: Required<RaceRun>) => Promise<StoredRaces>,
): Promise<number> {
  if ((plan.cluster.system.requestTimeoutMs ?? minHangMs) < minHangMs)
    warnIgnored(args, ['request-timeout'], `a race holds requests, so it waits at least ${minHangMs / 1000} s`);
  using _ = adviseFor({ system: plan.settings.system });
  const reporter = new CiReporter(args);
  const json = flag(args, 'json');
  const status = new StatusLine(process.stderr);
  function onResult(result: RaceVerdict, dir: string): void {
    status.clear();
    const report = join(dir, files.report);
    process.stdout.write(json ? `${printable(JSON.stringify({ ...result, dir, report }))}\n` : formatRace(result));
  }
  let loggedMs = performance.now();
  function onProgress(line: string): void {
    status.show(line);
    if (status.rewrites || line === '' || plan.audit === undefined || performance.now() - loggedMs < logEveryMs) return;
    loggedMs = performance.now();
    status.log(line);
  }
  const { signal, done } = onInterrupt();
  const store = resolve(requiredText(args, 'store'));
  const stored = await work({ store, signal, onResult, onProgress })
    .finally(() => {
      status.clear();
      done();
    })
    .catch(async (error: Error) => {
      await reporter.report(resultsOfError(title, plan.cluster.system.name, error.message, now()), 'race');
      throw error;
    });
  const { record, error } = stored;
  const verdicts = record.results.map(({ verdict }) => verdict);
  // `--resume` needs the file to be unchanged.
  const acceptance = plan.audit && !signal.aborted ? await updateAccepted(record, args) : undefined;
  for (const note of environmentNotes(record, json)) logToStderr(note);
  if (error !== undefined) logToStderr(`faultline: ${error}`);
  if (!json) process.stdout.write(formatRaceTotals(stored, acceptance));
  const reported = await reporter.report(resultsOfRaces(record), 'race');
  return exitCodes[mostSevere([...verdicts, error === undefined ? reported : 'error'])];
}
