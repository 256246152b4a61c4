import { relative } from 'node:path';
import { styleText } from 'node:util';
import { seedOrRaces } from '../report/overview/summaries.ts';
import { type RunFilter, storedRuns } from '../store/stored-runs.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { normalizeNemesis } from '../support/format.ts';
import { oneLine, printable } from '../support/terminal.ts';
import { type Command, flag, logToStderr, requiredNumber, requiredText, text } from './command.ts';
import { storeOption } from './store-option.ts';

/** `faultline runs`: lists the stored runs and races, newest first. */
export const runs: Command = {
  options: (argv) =>
    storeOption(argv)
      .option('system', { type: 'string', describe: 'only runs of this system' })
      .option('workload', { type: 'string', describe: "only runs of this workload; 'races' for races" })
      .option('nemesis', { type: 'string', describe: 'only runs with this nemesis' })
      .option('verdict', {
        choices: ['pass', 'violation', 'undecided', 'running', 'interrupted'] as const,
        describe: 'only runs with this verdict',
      })
      .option('limit', { type: 'number', default: 30, describe: 'maximum number of runs' })
      .option('json', { type: 'boolean', describe: 'print JSON' }),
  async run(args) {
    const filters = ['system', 'workload', 'nemesis', 'verdict'].flatMap((name) => {
      const value = text(args, name);
      return value === undefined ? [] : [[name, value]];
    });
    const filter = Object.fromEntries(filters) as RunFilter;
    const limit = requiredNumber(args, 'limit');
    if (!Number.isInteger(limit) || limit < 0)
      throw new UsageError(`--limit: expected an integer of at least 0, got ${limit}`);
    const found = await storedRuns(requiredText(args, 'store'), filter, limit);
    if (flag(args, 'json')) process.stdout.write(`${printable(JSON.stringify(found, null, 2))}\n`);
    else {
      for (const run of found) {
        const style = run.verdict === 'pass' ? 'green' : run.verdict === 'violation' ? 'red' : 'yellow';
        const verdict = styleText(style, run.verdict.padEnd(11), { stream: process.stdout });
        const bugs = run.bugs.length === 0 ? '' : ` with ${run.bugs.join(', ')}`;
        const details = `${run.startedAt.slice(0, 19)}  ${run.system} ${run.workload} ${run.nemesis}${bugs}  ${seedOrRaces(run)}  ${relative('.', run.directory)}`;
        process.stdout.write(`${verdict} ${oneLine(details)}\n`);
      }
      if (found.length === 0) process.stdout.write('no runs\n');
    }
    if (found.length === 0) await warnUnknownFilters(requiredText(args, 'store'), filter);
    return exitCodes.pass;
  },
};

/** Warns about filter values that match no stored run. */
async function warnUnknownFilters(store: string, filter: RunFilter): Promise<void> {
  const all = await storedRuns(store);
  for (const field of ['system', 'workload', 'nemesis'] as const) {
    const nameOf = (given: string): string => (field === 'nemesis' ? normalizeNemesis(given) : given);
    const requested = filter[field] && nameOf(filter[field]);
    const known = [...new Set(all.map((run) => nameOf(run[field])))];
    if (requested === undefined || known.length === 0 || known.includes(requested)) continue;
    logToStderr(`faultline: ${unknownName(field, requested, known).message}`);
  }
}
