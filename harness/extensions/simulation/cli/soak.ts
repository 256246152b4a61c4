/** `faultline simulate --for`. */
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { Checkpoint } from '../../../campaign/resume/checkpoint.ts';
import { CiReporter } from '../../../cli/ci-reporter.ts';
import { type Args, flag, logToStderr, requiredText, text } from '../../../cli/command.ts';
import { formatMachineFailures, remoteExecution, selectedExecutor } from '../../../cli/execution.ts';
import { codeVersion } from '../../../config/code/code-version.ts';
import { clockTime } from '../../../report/overview/soak.ts';
import { plan, type RunRequest } from '../../../run/plan.ts';
import { compactTime } from '../../../store/names.ts';
import { describeDiskError } from '../../../support/disk-errors.ts';
import { UsageError } from '../../../support/errors.ts';
import { exitCodes, mostSevere } from '../../../support/exit-codes.ts';
import { counted } from '../../../support/format.ts';
import { freshSeed, monotonicMs, now, requireWritable } from '../../../support/host.ts';
import { onInterrupt } from '../../../support/interrupt.ts';
import { realTime } from '../../../support/real-time.ts';
import { printable } from '../../../support/terminal.ts';
import { durationMs } from '../../../support/units.ts';
import { shrinkProgram, threadProgram } from '../api/thread-program.ts';
import { simulated } from '../environment/descriptor.ts';
import { seedKindOn } from '../seeds/seed-kind.ts';
import { seedRange } from '../seeds/seeds.ts';
import { Simulators, threadProgramFor } from '../seeds/simulators.ts';
import { isActive, newSoakRecord, type SoakRecord, writeSoakRecord } from '../soak/record.ts';
import { resumableSoak, soakCheckpoint } from '../soak/resume.ts';
import { removeExample, shrinkInThread } from '../soak/shrink-example.ts';
import { type SoakOptions, soak } from '../soak/soak.ts';
import { formatProgress, formatSoak, nameOfGroup, resultsOfSoak, soakJson } from '../soak/summary.ts';
import { warnIgnoredForSeeds } from './ignored-settings.ts';

interface SoakSettings {
  readonly requestOf: (seed: number) => RunRequest;
  readonly title: string;
  /** Identifies the settings that `requestOf` uses. */
  readonly question: string;
  readonly jobs: number;
  readonly stopAfter: number | undefined;
  readonly shrinkRuns: number | undefined;
  /** Receives an error that ends a soak with failures, which are still reported. */
  onError(error: unknown): void;
}

/** A log in CI needs few lines, but must show that the job is alive. */
const progressEveryMs = { terminal: 2000, log: 60_000 };

export async function runSoak(args: Args, settings: SoakSettings): Promise<number> {
  const { requestOf, jobs, stopAfter } = settings;
  const json = flag(args, 'json');
  const ci = new CiReporter(args);
  const store = resolve(requiredText(args, 'store'));
  const [record, checkpoint] = await openSoak(args, settings, store);
  const first = plan(requestOf(record.firstSeed)); // validates the request before any work starts
  warnIgnoredForSeeds(args, first);
  requireWritable(store);
  const interrupt = onInterrupt();
  const { signal } = interrupt;
  // Otherwise, all threads would download the same package.
  await simulated.prepare?.(first, logToStderr, signal);
  const simulators = new Simulators(jobs, threadProgramFor(record.system, jobs, threadProgram));
  const local = { jobs, kinds: [seedKindOn(simulators)] };
  await using executor = await selectedExecutor(args, record.id, local, signal, checkpoint.code.digest);
  const left = clockTime(record.durationMs - record.elapsedMs);
  logToStderr(
    record.nextSeed === record.firstSeed
      ? `simulating for ${left}, from seed ${record.firstSeed}`
      : `resuming after ${counted(record.totals.seeds, 'seed')}, with ${left} left`,
  );
  await soak({
    record,
    executor,
    requestOf,
    stopAfter,
    signal,
    isLocal: remoteExecution(args) === undefined,
    shrink: flag(args, 'shrink') ? shrinkInThread(shrinkProgram, store, settings.shrinkRuns) : undefined,
    time: realTime(),
    save: saver(store, checkpoint, !json),
    onGroup(group) {
      if (!json) logToStderr(`seed ${group.example.seed}: new kind of failure: ${nameOfGroup(group)}`);
    },
  }).catch((error: unknown) => {
    if (record.totals.failed === 0) throw error;
    settings.onError(error);
  });
  const { count, latest } = record.machineFailures;
  if (count > latest.length) logToStderr(`${counted(count, 'machine failure')} in all; the latest follow`);
  if (count > 0) logToStderr(formatMachineFailures(latest));
  process.stdout.write(printable(json ? `${JSON.stringify(soakJson(record))}\n` : formatSoak(record)));
  const results = resultsOfSoak(record);
  const ciOutcome = await ci.report(results, 'case');
  interrupt.done();
  return exitCodes[mostSevere([...results.cases.map(({ verdict }) => verdict), ciOutcome])];
}

