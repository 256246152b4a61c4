/** `faultline replay RUN --shrink`, in simulation or on real processes. */

import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { isExclusive } from '../campaign/planning/job-plan.ts';
import { commandCode, reportingChanges } from '../campaign/resume/command-code.ts';
import { environmentNamed } from '../environments/catalogue.ts';
import { readAcceptance, soughtIn } from '../findings/kept/accepted.ts';
import { ExecutorReplayer } from '../findings/replay/attempts.ts';
import { readRunRecords } from '../findings/replay/baseline.ts';
import { describeFrequency, describeRecipeRate, describeSeconds } from '../findings/replay/describe-rate.ts';
import { cleanReplaysNeeded } from '../findings/replay/luck.ts';
import type { Sought } from '../findings/replay/same-violation.ts';
import { ShrinkProgress } from '../findings/replay/shrink-progress.ts';
import { type ShrinkOutcome, shrinkStored } from '../findings/replay/shrink-stored.ts';
import type { FailedRun } from '../findings/replay/shrink-work.ts';
import type { ShrunkRun } from '../findings/replay/shrunk-run.ts';
import { formatShrunk, formatSize } from '../findings/replay/shrunk-run.ts';
import { describeCause } from '../report/data/cause.ts';
import type { ShrunkFinding } from '../report/overview/overview.ts';
import { readDiagnosedRun } from '../report/run-files.ts';
import { wrapWithPrefix } from '../report/wrap.ts';
import { LocalExecutor } from '../run/jobs/local-executor.ts';
import { maxPacedRuns } from '../run/jobs/pacing.ts';
import { runKind } from '../run/jobs/run-kind.ts';
import { plan } from '../run/plan.ts';
import { isSuspectKind } from '../store/doubts.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import { UsageError } from '../support/errors.ts';
import { type ExitOutcome, exitCodes } from '../support/exit-codes.ts';
import { counted, duration, shellCommand } from '../support/format.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { oneLine, printable } from '../support/terminal.ts';
import { nsPerMs } from '../support/time.ts';
import { timeLimit } from '../support/time-limit.ts';
import { durationMs } from '../support/units.ts';
import { type Args, flag, text, warnIgnored } from './command.ts';
import type { ExactReplays } from './exact-replayer.ts';
import { parallelRuns, threadsOf } from './parallel-runs.ts';
import { exactReplayer } from './resolve-schedule.ts';

export const shrinkDefaults = { time: '10m', times: 10 } as const;

/** The longest delay that a timer accepts is 24.8 days. */
const maxShrinkMs = 24 * 24 * 3_600_000;

interface ShrinkRequest {
  readonly schedule: Schedule;
  /** Undefined for a seed or a schedule file. */
  readonly directory: string | undefined;
  readonly store: string;
  readonly times: number;
  /** See `ShrinkStoredOptions`. */
  readonly enoughFailures?: number;
  /** That of a command which goes on after shrinking. */
  readonly progress?: ShrinkProgress;
}

type WithProgress = ShrinkRequest & { readonly progress: ShrinkProgress };

interface Printed {
  readonly outcome: ExitOutcome;
  readonly json: object;
  readonly text: string;
  /** For a campaign. `dir` is absent if the run was not shrunk. */
  readonly brief: Omit<ShrunkFinding, 'id'> & { readonly dir?: string | undefined };
  /** For `keep`, which states the rate and the cause itself. */
  readonly summary: readonly string[];
}

/** @throws UsageError */
export function shrinkTimeOf(args: Args): number {
  const limitMs = durationMs(text(args, 'shrink-time') ?? shrinkDefaults.time, '--shrink-time');
  if (limitMs > maxShrinkMs)
    throw new UsageError(`--shrink-time: expected at most 24d, found '${args['shrink-time']}'`);
  return limitMs;
}

export async function replayAndShrink(request: ShrinkRequest, args: Args): Promise<number> {
  const limitMs = shrinkTimeOf(args);
  if (request.schedule.request.at !== undefined)
    throw new UsageError(
      '--shrink: this run crashes at one point, so there is nothing to remove; replay it with --times',
    );
  const interrupt = onInterrupt();
  const printed = await shrinkRun(request, limitMs, interrupt.signal, args).finally(interrupt.done);
  process.stdout.write(printable(flag(args, 'json') ? `${JSON.stringify(printed.json)}\n` : printed.text));
  return exitCodes[printed.outcome];
}

export async function shrinkRun(
  request: ShrinkRequest,
  limitMs: number,
  signal: AbortSignal,
  args: Args,
): Promise<Printed> {
  if (request.progress === undefined) {
    using progress = new ShrinkProgress(limitMs);
    return await shrinkRun({ ...request, progress }, limitMs, signal, args);
  }
  const shown = { ...request, progress: request.progress };
  if (request.schedule.request.environment !== exactReplayer?.environment)
    return onProcesses(shown, limitMs, signal, args);
  return shrinkExactly(await exactReplayer.load(), shown, limitMs, signal, args);
}

