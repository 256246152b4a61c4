import type { Argv } from 'yargs';
import { type Command, logToStderr, requiredText, text } from '../../cli/command.ts';
import { threadsOf } from '../../cli/parallel-runs.ts';
import { givenOptions } from '../../cli/run-options.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { onInterrupt } from '../../support/interrupt.ts';
import { durationMs } from '../../support/units.ts';
import { connect } from './connection.ts';
import { jobKinds } from './job-kinds.ts';
import { Performer } from './performer.ts';
import { queueUrl, queueVariable } from './queue-flags.ts';
import { QueueWorker } from './worker.ts';

const flagsOfKinds = jobKinds.flatMap(({ remote }) => Object.entries(remote?.workerFlags ?? {}));

/** `faultline worker`: executes the jobs that other commands submit with `--queue`, until it is stopped. */
export const worker: Command = {
  options: (argv: Argv) =>
    argv
      .option('queue', { type: 'string', describe: `URL of the Redis or Valkey server; default: ${queueVariable}` })
      .option('jobs', { type: 'number', describe: 'number of parallel jobs; default: one per core, but only one race' })
      .options(
        Object.fromEntries(flagsOfKinds.map(([name, describe]) => [name, { type: 'string' as const, describe }])),
      )
      .option('option', {
        type: 'string',
        describe: 'the value of a secret option, which jobs do not carry: NAME=VALUE',
      })
      .option('lock-duration', { type: 'string', default: '20s', hidden: true }),
  async run(args) {
    const slots = threadsOf(args);
    const maxSolitary = args.jobs === undefined ? 1 : slots;
    await using performer = new Performer(slots, logToStderr, args);
    const secrets = givenOptions(args);
    const lockMs = Math.ceil(durationMs(requiredText(args, 'lock-duration'), '--lock-duration'));
    const connection = await connect(queueUrl({ queue: text(args, 'queue') ?? '' })!, logToStderr);
    const { signal, done } = onInterrupt();
    try {
      const { perform } = performer;
      const options = { slots, maxSolitary, lockMs, secrets, perform, signal, notify: logToStderr };
      await new QueueWorker(connection, options).serve();
      return exitCodes.pass;
    } finally {
      connection.redis.disconnect();
      done();
    }
  },
};
