import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { mergeResults, resultsOfError } from '../report/ci/results.ts';
import { resultsOfSeeds } from '../extensions/simulation/seeds/ci-results.ts';
import { damagedRecords, findStores } from '../campaign/merge/find-stores.ts';
import { finishCampaign } from '../campaign/summary/finish.ts';
import { mergeStores } from '../campaign/merge/merge.ts';
import { mergeSeeds } from '../extensions/simulation/seeds/merge-seeds.ts';
import { resultsOf, verdictOfCampaign } from '../campaign/summary/ci-results.ts';
import { formatCampaign } from '../campaign/summary/summary.ts';
import { formatSeedsSummary } from '../extensions/simulation/seeds/summary.ts';
import {
  environmentNotes,
  formatRace,
  formatRaceTotals,
  resultsOfRaces,
} from '../extensions/web-apps/cli/race-output.ts';
import { mergeRaces } from '../extensions/web-apps/jobs/merge-races.ts';
import { UsageError } from '../support/errors.ts';
import { type ExitOutcome, exitCodes, mostSevere } from '../support/exit-codes.ts';
import { now, requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { printable, wantsColour } from '../support/terminal.ts';
import { detailsOption, toleranceOption, toleratedShareIn } from './campaign-options.ts';
import { CiReporter, ciOptions } from './ci-reporter.ts';
import { type Command, flag, logToStderr, requiredText, texts } from './command.ts';
import { storeOption } from './store-option.ts';

/** `faultline merge STORE…`: merges the stores of several shards, as if one host had run everything. */
export const merge: Command = {
  options: (argv: Argv) =>
    ciOptions(storeOption(argv))
      .positional('stores', {
        type: 'string',
        array: true,
        describe: 'stores of the shards, or a directory of them; they are not changed',
      })
      .option('tolerate-undecided', { ...toleranceOption, defaultDescription: 'as in the shards' })
      .option('details', detailsOption)
      .option('json', { type: 'boolean', describe: 'print the record of each campaign as a JSON object' }),
  async run(args) {
    const paths = texts(args, 'stores').map((store) => resolve(store));
    for (const store of paths) {
      if (statSync(store, { throwIfNoEntry: false })?.isDirectory() !== true)
        throw new UsageError(`merge: no such store: '${store}'`);
    }
    const tolerance = toleratedShareIn(args);
    const stores = await findStores(paths);
    const target = resolve(requiredText(args, 'store'));
    requireWritable(target);
    const ci = new CiReporter(args);
    const interrupt = onInterrupt();
    const damaged = (await Promise.all(stores.map(damagedRecords))).flat();
    const merged = await mergeStores(stores, target, interrupt.signal).catch((error: unknown) => {
      if (!interrupt.signal.aborted) throw error;
    });
    if (merged === undefined) {
      logToStderr('faultline: interrupted; run the same command again to continue');
      return exitCodes.undecided;
    }
    const { notes } = merged;
    const campaigns = merged.campaigns.map((campaign) => ({ ...campaign, ...tolerance }));
    const seeds = await mergeSeeds(stores, target);
    const { merged: races, damaged: damagedRaces } = await mergeRaces(stores, target);
    damaged.push(...damagedRaces);
    for (const message of damaged) logToStderr(`faultline: ${message}`);
    for (const note of [...notes, ...seeds.flatMap((one) => one.notes)]) logToStderr(note);
    const isEmpty = campaigns.length + seeds.length + races.length === 0;
    if (isEmpty) logToStderr(`no campaign found; single runs are in ${target}`);
    const finished = await Promise.all(campaigns.map((campaign) => finishCampaign(target, campaign)));
    for (const one of finished) {
      const report = formatCampaign(one, { colour: wantsColour(process.stdout), details: flag(args, 'details') });
      process.stdout.write(flag(args, 'json') ? `${printable(JSON.stringify(one.record))}\n` : report);
    }
    for (const { summary } of seeds)
      process.stdout.write(
        flag(args, 'json') ? `${printable(JSON.stringify(summary))}\n` : `\n${printable(formatSeedsSummary(summary))}`,
      );
    for (const one of races) {
      for (const note of environmentNotes(one.record, flag(args, 'json'))) logToStderr(note);
      const report = one.record.results.map(formatRace).join('') + formatRaceTotals(one);
      process.stdout.write(flag(args, 'json') ? `${printable(JSON.stringify(one.record))}\n` : report);
    }
    const results = mergeResults([
      ...finished.map((campaign) => resultsOf(campaign)),
      ...seeds.map(({ record, summary }) => resultsOfSeeds({ ...record, startedAt: now(), summary })),
      ...races.map(({ record }) => resultsOfRaces(record)),
      ...damaged.map((message) => resultsOfError('faultline merge', 'unreadable record', message, now())),
    ]);
    const ciOutcome = await ci.report(results, campaigns.length > 0 ? 'run' : races.length > 0 ? 'race' : 'simulation');
    interrupt.done();
    const unread: ExitOutcome[] = damaged.length > 0 ? ['error'] : [];
    const missing: ExitOutcome[] = isEmpty ? ['undecided'] : [];
    const ended = campaigns.map(verdictOfCampaign);
    ended.push(...races.flatMap(({ record }) => record.results.map(({ verdict }) => verdict)));
    return exitCodes[
      mostSevere([...ended, ...seeds.map(({ summary }) => summary.verdict), ...missing, ...unread, ciOutcome])
    ];
  },
};
