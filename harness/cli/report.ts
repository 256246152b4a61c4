import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { writeReport } from '../report/write-report.ts';
import { readVerdictRecord } from '../store/layout.ts';
import { files } from '../store/names.ts';
import { verdictLine } from '../store/run-summary.ts';
import { findStored } from '../store/stored-directory.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes, mostSevere } from '../support/exit-codes.ts';
import { oneLine } from '../support/terminal.ts';
import { type Command, flag, logToStderr, requiredText } from './command.ts';
import { requireOwnPage } from './output-file.ts';
import { storeOption } from './store-option.ts';

/** `faultline report RUN`: regenerates a run's HTML report from its files. */
export const report: Command = {
  options: (argv) =>
    storeOption(argv)
      .positional('run', { type: 'string', describe: "the directory of a run or of races, or 'latest'" })
      .option('open', { type: 'boolean', describe: 'open the report in the browser' }),
  async run(args) {
    const directory = reportDirectory(requiredText(args, 'run'), requiredText(args, 'store'));
    // Any folder with a history counts as a run, but only one with a record is faultline's.
    if (![files.run, files.races].some((name) => existsSync(join(directory, name))))
      requireOwnPage(join(directory, files.report));
    let failure: string | undefined;
    const path = await writeReport(directory, (message) => {
      failure = message;
    });
    if (failure !== undefined) return printVerdictInstead(directory, failure);
    process.stdout.write(`${oneLine(path)}\n`);
    if (flag(args, 'open')) await open(path);
    return exitCodes.pass;
  },
};

async function printVerdictInstead(directory: string, failure: string): Promise<number> {
  logToStderr(`faultline: ${failure}`);
  const read = await readVerdictRecord(directory);
  if (!read.ok) return exitCodes.error;
  process.stdout.write(`${verdictLine(read.record)}\n`);
  return exitCodes[mostSevere([read.record.verdict, 'error'])];
}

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
