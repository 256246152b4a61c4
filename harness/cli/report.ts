import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { writeReport } from '../report/write-report.ts';
import { files } from '../store/names.ts';
import { findStored } from '../store/stored-directory.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { oneLine } from '../support/terminal.ts';
import { type Command, flag, requiredText } from './command.ts';
import { storeOption } from './store-option.ts';

/** `faultline report RUN`: regenerates a run's HTML report from its files. */
export const report: Command = {
  options: (argv) =>
    storeOption(argv)
      .positional('run', { type: 'string', describe: "the directory of a run or of races, or 'latest'" })
      .option('open', { type: 'boolean', describe: 'open the report in the browser' }),
  async run(args) {
    const path = await writeReport(reportDirectory(requiredText(args, 'run'), requiredText(args, 'store')));
    process.stdout.write(`${oneLine(path)}\n`);
    if (flag(args, 'open')) await open(path);
    return exitCodes.pass;
  },
};

/** A run from a worker may have a report but no history to rebuild it from. */
function reportDirectory(given: string, store: string): string {
  const found = findStored(given, store);
  if (found && (found.kind === 'races' || existsSync(join(found.directory, files.history)))) return found.directory;
  throw new UsageError(
    `no run at '${given}': expected a directory that contains ${files.history} or ${files.races} (faultline runs lists them)`,
  );
}

async function open(path: string): Promise<void> {
  const opener = process.platform === 'darwin' ? 'open' : process.platform === 'win32' ? 'explorer' : 'xdg-open';
  const result = await execa(opener, [path], { reject: false });
  if (result.failed) process.stderr.write(`could not open a browser (${opener}); open the file manually\n`);
}
