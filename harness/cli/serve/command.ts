import { randomUUID } from 'node:crypto';
import { relative } from 'node:path';
import { UsageError } from '../../support/errors.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { onInterrupt } from '../../support/interrupt.ts';
import { oneLine } from '../../support/terminal.ts';
import { type Command, requiredNumber, text } from '../command.ts';
import { serve as startServing } from '../serve/server.ts';
import { existingStore, storeOption } from '../store-option.ts';

/** `faultline serve`: serves a web view of the store until Ctrl-C. */
export const serve: Command = {
  options: (argv) =>
    storeOption(argv).option('port', {
      type: 'number',
      default: 7557,
      describe: 'port on localhost; 0 for any free one',
    }),
  async run(args) {
    const port = requiredNumber(args, 'port');
    if (!Number.isInteger(port) || port < 0 || port > 65_535)
      throw new UsageError(`--port: expected an integer from 0 to 65535, got '${text(args, 'port')}'`);
    const store = existingStore(args);
    const interrupt = onInterrupt();
    const server = await startServing({ store, port, name: randomUUID() });
    process.stdout.write(
      `${server.url}  shows the runs in ${oneLine(relative('', store)) || '.'}; press Ctrl-C to stop\n`,
    );
    await new Promise((done) => {
      if (interrupt.signal.aborted) done(undefined);
      interrupt.signal.addEventListener('abort', done);
    });
    await server.close();
    interrupt.done();
    return exitCodes.pass;
  },
};
