/** Where and how `simulate`, `campaign`, `race` and `scorecard` execute their units: on this machine or on a queue, new or resumed. */
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { Checkpoint, type CheckpointOptions } from '../campaign/work/checkpoint.ts';
import type { CodeDigest } from '../campaign/work/code-digest.ts';
import { commandCode, reportingChanges } from '../campaign/work/command-code.ts';
import { watchingDisk } from '../campaign/work/disk-watch.ts';
import { LocalExecutor, type LocalExecutorOptions } from '../run/jobs/local-executor.ts';
import { resumingExecutor } from '../campaign/work/resuming-executor.ts';
import type { Executor, MachineFailure } from '../run/jobs/job.ts';
import { UsageError } from '../support/errors.ts';
import { counted } from '../support/format.ts';
import { interruptAll } from '../support/interrupt.ts';
import { oneLine } from '../support/terminal.ts';
import { durationMs } from '../support/units.ts';
import { type Args, flag, logToStderr, requiredText, text, warn } from './command.ts';

export const queueVariable = 'FAULTLINE_QUEUE';

export const executionOptions = (argv: Argv): Argv =>
  argv
    .option('resume', { type: 'boolean', describe: 'continue the interrupted command with the same options' })
    .option('queue', {
      type: 'string',
      describe: `let faultline worker do the work, through this Redis or Valkey URL; without a value, ${queueVariable}`,
    })
    .option('job-timeout', { type: 'string', describe: 'with --queue: time limit of one job, such as 10m' });

/** Undefined without `--queue`. @throws UsageError */
export function queueUrl(args: Args): string | undefined {
  const given = text(args, 'queue');
  if (given !== '') return given;
  const url = process.env[queueVariable];
  if (url) return url;
  throw new UsageError(`--queue: expected a URL such as redis://localhost:6379, here or in ${queueVariable}`);
}

/** `settings` name the command and determine its units. @throws UsageError */
export async function openCheckpoint(args: Args, settings: unknown, systems: () => string[]): Promise<Checkpoint> {
  const store = resolve(requiredText(args, 'store'));
  const onUnwritable = (why: string): void => logToStderr(`--resume will not be possible: ${why}`);
  const options = { store, settings, code: commandCode(systems(), logToStderr), onUnwritable };
  const checkpoint = (flag(args, 'resume') ? await resume(args, options) : undefined) ?? new Checkpoint(options);
  await checkpoint.findStale(() => commandCode(systems(), () => undefined));
  return checkpoint;
}

async function resume(args: Args, options: CheckpointOptions): Promise<Checkpoint | undefined> {
  const resumed = await Checkpoint.resume(options);
  logToStderr(
    resumed === undefined
      ? `--resume: ${text(args, 'store')} has no interrupted command with these options; starting from the beginning`
      : `resuming after ${counted(resumed.earlier.size, 'finished job')}`,
  );
  return resumed;
}

/** `submission` identifies the command on a queue. */
export async function selectedExecutor(
  args: Args,
  submission: string,
  local: Omit<LocalExecutorOptions, 'store'>,
  signal: AbortSignal,
  digest: CodeDigest,
): Promise<Executor> {
  const store = resolve(requiredText(args, 'store'));
  const url = queueUrl(args);
  const timeout = text(args, 'job-timeout');
  if (url === undefined && timeout !== undefined) throw new UsageError('--job-timeout applies only with --queue');
  if (url === undefined) return reportingChanges(new LocalExecutor({ ...local, store }), digest, logToStderr);
  if (args.jobs !== undefined) warn('--jobs does not apply to the work on --queue: pass it to faultline worker');
  const jobTimeoutMs = timeout === undefined ? undefined : durationMs(timeout, '--job-timeout');
  const { openQueue } = await import('../extensions/fleets/queue-executor.ts');
  const { forQueue } = await import('../extensions/fleets/fleet-code.ts');
  const queue = await openQueue({ url, submission, store, jobTimeoutMs, signal, notify: logToStderr });
  return reportingChanges(forQueue(queue, digest), digest, logToStderr);
}

/** A disk error interrupts the command, which therefore keeps its checkpoint. */
export async function openResumable(
  args: Args,
  checkpoint: Checkpoint,
  local: Omit<LocalExecutorOptions, 'store'>,
  signal: AbortSignal,
): Promise<Executor> {
  const selected = await selectedExecutor(args, checkpoint.id, local, signal, checkpoint.code.digest);
  const executor = watchingDisk(selected, resolve(requiredText(args, 'store')), (why) => {
    if (!signal.aborted)
      logToStderr(
        oneLine(`faultline: ${why}; starting no more runs. Free some space or repair the disk, then use --resume`),
      );
    interruptAll('stopped by a disk error');
  });
  // A submitter that is killed finds its jobs again by this id.
  if (queueUrl(args) !== undefined) checkpoint.save();
  return resumingExecutor(executor, checkpoint);
}

const maxListedFailures = 20;

/** Lists the failures of machines, and keeps the checkpoint only if work is left. */
export function endExecution(checkpoint: Checkpoint, executor: Executor, isCutShort: boolean): void {
  const failures = executor.machineFailures;
  if (failures.length > 0) logToStderr(formatMachineFailures(failures));
  if (!isCutShort && !failures.some(({ isFinal }) => isFinal)) checkpoint.remove();
  else if (checkpoint.save()) logToStderr('to continue, repeat the command with --resume');
}

export const formatMachineFailures = (failures: readonly MachineFailure[]): string =>
  [
    `${counted(failures.length, 'machine failure')}, which say nothing about the system:`,
    ...failures
      .toSorted((a, b) => Number(b.isFinal) - Number(a.isFinal))
      .slice(0, maxListedFailures)
      .map(({ unit, worker, why, isFinal }) =>
        oneLine(`${unit} on ${worker}: ${why} (${isFinal ? 'given up' : 'retried'})`),
      )
      .map((line) => `  ${line}`),
    ...(failures.length > maxListedFailures ? [`  and ${failures.length - maxListedFailures} more`] : []),
  ].join('\n');
