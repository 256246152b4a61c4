import { wrapText } from '../report/wrap.ts';
import { columns } from './columns.ts';
import type { CommandEntry } from './command.ts';
import { commandGroups } from './commands.ts';

export const configOption = {
  type: 'string',
  describe: 'config file that defines your systems; default: faultline.config.ts, if present',
} as const;

const mainUses = [
  ['  Run a campaign', 'faultline campaign'],
  ['  Open a report', 'faultline report latest --open'],
  ['  Plug in a system', 'faultline init my-db.yaml --workload register'],
] as const;

/** The text of `faultline --help` above the global options. yargs can group options, but not commands. */
export function mainUsage(width: number): string {
  const usageWidth = Math.max(...commandGroups.flatMap(({ commands }) => commands.map(({ usage }) => usage.length)));
  const groups = commandGroups.map(({ title, commands }) => {
    const rows = commands.map(({ usage, summary }) => [`  ${usage.padEnd(usageWidth)}`, summary] as const);
    return `${title}:\n${columns(rows, width)}`;
  });
  return [
    'faultline <command>\n',
    'Break distributed systems on purpose, record one history, and prove what broke.\n',
    columns(mainUses, width),
    ...groups,
    'Options and examples of one command: faultline <command> --help',
  ].join('\n');
}

/** The text of `faultline COMMAND --help` above the command's options. */
export const commandUsage = ({ usage, summary, examples }: CommandEntry, width: number): string =>
  [`faultline ${usage}\n`, `${wrapText(summary, width).join('\n')}\n`, formatExamples(examples)].join('\n').trimEnd();

const formatExamples = (examples: readonly string[]): string =>
  `Examples:\n${examples.map((example) => `  faultline ${example}\n`).join('')}`;