/** @throws UsageError */
async function openSoak(
  args: Args,
  { title, question }: SoakSettings,
  store: string,
): Promise<[SoakRecord, Checkpoint]> {
  const seeds = text(args, 'seeds');
  const system = text(args, 'system')!;
  const startedAt = now();
  if (seeds !== undefined && !/^\d+$/.test(seeds))
    throw new UsageError(`--seeds: with --for, expected only the first seed, such as 1, got '${seeds}'`);
  if (text(args, 'shard') !== undefined)
    throw new UsageError('--shard does not apply with --for: omit --seeds, and each machine starts at a fresh seed');
  const given = seeds === undefined ? undefined : seedRange(seeds, '--seeds').from;
  const systems = [system, text(args, 'workload') ?? ''];
  const head = {
    id: `${compactTime(startedAt)}-${randomBytes(4).toString('hex')}`,
    system,
    title,
    question: JSON.stringify([question, given]),
    code: codeVersion(systems),
    submitter: { host: hostname(), pid: process.pid },
    startedAt: startedAt.toISOString(),
    durationMs: durationMs(requiredText(args, 'for'), '--for'),
    firstSeed: given ?? freshSeed(),
  };
  if (flag(args, 'resume')) {
    const resumed = await resumableSoak(store, head, systems, startedAt, logToStderr);
    if (resumed !== undefined) return [{ ...resumed[0], durationMs: head.durationMs }, resumed[1]];
    logToStderr(`--resume: ${text(args, 'store')} has no unfinished soak with these options; starting a new one`);
  }
  return [newSoakRecord(head), await soakCheckpoint(store, head.id, systems, logToStderr)];
}

/** A store that cannot be written does not end the soak: the summary still has the seeds of its failures. */
function saver(store: string, checkpoint: Checkpoint, showsProgress: boolean): SoakOptions['save'] {
  const obsolete: string[] = [];
  let printedMs = monotonicMs();
  let isFailing = false;
  return async (record, replaced) => {
    const isDue = monotonicMs() - printedMs >= progressEveryMs[process.stderr.isTTY ? 'terminal' : 'log'];
    if (showsProgress && isDue && isActive(record)) {
      printedMs = monotonicMs();
      logToStderr(formatProgress(record));
    }
    obsolete.push(...replaced);
    checkpoint.save(); // before the results that it applies to
    const saved = { ...record, updatedAt: now().toISOString() };
    try {
      await writeSoakRecord(store, saved);
      if (saved.state === 'ended') checkpoint.remove();
      for (const run of obsolete.splice(0)) removeExample(store, run);
      isFailing = false;
    } catch (error) {
      if (!isFailing) logToStderr(`the soak's state was not saved: ${describeDiskError(error) ?? String(error)}`);
      isFailing = true;
    }
  };
}
