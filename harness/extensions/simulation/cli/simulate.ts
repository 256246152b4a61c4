import { resolve } from 'node:path';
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
  warnIgnored,
} from '../../../cli/command.ts';
import {
  endExecution,
  executionOptions,
  openCheckpoint,
  openResumable,
  remoteExecution,
} from '../../../cli/execution.ts';
import { threadsOf } from '../../../cli/parallel-runs.ts';
import { choiceOptions, givenSettings, runRequest, withSystem } from '../../../cli/run-options.ts';
import { storeOption } from '../../../cli/store-option.ts';
import { withoutSecrets } from '../../../config/secret-options.ts';
import { defaults, plan, type RunRequest } from '../../../run/plan.ts';
import { describeDiskError, namesDiskError } from '../../../support/disk-errors.ts';
import { UsageError } from '../../../support/errors.ts';
import { exitCodes, mostSevere } from '../../../support/exit-codes.ts';
import { counted } from '../../../support/format.ts';
import { monotonicMs } from '../../../support/host.ts';
import { onInterrupt } from '../../../support/interrupt.ts';
import { printable } from '../../../support/terminal.ts';
import { atLeastOne } from '../../../support/units.ts';
import { threadProgram } from '../api/thread-program.ts';
import { resultsOfSeeds } from '../seeds/ci-results.ts';
import { defaultRate } from '../seeds/default-rate.ts';
import type { SeedReport } from '../seeds/one-run.ts';
import { type SeedExecutor, seedKindOn } from '../seeds/seed-kind.ts';
import { isViolation, seedRange, seedRangeOfShard } from '../seeds/seeds.ts';
import { writeShardRecord } from '../seeds/seeds-record.ts';
import { defaultShrinkLimits } from '../seeds/shrink-failure.ts';
import { formatShrunkSeed } from '../seeds/shrink-seed.ts';
import { Simulators, threadProgramFor } from '../seeds/simulators.ts';
import { formatSeedsSummary } from '../seeds/summary.ts';
import { swarmRequest } from '../seeds/swarm.ts';
import { sweep } from '../seeds/sweep.ts';
import { warnIgnoredForSeeds } from './ignored-settings.ts';

const progressEveryMs = 1000;

/** `faultline simulate`: runs many seeds on virtual time, on all cores. */
export const simulate: Command = {
  mayUseVirtualTime: true,
  options: (argv: Argv) =>
    executionOptions(ciOptions(choiceOptions(storeOption(argv))))
      .option('seeds', { type: 'string', describe: 'a range such as 1..1000, or one seed; with --for, the first seed' })
      .option('for', {
        type: 'string',
        describe: 'simulate fresh seeds for this long, such as 8h, and group the failures',
      })
      .option('swarm', {
        type: 'boolean',
        describe: 'each seed chooses the options that you leave out: workload, size, clients, faults',
      })
      .option('rate', {
        type: 'number',
        defaultDescription: `${defaultRate}, or 100 for the requests workload`,
        describe: 'total operations per second across all clients',
      })
      .option('shard', { type: 'string', describe: 'simulate one shard of the seeds: 2/5 is the second of five' })
      .option('jobs', {
        type: 'number',
        describe: 'number of threads (under a debugger, 1 uses the main thread); default: one per core',
      })
      .option('stop-after', {
        type: 'number',
        defaultDescription: '1; with --for, never',
        describe: 'stop after this many failing seeds',
      })
      .option('shrink', {
        type: 'boolean',
        default: true,
        describe: 'reduce the first failing seed to the smallest run that still fails, and explain it',
      })
      .option('shrink-runs', {
        type: 'number',
        defaultDescription: `${defaultShrinkLimits.runs}, or ${defaultShrinkLimits.runsOfProgramsWithoutProgress} runs of your own server without progress`,
        describe: 'stop shrinking after this many runs',
      })
      .option('json', { type: 'boolean', describe: 'print one JSON object' }),
  async run(parsed) {
    const args = withSystem(parsed);
    const stopAfter = countOf(args, 'stop-after');
    const shrinkRuns = countOf(args, 'shrink-runs');
    if (!flag(args, 'shrink')) warnIgnored(args, ['shrink-runs'], '--no-shrink is set');
    if (text(args, 'for') !== undefined) {
      const settings = { requestOf: seedRequests(args), title: titleOf(args), question: settingsKey(args) };
      return (await import('./soak.ts')).runSoak(args, {
        ...settings,
        jobs: threadsOf(args),
        stopAfter,
        shrinkRuns,
        onError: logError,
      });
    }
    const given = text(args, 'seeds');
    if (given === undefined)
      throw new UsageError('simulate needs --seeds with a range such as 1..1000, or --for with a duration such as 10m');
    const whole = seedRange(given, '--seeds');
    if (!given.includes('..') && whole.from > 1 && !flag(args, 'json'))
      logToStderr(`simulating only seed ${whole.from}; for ${whole.from} seeds, use --seeds 1..${whole.from}`);
    const shard = parseShard(text(args, 'shard') ?? '1/1');
    const { from, to } = seedRangeOfShard(whole, shard);
    const requestOf = seedRequests(args);
    warnIgnoredForSeeds(args, plan(requestOf(from)));
    const json = flag(args, 'json');
    const ci = new CiReporter(args);
    const interrupt = onInterrupt();
    const store = resolve(requiredText(args, 'store'));
    const system = text(args, 'system')!;
    await using simulators = new Simulators(threadsOf(args), threadProgramFor(system, threadsOf(args), threadProgram));
    if (remoteExecution(args) === undefined) simulators.start();
    // Without the last seed, so that a resumed command may go further.
    const checkpoint = await openCheckpoint(args, ['simulate', settingsKey(args), from], () => [
      system,
      requestOf(from).workload,
    ]);
    const { startedAt } = checkpoint;
    const jobs = Math.min(threadsOf(args), to - from + 1);
    await using executor = await openResumable(
      args,
      checkpoint,
      { jobs, kinds: [seedKindOn(simulators)] },
      interrupt.signal,
    );
    let isUnsaved = false;
    const onError = (error: unknown): void => {
      isUnsaved ||= error instanceof Error && namesDiskError(describeDiskError(error) ?? error.message);
      logError(error);
    };
    const { reports, summary, shrunk } = await sweep({
      requestOf,
      from,
      to,
      executor,
      simulators,
      usesQueue: remoteExecution(args) !== undefined,
      earlierSeconds: checkpoint.earlierMs / 1000,
      stopAfter: stopAfter ?? 1,
      shrink: flag(args, 'shrink'),
      shrinkRuns,
      store,
      signal: interrupt.signal,
      onError,
      onReport: progress(json, from, to, remoteExecution(args) === undefined ? undefined : executor),
      ...(!json && {
        notify: logToStderr,
        onSummary: (summary) => process.stdout.write(printable(formatSeedsSummary(summary))),
      }),
    });
    const { machineFailures } = executor;
    const extras = { ...(shrunk && { shrunk }), ...(machineFailures.length > 0 && { machineFailures }) };
    if (json) process.stdout.write(`${printable(JSON.stringify({ ...summary, ...extras }))}\n`);
    else if (shrunk !== undefined) process.stdout.write(`\n${printable(formatShrunkSeed(shrunk))}`);
    const seeds = { system, title: titleOf(args), startedAt, summary };
    if (shard.of > 1)
      await writeShardRecord(store, {
        ...seeds,
        question: settingsKey(args),
        ...whole,
        shard,
        reports,
        requestOf,
      }).catch((error: unknown) => {
        if (summary.verdict !== 'violation') throw error;
        onError(error);
      });
    endExecution(checkpoint, executor, interrupt.signal.aborted || isUnsaved);
    const ciOutcome = await ci.report(resultsOfSeeds(seeds), 'simulation');
    interrupt.done();
    return exitCodes[mostSevere([summary.verdict, ciOutcome])];
  },
};

