import { createInterface } from 'node:readline/promises';
import { extensions } from '../extensions/index.ts';
import { finishRemoving, type OldPass, oldPasses, removeRuns } from '../store/old-passes.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { counted } from '../support/format.ts';
import { now } from '../support/host.ts';
import { painter, table } from '../support/terminal.ts';
import { durationMs, lacksUnit } from '../support/units.ts';
import { type Command, flag, logToStderr, requiredText, warnIgnored } from './command.ts';
import { existingStore, storeOption } from './store-option.ts';

/** `faultline prune`: deletes old passing runs. Failed, undecided and unfinished runs are kept. */
export const prune: Command = {
  options: (argv) =>
    storeOption(argv)
      .option('older-than', {
        type: 'string',
        default: '7d',
        describe: 'delete passing runs older than this',
      })
      .option('dry-run', { type: 'boolean', describe: 'list what would be deleted, and delete nothing' })
      .option('yes', { type: 'boolean', describe: 'delete without asking' }),
  async run(args) {
    const store = existingStore(args);
    const given = requiredText(args, 'older-than').trim();
    const olderThanMs = durationMs(given, '--older-than');
    const olderThan = lacksUnit(given) ? `${given} ${Number(given) === 1 ? 'second' : 'seconds'}` : given;
    if (lacksUnit(given))
      logToStderr(
        `faultline: warning: --older-than ${given} has no unit and means ${olderThan}; for days, use ${given}d`,
      );
    const runs = oldPasses(store, { olderThanMs, nowMs: now().getTime() });
    const isDryRun = flag(args, 'dry-run');
    if (isDryRun) warnIgnored(args, ['yes'], '--dry-run deletes nothing');
    // Finish any confirmed deletion that was interrupted earlier.
    if (!isDryRun) {
      finishRemoving(store);
      for (const { tidyStore } of extensions) await tidyStore?.(store);
    }
    process.stdout.write(formatRuns(runs, olderThan));
    if (isDryRun || runs.length === 0) return exitCodes.pass;
    if (!flag(args, 'yes') && !(await confirmDeletion(runs))) {
      process.stdout.write('nothing was deleted\n');
      return exitCodes.pass;
    }
    removeRuns(store, runs);
    for (const { tidyStore } of extensions) await tidyStore?.(store);
    process.stdout.write(`deleted ${counted(runs.length, 'run')}\n`);
    return exitCodes.pass;
  },
};

function formatRuns(runs: readonly OldPass[], olderThan: string): string {
  if (runs.length === 0) return `no passing run is older than ${olderThan}\n`;
  const groups = [...Map.groupBy(runs, ({ group }) => group)].sort(([a], [b]) => (a < b ? -1 : 1));
  const rows = groups.map(([group, own]) => [
    group,
    String(own.length),
    megabytes(own),
    [...new Set([daysOf(own.at(-1)!), daysOf(own[0]!)])].join(' to '),
  ]);
  const header = ['passed', 'runs', 'MB', 'days old'];
  const lines = table({ header, rows, numeric: [1, 2, 3] }, painter(false));
  return `${lines.join('\n')}\n\n${counted(runs.length, 'run')} older than ${olderThan}, ${megabytes(runs)} MB\n`;
}

const megabytes = (runs: readonly OldPass[]): string =>
  (runs.reduce((sum, { bytes }) => sum + bytes, 0) / 1e6).toFixed(1);

const daysOf = ({ ageMs }: OldPass): number => Math.floor(ageMs / 86_400_000);

/** Prompts for confirmation. @throws UsageError if there is no terminal. */
async function confirmDeletion(runs: readonly OldPass[]): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stdout.isTTY)
    throw new UsageError('nothing was deleted: confirmation requires a terminal; add --yes or --dry-run');
  const lines = createInterface({ input: process.stdin, output: process.stdout });
  // Ctrl-C and Ctrl-D close it without an answer.
  const closed = new Promise<string>((resolve) => lines.once('close', () => resolve('')));
  const answer = await Promise.race([lines.question(`Delete ${runs.length === 1 ? 'it' : 'them'}? [y/N] `), closed]);
  lines.close();
  return /^y(es)?$/i.test(answer.trim());
}
