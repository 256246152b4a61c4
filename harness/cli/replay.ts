import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Argv } from 'yargs';
import { historyDigest, simulatedRun } from '../campaign/simulate/one-run.ts';
import { atLeastOne } from '../campaign/simulate/seeds.ts';
import { defaultRate } from '../campaign/simulate/sweep.ts';
import { isSimulated } from '../environments/simulated/is-simulated.ts';
import { noteLines, outcomeLines } from '../report/run-text.ts';
import { plan } from '../run/plan.ts';
import { runAndStore, type StoredRun } from '../run/stored-run.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { files } from '../store/names.ts';
import { endOf, summarise } from '../store/run-summary.ts';
import { findStored } from '../store/stored-directory.ts';
import { UsageError } from '../support/errors.ts';
import { type ExitOutcome, exitCodes, mostSevere } from '../support/exit-codes.ts';
import { requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { painter, printable, wantsColour } from '../support/terminal.ts';
import { type Command, flag, logToStderr, number, text, texts } from './command.ts';
import { recordedFlags } from './replay-settings.ts';
import { resolveSchedule } from './resolve-schedule.ts';
import { choiceOptions } from './run-options.ts';
import { storeOption } from './store-option.ts';

/** `faultline replay`: re-executes the schedule of a run, in simulation or on real processes. */
export const replay: Command = {
  simulates: true,
  options: (argv: Argv) =>
    choiceOptions(storeOption(argv))
      .positional('what', { type: 'string', describe: 'directories of runs or races, schedule files, or seeds' })
      .option('environment', {
        type: 'string',
        describe: 'where nodes run, as for run; default: as in the original run',
      })
      .option('rate', { type: 'number', defaultDescription: `${defaultRate}, or 100 for the requests workload` })
      .group(recordedFlags, 'Only for seeds, as given to simulate:')
      .option('times', {
        type: 'number',
        default: 1,
        describe: 'number of attempts; runs on real processes are not deterministic',
      })
      .option('swarm', { type: 'boolean', describe: 'the seeds come from simulate --swarm' })
      .option('json', {
        type: 'boolean',
        describe: 'print a JSON array with one object per replay; for races, one object per line',
      }),
  async run(args) {
    const store = resolve(text(args, 'store')!);
    requireWritable(store);
    const times = atLeastOne(number(args, 'times')!, '--times');
    const stored = texts(args, 'what').map((given) => findStored(given, store));
    const races = stored.find((one) => one?.kind === 'races');
    if (races !== undefined) {
      if (stored.length > 1 || times > 1)
        throw new UsageError('expected the directory of races alone, without --times: its orders are forced');
      return (await import('./race.ts')).replayRaces(join(races.directory, files.races), args);
    }
    const json = flag(args, 'json');
    const environment = text(args, 'environment');
    const schedules = await Promise.all(texts(args, 'what').map((given) => resolveSchedule(given, args)));
    const interrupt = onInterrupt();
    const options: ReplayOptions = { environment, times, store, signal: interrupt.signal, quiet: json };
    const replays: Replay[] = [];
    for (const schedule of schedules) {
      replays.push(await replaySchedule(schedule, options));
      if (interrupt.signal.aborted) break;
    }
    interrupt.done();
    process.stdout.write(
      json ? `${printable(JSON.stringify(replays.map(toJson)))}\n` : replays.map(formatReplay).join('\n'),
    );
    const infrastructureErrors = new Set(replays.flatMap(({ shown }) => shown.infrastructureError ?? []));
    for (const message of infrastructureErrors) logToStderr(`faultline: ${message}`);
    const missing: ExitOutcome[] = interrupt.signal.aborted ? ['undecided'] : [];
    return exitCodes[mostSevere([...replays.flatMap(({ verdicts }) => verdicts), ...missing])];
  },
};

interface ReplayOptions {
  readonly environment: string | undefined;
  readonly times: number;
  readonly store: string;
  readonly signal: AbortSignal;
  readonly quiet: boolean;
}

interface Replay {
  readonly schedule: Schedule;
  /** One per attempt. `error` if the attempt could not be stored. */
  readonly verdicts: readonly ExitOutcome[];
  /** The first attempt with a violation, or else the first attempt. */
  readonly shown: StoredRun;
  /** In simulation, true if every attempt produced a byte-identical history. */
  readonly identical: boolean | undefined;
  /** In simulation, the SHA-256 of the first attempt's history. */
  readonly digest?: string;
}

async function replaySchedule(
  schedule: Schedule,
  { environment, times, store, signal, quiet }: ReplayOptions,
): Promise<Replay> {
  const request = { ...schedule.request, environment: environment ?? schedule.request.environment };
  // The recorded time of a crash would miss its point.
  const recorded = request.at === undefined && { schedule };
  const one = (): Promise<StoredRun> => runAndStore({ plan: plan(request), ...recorded, store, signal, quiet });
  const first = await one();
  const verdicts: ExitOutcome[] = [endOf(summarise(first))];
  if (!isSimulated(request.environment)) {
    let shown = first;
    while (verdicts.length < times && !signal.aborted && shown.infrastructureError === undefined) {
      const next = await one();
      verdicts.push(endOf(summarise(next)));
      if (next.verdict.verdict === 'violation' && shown.verdict.verdict !== 'violation') shown = next;
    }
    return { schedule, verdicts, shown, identical: undefined };
  }
  const history = await readFile(join(first.directory, files.history), 'utf8');
  let identical = true;
  // Simulated attempts are identical, so only the first is stored.
  while (verdicts.length < times && !signal.aborted) {
    const next = await simulatedRun(request, { schedule, signal });
    if (signal.aborted) break;
    verdicts.push(next.verdict.verdict);
    identical &&= next.history === history;
  }
  return { schedule, verdicts, shown: first, identical, digest: historyDigest(history) };
}

const failures = ({ verdicts }: Replay): number => verdicts.filter((verdict) => verdict === 'violation').length;

const toJson = (replay: Replay) => ({
  tries: replay.verdicts.length,
  violations: failures(replay),
  ...(replay.identical === undefined ? {} : { identical: replay.identical }),
  ...(replay.digest === undefined ? {} : { digest: replay.digest }),
  run: summarise(replay.shown),
});

function formatReplay(replay: Replay): string {
  const { record, verdict, reportPath } = replay.shown;
  const { verdicts, identical, digest } = replay;
  const tries = verdicts.length === 1 ? '1 try' : `${verdicts.length} tries`;
  const same =
    verdicts.length === 1 || identical === undefined
      ? ''
      : identical
        ? ', the same history each time'
        : ', with different histories';
  return [
    ...outcomeLines({ run: record, verdict, reportPath }, painter(wantsColour(process.stdout))),
    '',
    ...noteLines({ verdict, reportPath }),
    `a violation in ${failures(replay)} of ${tries}${same}`,
    ...(digest === undefined ? [] : [`digest  ${digest.slice(0, 16)}`]),
    ...(reportPath === undefined ? [] : [`report  ${reportPath}`]),
    '',
  ].join('\n');
}
