import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { judgeCampaign } from '../campaign/judge.ts';
import { damagedRecords, findStores, shardMergers } from '../campaign/merge/find-stores.ts';
import { mergeStores } from '../campaign/merge/merge.ts';
import type { MergedShards } from '../campaign/merge/shard-merger.ts';
import { resultsOf } from '../campaign/summary/ci-results.ts';
import { finishCampaign } from '../campaign/summary/finish.ts';
import { formatCampaign, jsonOfSummary } from '../campaign/summary/summary.ts';
import { mergeResults, resultsOfError } from '../report/ci/results.ts';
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
    const json = flag(args, 'json');
    const others: MergedShards[] = [];
    for (const merger of await shardMergers()) {
      const own = await merger.merge(stores, target, json);
      others.push(...own.merged);
      damaged.push(...own.damaged);
    }
    for (const message of damaged) logToStderr(`faultline: ${message}`);
    for (const note of [...notes, ...others.flatMap((one) => one.notes)]) logToStderr(note);
    const isEmpty = campaigns.length + others.length === 0;
    if (isEmpty) logToStderr(`no campaign found; single runs are in ${target}`);
    const finished = await Promise.all(campaigns.map((campaign) => finishCampaign(target, campaign)));
    for (const one of finished) {
      const report = formatCampaign(one, { colour: wantsColour(process.stdout), details: flag(args, 'details') });
      process.stdout.write(
        json ? `${printable(JSON.stringify({ ...one.record, ...jsonOfSummary(one.record) }))}\n` : report,
      );
    }
    for (const one of others) process.stdout.write(json ? `${printable(JSON.stringify(one.json))}\n` : one.text);
    const results = mergeResults([
      ...finished.map((campaign) => resultsOf(campaign)),
      ...others.map((one) => one.results),
      ...damaged.map((message) => resultsOfError('faultline merge', 'unreadable record', message, now())),
    ]);
    const ciOutcome = await ci.report(results, (campaigns.length === 0 && others.at(-1)?.noun) || 'run');
    interrupt.done();
    const unread: ExitOutcome[] = damaged.length > 0 ? ['error'] : [];
    const missing: ExitOutcome[] = isEmpty ? ['undecided'] : [];
    const ended = [...finished.map(({ conclusion, record }) => conclusion ?? judgeCampaign(record)), ...others];
    return exitCodes[mostSevere([...ended.map(({ verdict }) => verdict), ...missing, ...unread, ciOutcome])];
  },
};
