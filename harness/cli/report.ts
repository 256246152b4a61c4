import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { writeRaceReport } from '../report/race/page.ts';
import { writeReport } from '../report/write-report.ts';
import { files } from '../store/names.ts';
import { findRaceRecord, readRaceRecord } from '../store/race-record.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { oneLine } from '../support/terminal.ts';
import { type Command, flag, text } from './command.ts';
import { storeOption } from './store-option.ts';

/** `faultline report RUN`: regenerates a run's HTML report from its files. */
export const report: Command = {
  options: (argv) =>
    storeOption(argv)
      .positional('run', { type: 'string', describe: "a run directory, or 'latest'" })
      .option('open', { type: 'boolean', describe: 'open the report in the browser' }),
  async run(args) {
    const [given, store] = [text(args, 'run')!, text(args, 'store')!];
    const races = findRaceRecord(given, store);
    const path = await (races === undefined
      ? writeReport(runDirectory(given, store))
      : writeRaceReport(dirname(races), readRaceRecord(races)));
    process.stdout.write(`${oneLine(path)}\n`);
    if (flag(args, 'open')) await open(path);
    return exitCodes.pass;
  },
};

/** Resolves a run directory given as a path or relative to the store. */
export function runDirectory(given: string, store: string): string {
  const found = [resolve(given), resolve(store, given)].find((path) => existsSync(join(path, files.history)));
  if (found !== undefined) return found;
  throw new UsageError(
    `no run at '${given}': expected a directory that contains ${files.history} (faultline runs lists them)`,
  );
}

async function open(path: string): Promise<void> {
  const opener = process.platform === 'darwin' ? 'open' : process.platform === 'win32' ? 'explorer' : 'xdg-open';
  const result = await execa(opener, [path], { reject: false });
  if (result.failed) process.stderr.write(`could not open a browser (${opener}); open the file manually\n`);
}