const describeSizes = ({ from, to, stoppedEarly }: ShrunkRun): string =>
  `${stoppedEarly === undefined ? 'Shrunk' : 'Partly shrunk'} from ${formatSize(from)} to ${formatSize(to)}`;

async function shrinkExactly(
  replays: ExactReplays,
  { schedule, directory, store, progress }: WithProgress,
  limitMs: number,
  signal: AbortSignal,
  args: Args,
): Promise<Printed> {
  const stop = timeLimit(limitMs, signal).signal;
  let dir: string | undefined;
  const onStored = (directory: string): void => {
    dir = directory;
  };
  const chosen = directory === undefined ? undefined : await soughtOf(directory, args);
  if (chosen === undefined) warnIgnored(args, ['kind'], 'it needs a stored run with a violation');
  const sought = chosen?.ignores && chosen;
  const notify = (line: string): void => progress.log(line);
  const options = { sought, threads: threadsOf(args), store, signal: stop, notify, onStored };
  const found = await replays.shrink(schedule, options);
  if (found === undefined) {
    const why = stop.aborted ? 'the first replay did not finish' : 'the simulated replay has no violation';
    const result = `Not shrunk: ${why}.`;
    return {
      outcome: 'undecided',
      json: {},
      text: `${result}\n`,
      brief: { story: [], results: [result] },
      summary: [result],
    };
  }
  const isOutOfTime = found.stoppedEarly === 'interrupted' && !signal.aborted;
  const shrunk = isOutOfTime ? { ...found, stoppedEarly: 'time-limit' as const } : found;
  const results = [`${describeSizes(shrunk)}.`, ...(shrunk.cause === undefined ? [] : [shrunk.cause])];
  const brief = { dir, story: [...shrunk.story], results };
  return {
    outcome: 'violation',
    json: { shrunk },
    text: formatShrunk(shrunk, 'the original'),
    brief,
    summary: results.slice(0, 1),
  };
}

async function onProcesses(request: WithProgress, limitMs: number, signal: AbortSignal, args: Args): Promise<Printed> {
  const { schedule, store, times, enoughFailures, progress } = request;
  const run = await failedRunOf(request, args);
  const planned = plan(schedule.request);
  const cores = availableParallelism();
  // Nodes on fast clocks need the CPU time that a replay would otherwise spend waiting.
  const hasFastClocks = (planned.request.speed ?? 1) > 1;
  const maxJobs = hasFastClocks ? cores : maxPacedRuns(await environmentNamed(planned.environment).cores?.());
  const fitting = parallelRuns(args, maxJobs, [planned], Number.POSITIVE_INFINITY);
  const local = new LocalExecutor({ kinds: [runKind], jobs: isExclusive(planned) ? 1 : fitting, store });
  const notify = (line: string): void => progress.log(line);
  await using executor = reportingChanges(local, commandCode([schedule.request.system], notify).digest, notify);
  notify(
    oneLine(
      `shrinking '${run.failure.kind}' for up to ${Math.round(limitMs / 1000)} s; Ctrl-C keeps the best run so far`,
    ),
  );
  const replayer = new ExecutorReplayer(executor, args.jobs === undefined ? cores : fitting);
  const result = await shrinkStored(run, { replayer, store, limitMs, times, enoughFailures, signal, progress });
  if (result.error !== undefined) notify(`faultline: ${result.error}`);
  const hasViolation = (result.failed > 0 && !isSuspectKind(run.failure.kind)) || result.others.length > 0;
  const withoutViolation = result.error === undefined ? 'undecided' : 'error';
  const outcome = hasViolation ? 'violation' : withoutViolation;
  return { outcome, json: result, text: formatOutcome(result), brief: briefOf(result), summary: summaryOf(result) };
}

async function failedRunOf({ schedule, directory }: ShrinkRequest, args: Args): Promise<FailedRun> {
  if (directory === undefined)
    throw new UsageError("--shrink: on real processes, give a run's directory, whose verdict says what to look for");
  const sought = await soughtOf(directory, args);
  if (sought === undefined)
    throw new UsageError(`--shrink: ${relative('', directory)} has no violation; faultline runs lists the stored runs`);
  return { schedule, ...sought };
}

/** Undefined if the run has neither a violation nor a suspect that lasts. */
async function soughtOf(directory: string, args: Args): Promise<(Sought & Omit<FailedRun, 'schedule'>) | undefined> {
  const { run, diagnosis } = await readDiagnosedRun(directory);
  const loadNs = run?.phases.find(({ name }) => name === 'load')?.startNs ?? 0;
  const requested = run === undefined ? {} : { nemesis: run.nemesis, timeLimit: `${run.timeLimitMs}ms` };
  if (diagnosis === undefined) {
    const failure = (await readRunRecords(directory))?.verdict.suspect;
    return failure && { failure, kind: failure.kind, loadNs, requested };
  }
  const accepted = readAcceptance(text(args, 'accept-file')).accepted.filter(({ system }) => system === run?.system);
  return { ...soughtIn(diagnosis, accepted, text(args, 'kind')), loadNs, requested };
}

