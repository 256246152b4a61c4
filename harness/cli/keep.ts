import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { formatList } from '../diagnosis/grammar.ts';
import { isKnownByMessage } from '../findings/kept/accepted.ts';
import { keptFiles, nameOfKept, readKept } from '../findings/kept/kept-file.ts';
import { requiredFaults } from '../findings/kept/test-faults.ts';
import { wrapText } from '../report/wrap.ts';
import { appendAccepted, defaultAcceptedFile, readAccepted } from '../store/accepted-file.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { shellCommand } from '../support/format.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { oneLine, printable } from '../support/terminal.ts';
import { type Args, type Command, flag, logToStderr, requiredText, text, warn, warnIgnored } from './command.ts';
import { extendKept, type Kept, keepRun } from './keep-run.ts';
import { acceptFileOption, kindOption, settingOptions } from './kept-options.ts';
import { shrinkDefaults } from './replay-shrink.ts';
import { storeOption } from './store-option.ts';

export const keep: Command = {
  mayUseVirtualTime: true,
  options: (argv: Argv) =>
    storeOption(argv)
      .positional('run', {
        type: 'string',
        describe:
          'a run with a violation, or one that never recovered or converged; with --accept, also another suspect run or a kept finding',
      })
      .options({
        name: {
          type: 'string',
          defaultDescription: 'its kind and faults',
          describe: 'name of the finding and its file',
        },
        accept: {
          type: 'string',
          describe: 'mark the finding as known, for this reason; test and campaigns then pass with it',
        },
        'accept-file': acceptFileOption,
        'same-as': {
          type: 'string',
          describe: 'the run shows this kept finding: add its kinds and messages to that file',
        },
        kind: kindOption,
        'shrink-time': {
          type: 'string',
          defaultDescription: shrinkDefaults.time,
          describe: 'time limit for shrinking and measuring',
        },
        jobs: { type: 'number', defaultDescription: 'one per core', describe: 'replays at a time' },
        system: { type: 'string', describe: 'your copy of the system file, for a run from another checkout' },
        option: settingOptions.option,
        json: { type: 'boolean', describe: 'print the result as a JSON object' },
      }),
  async run(args) {
    const given = requiredText(args, 'run');
    const reason = text(args, 'accept')?.trim();
    if (reason === '') throw new UsageError("--accept: expected a reason, as in --accept 'see ticket 412'");
    const acceptFile = text(args, 'accept-file') ?? defaultAcceptedFile;
    const entries = readAccepted(acceptFile, true).kept;
    const earlier = keptFiles().find((path) => given === nameOfKept(path) || resolve(given) === resolve(path));
    if (earlier !== undefined && reason === undefined)
      throw new UsageError(`${earlier} is already kept; add --accept REASON to mark it as known`);
    const { path, lines } = earlier === undefined ? await keptOf(given, args) : { path: earlier, lines: [] };
    if (path === undefined) {
      logToStderr(`faultline: ${lines.join(' ')}`);
      return exitCodes.undecided;
    }
    const name = nameOfKept(path);
    const isListed = entries.some(({ kept }) => kept === name);
    if (reason !== undefined && !isListed) await appendAccepted(acceptFile, [{ kept: name, reason }]);
    const isAccepted = isListed || reason !== undefined;
    const finding = readKept(path);
    if (reason !== undefined && requiredFaults(finding).length === 0 && !isKnownByMessage(finding))
      warn(`${name} needs no fault, so it may hide other bugs that show as ${formatList(finding.kinds)}`);
    const accept = shellCommand(['npx', 'faultline', 'keep', name, '--accept', 'REASON']);
    const output = [
      ...lines.flatMap((line) => wrapText(oneLine(line), 80)),
      ...(lines.length > 0 ? [''] : []),
      `kept      ${path}`,
      isAccepted ? `accepted  ${isListed ? 'already ' : ''}in ${acceptFile}` : `if known  ${accept}`,
      'test      npx faultline test',
    ];
    const json = { name, file: path, accepted: isAccepted, notes: lines };
    process.stdout.write(`${printable(flag(args, 'json') ? JSON.stringify(json) : output.join('\n'))}\n`);
    return exitCodes.pass;
  },
};

async function keptOf(run: string, args: Args): Promise<Kept> {
  const sameAs = text(args, 'same-as');
  if (sameAs !== undefined) {
    warnIgnored(args, ['name', 'shrink-time', 'jobs'], '--same-as changes an existing finding');
    return extendKept(sameAs, run, args);
  }
  const interrupt = onInterrupt();
  return keepRun(run, args, interrupt.signal).finally(interrupt.done);
}
