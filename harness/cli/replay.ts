import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { noteLines, outcomeLines } from '../report/run-text.ts';
import { readerOf } from '../report/stored-reader.ts';
import { plan } from '../run/plan.ts';
import { runAndStore, type StoredRun } from '../run/stored-run.ts';
import { isSuspect } from '../store/doubts.ts';
import { readReproduction } from '../store/reproduction.ts';
import { endOf, summarise } from '../store/run-summary.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import { findStored } from '../store/stored-directory.ts';
import { defined } from '../support/defined.ts';
import { UsageError } from '../support/errors.ts';
import { type ExitOutcome, exitCodes, mostSevere } from '../support/exit-codes.ts';
import { requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { painter, printable, wantsColour } from '../support/terminal.ts';
import { atLeastOne } from '../support/units.ts';
import { type Command, flag, logToStderr, number, requiredText, texts, warnIgnored } from './command.ts';
import type { Replayed } from './exact-replayer.ts';
import { kindOption } from './kept-options.ts';
import { compareChecks, compareWithRate, type RateComparison, type ReplayedRun } from './replay-rate.ts';
import { recordedFlags } from './replay-settings.ts';
import { replayAndShrink, shrinkDefaults } from './replay-shrink.ts';
import { exactReplayer, resolveSchedule } from './resolve-schedule.ts';
import { choiceOptions, networkOption, speedOption } from './run-options.ts';
import { storeOption } from './store-option.ts';

/** `faultline replay`: re-executes the schedule of a run, in simulation or on real processes. */
export const replay: Command = {
  mayUseVirtualTime: true,
  options: (argv: Argv) =>
    choiceOptions(storeOption(argv))
      .positional('what', { type: 'string', describe: 'directories of runs or races, schedule files, or seeds' })
      .option('network', { ...networkOption, defaultDescription: 'as recorded' })
      .option('environment', {
        type: 'string',
        describe: 'where nodes run, as for run; default: as in the original run',
      })
      .option('speed', { ...speedOption, defaultDescription: 'as in the original run' })
      .group(
        recordedFlags.filter((name) => name !== 'system'),
        'Only for seeds, as given to simulate:',
      )
      .option('times', {
        type: 'number',
        defaultDescription: `1, or ${shrinkDefaults.times} to measure the result of --shrink`,
        describe: 'number of attempts; runs on real processes are not deterministic',
      })
      .option('shrink', { type: 'boolean', describe: 'remove faults, clients and time while the run still fails' })
      .option('shrink-time', {
        type: 'string',
        defaultDescription: shrinkDefaults.time,
        describe: 'with --shrink: time limit, including the final attempts',
      })
      .option('kind', { ...kindOption, describe: `with --shrink: ${kindOption.describe}` })
      .option('jobs', {
        type: 'number',
        defaultDescription: 'as many as the CPUs have time for',
        describe: 'with --shrink: runs at a time',
      })
      .options(exactReplayer?.seedOptions ?? {})
      .option('json', {
        type: 'boolean',
        describe:
          'print a JSON array with one object per replay; for races, one object per line; with --shrink, one object',
      }),
  async run(args) {
    const store = resolve(requiredText(args, 'store'));
    requireWritable(store);
    const shrinks = flag(args, 'shrink');
    const times = atLeastOne(number(args, 'times') ?? (shrinks ? shrinkDefaults.times : 1), '--times');
    const stored = texts(args, 'what').map((given) => findStored(given, store));
    const races = stored.find((one) => one?.kind === 'races');
    if (!shrinks) warnIgnored(args, ['shrink-time', 'kind', 'jobs'], 'it applies only with --shrink');
    else if (stored.length > 1 || races !== undefined)
      throw new UsageError('--shrink: expected one run or seed, not several runs or the directory of races');
    if (races !== undefined) {
      if (stored.length > 1 || times > 1)
        throw new UsageError('expected the directory of races alone, without --times: its orders are forced');
      return readerOf(races.kind).replay(races.directory, args);
    }
    const json = flag(args, 'json');
    const schedules = await Promise.all(texts(args, 'what').map((given) => resolveSchedule(given, args)));
    // The links called `latest` move with each replay.
    const directories = stored.map((one) => one && realpathSync(one.directory));
    if (shrinks)
      return replayAndShrink(
        { schedule: defined(schedules[0], 'the command names one run'), directory: directories[0], store, times },
        args,
      );
    const interrupt = onInterrupt();
    const options: ReplayOptions = { times, store, signal: interrupt.signal, quiet: json };
    const replays: Replay[] = [];
    for (const [index, schedule] of schedules.entries()) {
      replays.push(await replaySchedule(schedule, directories[index], options));
      if (interrupt.signal.aborted) break;
    }
    interrupt.done();
    process.stdout.write(
      json ? `${printable(JSON.stringify(replays.map(toJson)))}\n` : replays.map(formatReplay).join('\n'),
    );
    const infrastructureErrors = new Set(replays.flatMap(({ shown }) => shown.infrastructureError ?? []));
    for (const message of infrastructureErrors) logToStderr(`faultline: ${message}`);
    const missing: ExitOutcome[] = interrupt.signal.aborted ? ['undecided'] : [];
    return exitCodes[mostSevere([...replays.flatMap(outcomesOf), ...missing])];
  },
};

interface ReplayOptions {
  readonly times: number;
  readonly store: string;
  readonly signal: AbortSignal;
  readonly quiet: boolean;
}

interface Replay extends Replayed {
  /** For a stored run. */
  readonly rate?: RateComparison;
}

async function replaySchedule(
  schedule: Schedule,
  directory: string | undefined,
  { times, store, signal, quiet }: ReplayOptions,
): Promise<Replay> {
  const { request } = schedule;
  const stored = directory === undefined ? undefined : await readReproduction(directory);
  // The recorded time of a crash would miss its point.
  const one = (schedule: Schedule): Promise<StoredRun> =>
    runAndStore({ plan: plan(schedule.request), ...(request.at === undefined && { schedule }), store, signal, quiet });
  if (exactReplayer?.environment === request.environment) {
    const replayed = await (await exactReplayer.load()).replay(schedule, {
      directory,
      times,
      signal,
      runAndStore: one,
    });
    return { ...replayed, ...(directory !== undefined && { rate: await compareChecks(directory, replayed.shown) }) };
  }
  let shown = await one(schedule);
  const verdicts: ExitOutcome[] = [endOf(summarise(shown))];
  const counts = ({ verdict }: StoredRun): boolean => !signal.aborted || verdict.verdict === 'violation';
  const runs = counts(shown) ? [outcomeOf(shown)] : [];
  while (verdicts.length < times && !signal.aborted && shown.infrastructureError === undefined) {
    const next = await one(schedule);
    if (counts(next)) runs.push(outcomeOf(next));
    verdicts.push(endOf(summarise(next)));
    if (counts(next) && gravityOf(next) > gravityOf(shown)) shown = next;
  }
  const rate = directory !== undefined && { rate: await compareWithRate({ directory, stored, request, runs }) };
  return { verdicts, shown, ...rate };
}

/** A violation, then a suspect, then any other doubt. */
function gravityOf({ verdict }: StoredRun): number {
  if (verdict.verdict === 'violation') return 3;
  return verdict.doubts.some(isSuspect) ? 2 : Number(verdict.verdict === 'undecided');
}

/** Without the history, which may be large. */
const outcomeOf = ({ record, verdict, observations, infrastructureError }: StoredRun): ReplayedRun => ({
  observations,
  record,
  verdict,
  infrastructureError,
});

/** A shrunk run may be too small for a pass. The rate at which it failed is the evidence then. */
const isConfirmed = ({ rate, verdicts }: Replay): boolean =>
  rate?.fix?.confirmed === true && rate.fix.clean === verdicts.length;

const outcomesOf = (replay: Replay): readonly ExitOutcome[] => (isConfirmed(replay) ? ['pass'] : replay.verdicts);

const failures = ({ verdicts }: Replay): number => verdicts.filter((verdict) => verdict === 'violation').length;

const toJson = (replay: Replay) => ({
  tries: replay.verdicts.length,
  violations: failures(replay),
  ...(replay.identical === undefined ? {} : { identical: replay.identical }),
  ...(replay.digest === undefined ? {} : { digest: replay.digest }),
  ...(replay.rate?.fix && { fix: replay.rate.fix }),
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
    ...(isConfirmed(replay)
      ? ['pass: the violation is gone']
      : outcomeLines({ run: record, verdict, reportPath }, painter(wantsColour(process.stdout)))),
    '',
    ...noteLines({ verdict, reportPath }),
    `a violation in ${failures(replay)} of ${tries}${same}`,
    ...(replay.rate?.lines ?? []),
    ...(digest === undefined ? [] : [`digest  ${digest.slice(0, 16)}`]),
    ...(reportPath === undefined ? [] : [`report  ${reportPath}`]),
    '',
  ].join('\n');
}
