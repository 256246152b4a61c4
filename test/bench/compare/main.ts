/**
 * `npm run bench -- compare [PART…]`: measures the package built from this checkout beside those of earlier commits,
 * and beside another checker. See `--help`.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import yargs from 'yargs';
import { buildOfCommit, currentBuild } from './builds.ts';
import { compareCampaign } from './campaign.ts';
import { compareCorpus } from './corpus.ts';
import { compareCustomModels } from './custom-models.ts';
import { compareDeciding, compareReading } from './histories.ts';
import { compareLayouts } from './layouts.ts';
import { compareSearch } from './search.ts';
import { compareSimulation } from './simulation.ts';
import { compareStartup } from './startup.ts';

const partNames = [
  'deciding',
  'etcd',
  'kv',
  'models',
  'layouts',
  'reading',
  'startup',
  'simulation',
  'campaign',
  'search',
] as const;
const onlyWhenNamed: readonly string[] = ['etcd', 'kv', 'models', 'layouts', 'campaign', 'search'];

const options = yargs(process.argv.slice(2))
  .scriptName('npm run bench -- compare')
  .command(
    '$0 [parts..]',
    `the parts are ${partNames.join(', ')}; default: all but ${onlyWhenNamed.join(', ')}. "small" shortens them`,
  )
  .positional('parts', { type: 'string', array: true, choices: [...partNames, 'small'] })
  .option('baseline', { type: 'string', array: true, nargs: 1, describe: 'a commit to compare with; may be repeated' })
  .option('histories', { type: 'string', describe: 'keep the generated histories in this directory' })
  .option('checker', {
    type: 'string',
    describe: 'another checker: a shell command that takes history files and prints {"verdict":…,"checkMs":…} for each',
  })
  .option('node', {
    type: 'string',
    array: true,
    nargs: 1,
    describe: 'for etcd, kv, models, layouts and search: another Node to run on',
  })
  .option('row', {
    type: 'string',
    array: true,
    nargs: 1,
    describe: 'for deciding and search: only this row; may be repeated',
  })
  .option('corpus', {
    type: 'string',
    describe: 'for etcd and kv: the directory of verdicts.json; default: FAULTLINE_CORPUS',
  })
  .option('environment', { type: 'string', array: true, nargs: 1, default: ['local'], describe: 'for campaign' })
  .option('from', {
    array: true,
    nargs: 1,
    choices: ['clone', 'package'] as const,
    default: ['clone', 'package'] as const,
    describe: 'for campaign',
  })
  .option('rounds', { type: 'number', default: 5, describe: 'report the median of this many runs' })
  .version(false)
  .strict()
  .parseSync();

const { baseline = [], histories, checker, rounds, row: rows, corpus = process.env.FAULTLINE_CORPUS } = options;
const small = options.parts?.includes('small') === true;
const named = partNames.filter((part) => options.parts?.includes(part));

const scratch = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const builds = [await currentBuild(scratch)];
for (const revision of baseline) builds.push(await buildOfCommit(revision, scratch));
const versionOf = (node: string): string => execFileSync(node, ['--version'], { encoding: 'utf8' }).trim();
const nodes = new Map([process.execPath, ...(options.node ?? [])].map((node) => [versionOf(node), node]));
const historyOptions = { builds, nodes, scratch, rounds, small, histories, checker, rows };
const parts: Record<(typeof partNames)[number], () => Promise<void>> = {
  deciding: () => compareDeciding(historyOptions),
  etcd: () => compareCorpus('etcd', historyOptions, corpus),
  kv: () => compareCorpus('kv', historyOptions, corpus),
  models: () => compareCustomModels(historyOptions),
  layouts: () => compareLayouts(historyOptions),
  reading: () => compareReading(historyOptions),
  // Short runs vary more.
  startup: () => compareStartup(builds, scratch, 5 * rounds),
  simulation: () => compareSimulation(builds, scratch, rounds, small),
  search: () => compareSearch({ builds, nodes, scratch, rows }),
  campaign: () => compareCampaign({ builds, scratch, small, environments: options.environment, from: options.from }),
};
for (const part of named.length > 0 ? named : partNames.filter((name) => !onlyWhenNamed.includes(name)))
  await parts[part]();