function formatOutcome(outcome: ShrinkOutcome): string {
  const { shrunk, rate, recipe, loadMs, others } = outcome;
  const otherLines = others.map(
    ({ dir, headline }) => `A replay showed another violation, kept in ${relative('', dir)}: ${oneLine(headline)}`,
  );
  if (shrunk === undefined) return [...notShrunkLines(outcome), ...otherLines, ''].join('\n');
  const path = relative('', shrunk.dir);
  const needed = rate && cleanReplaysNeeded(rate);
  const result =
    recipe === undefined
      ? [
          formatShrunk(shrunk, 'the original'),
          ...(loadMs ? [`Its load takes ${formatMs(loadMs.to)} instead of ${formatMs(loadMs.from)}.`] : []),
        ]
      : [...summaryOf(outcome), ...[...shrunk.story, shrunk.headline].map((line) => `  ${line}`), ''];
  return [
    ...result,
    describeRate(outcome) ??
      `How often it fails was not measured. To measure it: ${shrunk.replay} --times ${shrinkDefaults.times}`,
    ...causeLines(outcome).flatMap((line) => wrapWithPrefix('- ', oneLine(line), 80)),
    ...otherLines,
    '',
    `report   ${shrunk.report}`,
    `keep     ${shellCommand(['npx', 'faultline', 'keep', path])}`,
    `share    ${shellCommand(['npx', 'faultline', 'export', path, '--format', 'issue'])}`,
    ...(recipe === undefined ? [] : [`repeat   ${recipe.command}`]),
    ...(needed === undefined ? [] : [`try fix  ${shrunk.replay} --times ${needed}`]),
    '',
  ].join('\n');
}

function summaryOf(outcome: ShrinkOutcome): string[] {
  const { shrunk, recipe, loadMs } = outcome;
  if (shrunk === undefined || loadMs === undefined) return notShrunkLines(outcome).slice(0, 1);
  if (recipe !== undefined)
    return [
      `Fresh runs with fixed settings (a recipe) repeat it better than a replay. Failures: ${describeMethods(outcome)}.`,
    ];
  return [`${describeSizes(shrunk)}, and from ${formatMs(loadMs.from)} to ${formatMs(loadMs.to)}.`];
}

const methodNames = { replay: 'replays', recipe: 'fresh runs', original: 'the original run' } as const;

const describeMethods = ({ methods }: ShrinkOutcome): string =>
  methods
    .map(({ method, failed, seconds }) => `${failed} in ${describeSeconds(seconds)} of ${methodNames[method]}`)
    .join(', ');

function briefOf(outcome: ShrinkOutcome): Printed['brief'] {
  const { shrunk, rate, recipe } = outcome;
  if (shrunk === undefined) return { story: [], results: summaryOf(outcome) };
  const measured = describeRate(outcome) ?? 'How often it fails was not measured.';
  const times = (rate && cleanReplaysNeeded(rate)) ?? shrinkDefaults.times;
  return {
    dir: shrunk.dir,
    story: [...shrunk.story],
    results: [[...summaryOf(outcome), measured].join(' '), ...causeLines(outcome)],
    ...(recipe === undefined ? { times } : { isRecipe: true }),
  };
}

function causeLines({ rate, cause, changedKind }: ShrinkOutcome): string[] {
  const lines = rate && cause ? describeCause(cause, rate) : [];
  // The counts of the fresh replays say it better.
  if (changedKind === undefined || Object.keys(cause?.otherKinds ?? {}).length > 0) return lines;
  const { from, to } = changedKind;
  return [...lines, `This run shows '${to}' instead of '${from}'. That may be another symptom, or a second bug.`];
}

function describeRate({ rate, recipe, perMinute }: ShrinkOutcome): string | undefined {
  if (recipe !== undefined) return describeRecipeRate(recipe.rate);
  if (rate === undefined || perMinute === undefined) return undefined;
  return `It failed in ${rate.failed} of ${counted(rate.replays, 'fresh replay')}${describeFrequency(perMinute)}.`;
}

const formatMs = (ms: number): string => duration(Math.round(ms * nsPerMs));

function notShrunkLines(outcome: ShrinkOutcome): string[] {
  const { failed, replays, stoppedEarly, methods } = outcome;
  const tried = methods.length === 0 ? '' : ` Failures: ${describeMethods(outcome)}.`;
  const found = `Not shrunk: the violation appeared in ${failed} of ${counted(replays, 'replay')} of the run and its parts.${tried}`;
  if (stoppedEarly === 'time-limit') return [found, 'The time ran out. To search longer, raise --shrink-time.'];
  if (stoppedEarly !== undefined) return [found];
  return [
    found,
    'That is too rare to determine which faults matter. Check that the program is the one that failed, or find the violation',
    'again with only the faults that its report names.',
  ];
}
