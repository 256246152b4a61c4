import { join, resolve } from 'node:path';
import type { Argv } from 'yargs';
import { type CiResults, resultsOfError, tally } from '../campaign/ci/results.ts';
import { auditDefaults, planRaces, planReplay, type RacePlan, raceDefaults } from '../race/plan.ts';
import { runRaces } from '../race/run-races.ts';
import { minHangMs } from '../race/testbed.ts';
import { detailLines, raceLines } from '../report/race/text.ts';
import { files } from '../store/names.ts';
import { type RaceRecord, type RaceVerdict, readRaceRecord } from '../store/race-record.ts';
import { exitCodes, mostSevere } from '../support/exit-codes.ts';
import { shellCommand } from '../support/format.ts';
import { now } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { StatusLine } from '../support/status-line.ts';
import { oneLine, painter, printable, wantsColour } from '../support/terminal.ts';
import { CiReporter, ciOptions } from './ci-reporter.ts';
import { type Args, type Command, flag, logToStderr, number, text, texts, warnIgnored } from './command.ts';
import { recordedFlags } from './replay-settings.ts';
import { givenOptions } from './run-options.ts';
import { storeOption } from './store-option.ts';

const title = 'faultline race';
const maxWidth = 160;
/** Without a terminal, as in CI. */
const logEveryMs = 30_000;

/** `faultline race`: tries the orders of concurrent requests, and compares their outcomes with those of serial orders. */
export const race: Command = {
  options: (argv: Argv) =>
    ciOptions(storeOption(argv))
      .positional('name', { type: 'string', describe: 'races of the system; default: all' })
      .option('system', { type: 'string', demandOption: true, describe: 'an application with a database' })
      .option('record', {
        type: 'string',
        describe: 'derive the races from the requests that this shell command sends to BASE_URL',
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
      .option('nemesis', {
        type: 'string',
        default: raceDefaults.nemesis,
        describe: 'also inject one fault at every step: kill, lost-reply, or both',
      })
      .option('preemptions', {
        type: 'number',
        defaultDescription: `${raceDefaults.preemptions}, or ${auditDefaults.preemptions} in derived races`,
        describe: 'max switches away from a request that could continue',
      })
      .option('all-orders', {
        type: 'boolean',
        describe: 'also execute orders that differ only in independent statements',
      })
      .option('strict', { type: 'boolean', describe: 'fail on notes too, such as a deadlock that surfaces as a 500' })
      .option('time-limit', {
        type: 'string',
        defaultDescription: `${raceDefaults.timeLimit}, or ${auditDefaults.timeLimit}`,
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
      .option('json', { type: 'boolean', describe: 'print one JSON object per race' }),
  run(args) {
    const request = {
      ...{ system: text(args, 'system')!, environment: text(args, 'environment')!, options: givenOptions(args) },
      ...{
        nemesis: text(args, 'nemesis')!,
        preemptions: number(args, 'preemptions'),
        timeLimit: text(args, 'time-limit'),
      },
      ...{ reduces: !flag(args, 'all-orders'), strict: flag(args, 'strict') },
      requestTimeout: text(args, 'request-timeout'),
      recording: {
        ...{ record: text(args, 'record'), har: text(args, 'har'), origin: text(args, 'origin') },
        ...{ fromRequests: flag(args, 'from-requests'), ignore: texts(args, 'ignore'), accept: texts(args, 'accept') },
      },
    };
    return execute(planRaces(request, texts(args, 'name')), args);
  },
};

/** `faultline replay` on the path of a `races.json`. */
export function replayRaces(path: string, args: Args): Promise<number> {
  const record = readRaceRecord(path);
  warnIgnored(args, [...recordedFlags, 'bug', 'isolation'], 'a replay of races repeats their stored orders');
  const environment = text(args, 'environment') ?? record.settings.environment;
  const requestTimeout = text(args, 'request-timeout') ?? record.settings.requestTimeout;
  return execute(
    planReplay(record, { environment, requestTimeout, options: { ...record.settings.options, ...givenOptions(args) } }),
    args,
  );
}

async function execute(plan: RacePlan, args: Args): Promise<number> {
  if ((plan.cluster.system.requestTimeoutMs ?? minHangMs) < minHangMs)
    warnIgnored(args, ['request-timeout'], `a race holds requests, so it waits at least ${minHangMs / 1000} s`);
  const reporter = new CiReporter(args);
  const json = flag(args, 'json');
  const layout = {
    width: Math.min(process.stdout.columns || 120, maxWidth),
    paint: painter(wantsColour(process.stdout)),
  };
  const status = new StatusLine(process.stderr);
  const print = (lines: readonly string[]): void => void process.stdout.write(`${lines.join('\n')}\n`);
  function onResult(result: RaceVerdict, dir: string): void {
    status.clear();
    print(
      json
        ? [printable(JSON.stringify({ ...result, dir, report: join(dir, files.report) }))]
        : raceLines(result, layout),
    );
  }
  let loggedMs = performance.now();
  function onProgress(line: string): void {
    status.show(line);
    if (status.rewrites || line === '' || plan.audit === undefined || performance.now() - loggedMs < logEveryMs) return;
    loggedMs = performance.now();
    status.log(line);
  }
  const { signal, done } = onInterrupt();
  const store = resolve(text(args, 'store')!);
  const { record, report, saved } = await runRaces(plan, { store, signal, onResult, onProgress })
    .finally(() => {
      status.clear();
      done();
    })
    .catch(async (error: Error) => {
      await reporter.report(resultsOfError(title, plan.cluster.system.name, error.message, now()), 'race');
      throw error;
    });
  const verdicts = record.results.map(({ verdict }) => verdict);
  for (const note of record.notes) logToStderr(`note: ${note}`);
  const replay = record.results.some(({ findings }) => findings.length > 0)
    ? [`replay  ${shellCommand(record.replay)}`]
    : [];
  const totals = plan.audit === undefined ? [tally(verdicts, 'race')] : [];
  if (!json)
    print(['', ...totals, `report  ${report}`, ...(saved ? [`races   ${saved}`] : []), ...replay].map(oneLine));
  return exitCodes[mostSevere([...verdicts, await reporter.report(ciResultsOf(record), 'race')])];
}

const ciResultsOf = ({ name, startedAt, results, replay }: RaceRecord): CiResults => ({
  title,
  startedAt: new Date(startedAt),
  cases: results.map((result) => {
    const { race, verdict, seconds, why } = result;
    const explanation = [...(verdict === 'pass' ? [why] : []), ...detailLines(result)];
    return { group: `${name}.races`, name: race, verdict, seconds, headline: why, explanation, details: [] };
  }),
  problems: results.flatMap(({ race, verdict, why, findings }) =>
    verdict === 'pass'
      ? []
      : [{ verdict, title: race, text: why, ...(findings.length > 0 && { repeat: shellCommand(replay) }) }],
  ),
});
