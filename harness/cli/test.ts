/** `faultline test`: runs the kept findings as regression tests. */

import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { readAcceptance } from '../findings/kept/accepted.ts';
import { keptDirectory, keptFiles, readKept } from '../findings/kept/kept-file.ts';
import { keptLines, resultsOfKept } from '../findings/kept/output.ts';
import { maxRecipeTest } from '../findings/kept/replay-count.ts';
import { testAll } from '../findings/kept/test-all.ts';
import { tally } from '../report/ci/results.ts';
import { exitCodes, mostSevere } from '../support/exit-codes.ts';
import { counted } from '../support/format.ts';
import { now, requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { painter, printable, verdictStyle, wantsColour } from '../support/terminal.ts';
import { durationMs } from '../support/units.ts';
import { CiReporter, ciOptions } from './ci-reporter.ts';
import { type Command, flag, logToStderr, number, requiredText, text, texts, warn } from './command.ts';
import { acceptFileOption, keptSettings, settingOptions } from './kept-options.ts';
import { storeOption } from './store-option.ts';

export const test: Command = {
  options: (argv: Argv) =>
    ciOptions(storeOption(argv))
      .positional('findings', {
        type: 'string',
        array: true,
        describe: `names, files or directories of kept findings; default: all in ${keptDirectory}`,
      })
      .options({
        ...settingOptions,
        'accept-file': acceptFileOption,
        confirm: {
          type: 'boolean',
          describe: 'go on until luck is ruled out, to confirm a fix; this can take minutes',
        },
        for: {
          type: 'string',
          defaultDescription: maxRecipeTest,
          describe: 'time limit for each finding that is tested by fresh runs',
        },
        jobs: {
          type: 'number',
          defaultDescription: '1 for your own local processes, else up to 4',
          describe: 'findings at a time',
        },
        json: { type: 'boolean', describe: 'print one JSON object per finding' },
      }),
  async run(args) {
    const startedAt = now();
    const limitMs = durationMs(text(args, 'for') ?? maxRecipeTest, '--for');
    const paths = keptFiles(texts(args, 'findings'));
    const findings = paths.map(readKept);
    if (findings.length === 0) {
      logToStderr(`faultline: no kept findings; faultline keep RUN writes one to ${keptDirectory}`);
      return exitCodes.undecided;
    }
    const { accepted, warnings } = readAcceptance(text(args, 'accept-file'), [...paths, ...keptFiles()]);
    for (const line of warnings) warn(line);
    const store = resolve(requiredText(args, 'store'));
    requireWritable(store);
    const ci = new CiReporter(args);
    const json = flag(args, 'json');
    const paint = painter(wantsColour(process.stdout));
    if (!json) logToStderr(`replaying ${counted(findings.length, 'kept finding')}`);
    const interrupt = onInterrupt();
    const results = await testAll(findings, {
      store,
      accepted,
      signal: interrupt.signal,
      jobs: number(args, 'jobs'),
      confirms: () => flag(args, 'confirm'),
      showsProgress: true,
      limitMs,
      environment: text(args, 'environment'),
      withSettings: keptSettings(args),
      onResult(result) {
        const lines = json ? [printable(JSON.stringify(result))] : keptLines(result, store, paint);
        process.stdout.write(`${lines.join('\n')}\n`);
      },
    });
    const verdicts = results.map(({ verdict }) => verdict);
    const verdict = mostSevere(verdicts);
    const { length } = results.filter(({ state }) => state === 'accepted');
    const totals = tally(verdicts, 'finding') + (length === 0 ? '' : `, ${length} of them as accepted`);
    if (!json) process.stdout.write(`\nverdict   ${paint(verdictStyle(verdict), verdict)} (${totals})\n`);
    const ciOutcome = await ci.report(resultsOfKept(results, store, startedAt), 'finding');
    interrupt.done();
    return exitCodes[mostSevere([verdict, ciOutcome])];
  },
};
