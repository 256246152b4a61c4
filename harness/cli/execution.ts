/** The flags that decide where a command executes its jobs, and whether it resumes. */
import { resolve } from 'node:path';
import type { Argv, Options } from 'yargs';
import { Checkpoint, type CheckpointOptions } from '../campaign/resume/checkpoint.ts';
import type { CodeDigest } from '../campaign/resume/code-digest.ts';
import { commandCode, reportingChanges } from '../campaign/resume/command-code.ts';
import { resumingExecutor, watchingDisk } from '../campaign/resume/resuming-executor.ts';
import { extensions } from '../extensions/index.ts';
import type { Executor, MachineFailure, WorkUnit } from '../run/jobs/job.ts';
import { LocalExecutor, type LocalExecutorOptions } from '../run/jobs/local-executor.ts';
import { counted } from '../support/format.ts';
import { interruptAll } from '../support/interrupt.ts';
import { oneLine } from '../support/terminal.ts';
import { type Args, flag, logToStderr, requiredText, text } from './command.ts';
import type { RemoteExecution } from './remote-execution.ts';

const executorFlags = extensions.flatMap(({ executor }) => executor ?? []);

const options: Readonly<Record<string, Options>> = {
  resume: { type: 'boolean', describe: 'continue the interrupted command with the same options' },
  ...Object.fromEntries(executorFlags.flatMap((flags) => Object.entries(flags.options))),
};

export const executionOptions = (argv: Argv): Argv => argv.options(options);
export const executionFlags = Object.keys(options);

/** Undefined if this machine executes the jobs. @throws UsageError */
export const remoteExecution = (args: Args): RemoteExecution | undefined =>
  executorFlags.flatMap(({ select }) => select(args) ?? [])[0];

type Local<Unit extends WorkUnit, Result> = Omit<LocalExecutorOptions<Unit, Result>, 'store'>;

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

/** `submission` identifies the command on other machines. */
export async function selectedExecutor<Unit extends WorkUnit, Result>(
  args: Args,
  submission: string,
  local: Local<Unit, Result>,
  signal: AbortSignal,
  digest: CodeDigest,
): Promise<Executor<Unit, Result>> {
  const store = resolve(requiredText(args, 'store'));
  const executor =
    (await remoteExecution(args)?.open<Unit, Result>({ submission, store, signal, digest })) ??
    new LocalExecutor({ ...local, store });
  return reportingChanges(executor, digest, logToStderr);
}

/** A disk error interrupts the command, which therefore keeps its checkpoint. */
export async function openResumable<Unit extends WorkUnit, Result>(
  args: Args,
  checkpoint: Checkpoint,
  local: Local<Unit, Result>,
  signal: AbortSignal,
): Promise<Executor<Unit, Result>> {
  const selected = await selectedExecutor(args, checkpoint.id, local, signal, checkpoint.code.digest);
  const executor = watchingDisk(selected, local.kinds, resolve(requiredText(args, 'store')), (why) => {
    if (!signal.aborted)
      logToStderr(
        oneLine(`faultline: ${why}; starting no more runs. Free some space or repair the disk, then use --resume`),
      );
    interruptAll('stopped by a disk error');
  });
  // A submitter that is killed finds its jobs again by this id.
  if (remoteExecution(args) !== undefined) checkpoint.save();
  return resumingExecutor(executor, local.kinds, checkpoint);
}

const maxListedFailures = 20;

/** Lists the failures of machines, and keeps the checkpoint only if work is left. */
export function endExecution(
  checkpoint: Checkpoint,
  executor: Pick<Executor, 'machineFailures'>,
  isCutShort: boolean,
): void {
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
