import type { Argv } from 'yargs';
import { threadProgram } from '../api/thread-program.ts';
import { connect } from '../campaign/queue/connection.ts';
import { Performer } from '../campaign/queue/performer.ts';
import { QueueWorker } from '../campaign/queue/worker.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { durationMs } from '../support/units.ts';
import { type Command, logToStderr, text } from './command.ts';
import { queueUrl, queueVariable } from './execution.ts';
import { threadsOf } from './simulate.ts';

/** `faultline worker`: executes the seeds and runs that other commands submit with `--queue`, until it is stopped. */
export const worker: Command = {
  options: (argv: Argv) =>
    argv
      .option('queue', { type: 'string', describe: `URL of the Redis or Valkey server; default: ${queueVariable}` })
      .option('jobs', { type: 'number', describe: 'number of parallel seeds or runs; default: one per core' })
      .option('lock-duration', { type: 'string', default: '20s', hidden: true }),
  async run(args) {
    const slots = threadsOf(args);
    const lockMs = Math.ceil(durationMs(text(args, 'lock-duration')!, '--lock-duration'));
    const connection = await connect(queueUrl({ queue: text(args, 'queue') ?? '' })!, logToStderr);
    const { signal, done } = onInterrupt();
    try {
      await using performer = new Performer(slots, threadProgram, logToStderr);
      const { perform } = performer;
      await new QueueWorker(connection, { slots, lockMs, perform, signal, notify: logToStderr }).serve();
      return exitCodes.pass;
    } finally {
      connection.redis.disconnect();
      done();
    }
  },
};