/** For an error that comes with a violation, which decides the exit code. */
const logError = (error: unknown): void =>
  logToStderr(printable(`faultline: ${error instanceof Error ? error.message : String(error)}`));

/** Returns a function that builds the run request for a seed. */
export function seedRequests(args: Args): (seed: number) => RunRequest {
  if (flag(args, 'swarm')) return (seed) => swarmRequest(givenSettings(args), seed);
  return (seed) => runRequest(args, seed, { rate: defaultRate, environment: 'simulated' });
}

/** Identifies the simulation's settings, apart from the seeds. */
function settingsKey(args: Args): string {
  const { options = {}, ...settings } = givenSettings(args);
  const stored = { ...settings, options: withoutSecrets(options) };
  return JSON.stringify([flag(args, 'swarm'), stored, number(args, 'rate') ?? defaultRate]);
}

function titleOf(args: Args): string {
  const { workload, nemesis, bugs = [] } = givenSettings(args);
  const isSwarm = flag(args, 'swarm');
  return [...(isSwarm ? ['swarm'] : []), workload, nemesis ?? (isSwarm ? undefined : defaults.nemesis), ...bugs]
    .filter((part) => part !== undefined)
    .join(' ');
}

function countOf(args: Args, option: string): number | undefined {
  const given = number(args, option);
  return given === undefined ? undefined : atLeastOne(given, `--${option}`);
}

/** Prints failures immediately and, on a terminal, one progress line per second. */
function progress(
  json: boolean,
  from: number,
  to: number,
  queue: SeedExecutor | undefined,
): (report: SeedReport) => void {
  let done = 0;
  let lastPrintedMs = monotonicMs();
  return (report) => {
    done++;
    if (json) return;
    if (isViolation(report)) logToStderr(`seed ${report.seed}: ${report.explanation?.headline ?? report.why}`);
    if (!process.stderr.isTTY || monotonicMs() - lastPrintedMs < progressEveryMs) return;
    lastPrintedMs = monotonicMs();
    const workers = queue?.workers.filter(({ refusal }) => refusal === undefined);
    process.stderr.write(
      `${done} of ${to - from + 1} seeds${workers ? `, ${counted(workers.length, 'worker')}` : ''}\n`,
    );
  };
}
