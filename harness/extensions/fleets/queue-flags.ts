/** `--queue` and `--job-timeout`. Every command loads this file, so it imports the queue only on demand. */
import { type Args, logToStderr, text, warn } from '../../cli/command.ts';
import type { ExecutorFlags, RemoteExecution, SubmittingCommand } from '../../cli/remote-execution.ts';
import type { WorkUnit } from '../../run/jobs/job.ts';
import { UsageError } from '../../support/errors.ts';
import { durationMs } from '../../support/units.ts';

export const queueVariable = 'FAULTLINE_QUEUE';

/** Undefined without `--queue`. @throws UsageError */
export function queueUrl(args: Args): string | undefined {
  const given = text(args, 'queue');
  if (given !== '') return given;
  const url = process.env[queueVariable];
  if (url) return url;
  throw new UsageError(`--queue: expected a URL such as redis://localhost:6379, here or in ${queueVariable}`);
}

export const queueFlags: ExecutorFlags = {
  options: {
    queue: {
      type: 'string',
      describe: `let faultline worker do the work, through this Redis or Valkey URL; without a value, ${queueVariable}`,
    },
    'job-timeout': { type: 'string', describe: 'with --queue: time limit of one job, such as 10m' },
  },
  addressFlag: 'queue',
  select(args) {
    const url = queueUrl(args);
    if (url !== undefined) return onQueue(url, args);
    if (args['job-timeout'] !== undefined) throw new UsageError('--job-timeout applies only with --queue');
    return undefined;
  },
};

const onQueue = (url: string, args: Args): RemoteExecution => ({
  async requireAdmissible(unit) {
    (await import('./admission.ts')).requiredCode(unit);
  },
  async open<Unit extends WorkUnit, Result>({ digest, ...command }: SubmittingCommand) {
    if (args.jobs !== undefined) warn('--jobs does not apply to the work on --queue: pass it to faultline worker');
    const timeout = text(args, 'job-timeout');
    const jobTimeoutMs = timeout === undefined ? undefined : durationMs(timeout, '--job-timeout');
    const { openQueue } = await import('./queue-executor.ts');
    const { forQueue } = await import('./fleet-code.ts');
    return forQueue(await openQueue<Unit, Result>({ ...command, url, jobTimeoutMs, notify: logToStderr }), digest);
  },
});
