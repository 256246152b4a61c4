import type { Argv } from 'yargs';
import type { RunSettings } from '../campaign/planning/campaign-file.ts';
import type { CampaignRecord } from '../campaign/record/record.ts';
import { shareOf } from '../support/units.ts';
import { ciOptions } from './ci-reporter.ts';
import { type Args, number, text, texts } from './command.ts';
import { executionFlags, executionOptions } from './execution.ts';
import { acceptFileOption } from './kept-options.ts';
import {
  environmentOption,
  givenNetwork,
  givenOptions,
  groupRunOptions,
  networkOption,
  outputOptions,
  paceOptions,
  progressWithinOption,
  requestTimeoutOption,
  systemOption,
} from './run-options.ts';
import { storeOption } from './store-option.ts';

export const detailsOption = {
  type: 'boolean',
  describe: 'also print the table of runs, what they reached, and every gap and note',
} as const;

export const toleranceOption = {
  type: 'string',
  describe: 'pass with up to this share of runs that tested too little, such as 5%, if passing runs tested the same',
} as const;

/** @throws UsageError */
export function toleratedShareIn(args: Args): Pick<CampaignRecord, 'toleratedShare'> {
  const given = text(args, 'tolerate-undecided');
  return given === undefined ? {} : { toleratedShare: shareOf(given, '--tolerate-undecided') };
}

export const campaignOptions = (argv: Argv): Argv =>
  executionOptions(ciOptions(storeOption(paceOptions(groupRunOptions(fileArgument(argv))))))
    .options({
      system: { ...systemOption, defaultDescription: 'raft-kv' },
      environment: { ...environmentOption, defaultDescription: 'local, or docker for an image' },
      network: networkOption,
      nodes: { type: 'number', describe: 'number of nodes' },
      option: { type: 'string', describe: 'set an option of the system: NAME=VALUE; see faultline list systems' },
      bug: { type: 'string', describe: 'plant a bug in the system; see faultline list bugs' },
      workload: { type: 'string', describe: 'workloads to run, such as register,lock; see faultline list workloads' },
      nemesis: {
        type: 'string',
        describe: 'faults of one run, such as partition,clock; repeat it for more runs; see faultline list faults',
      },
      concurrency: { type: 'string', describe: 'number of clients: 10, or 2n for two per node' },
      rate: { type: 'number', describe: 'total operations per second in each run' },
      'time-limit': { type: 'string', describe: 'duration of the load in each run' },
      'request-timeout': requestTimeoutOption,
      seed: { type: 'number', describe: 'seed of the plan and of the first run; each later run adds 1' },
      isolation: { type: 'string', describe: 'isolation level to check; see faultline list models' },
      'progress-within': progressWithinOption,
      jobs: {
        type: 'number',
        describe: 'number of parallel runs, but one on an existing cluster; default: as many as the CPUs have time for',
      },
      for: { type: 'string', describe: 'the budget of time, such as 1h; default for a search: up to 10m' },
      'stop-on-violation': { type: 'boolean', describe: 'stop at the first violation' },
      shrink: {
        type: 'boolean',
        describe:
          'then shrink one run of each group of findings, and report what it needs; --no-shrink also skips the replays of suspects',
      },
      'shrink-time': {
        type: 'string',
        defaultDescription: '10m',
        describe: 'with --shrink: time limit for all groups together',
      },
      'tolerate-undecided': toleranceOption,
      kept: { type: 'boolean', describe: 'first test the kept findings; --no-kept skips them' },
      'accept-file': acceptFileOption,
      'prune-passes': { type: 'boolean', describe: 'delete the history, logs and report of each run that passes' },
      matrix: { type: 'boolean', describe: 'instead of the search, run each usual workload with each usual fault' },
      plan: { type: 'boolean', describe: 'list the runs without executing them' },
      shard: { type: 'string', describe: 'run one shard of the campaign: 2/5 is the second of five' },
      details: detailsOption,
      json: { type: 'boolean', describe: 'print one JSON object per run, and then one with the promises' },
    })
    .group(
      [
        'for',
        'stop-on-violation',
        'shrink',
        'shrink-time',
        'tolerate-undecided',
        'kept',
        'accept-file',
        'prune-passes',
        'matrix',
        'plan',
        'jobs',
        'shard',
        ...executionFlags,
      ],
      'Execution:',
    )
    .group([...outputOptions, 'details'], 'Output:');

const fileArgument = (argv: Argv): Argv =>
  argv.positional('file', {
    type: 'string',
    describe: 'a campaign file, whose fields the options override; docs/guide/runs-and-campaigns.md has an example',
  });

/** Undefined if none is given, which keeps the identity of a stored checkpoint. */
export function runSettings(args: Args): RunSettings | undefined {
  const distinct = (values: string[]): string[] | undefined => (values.length === 0 ? undefined : [...new Set(values)]);
  const settings: RunSettings = {
    workloads: distinct(texts(args, 'workload').flatMap((list) => list.split(',').map((name) => name.trim()))),
    nemeses: distinct(texts(args, 'nemesis')),
    network: givenNetwork(args),
    nodes: number(args, 'nodes'),
    concurrency: text(args, 'concurrency'),
    rate: number(args, 'rate'),
    'time-limit': text(args, 'time-limit'),
    speed: number(args, 'speed'),
    failover: text(args, 'failover'),
    'ready-within': text(args, 'ready-within'),
    bugs: distinct(texts(args, 'bug')),
    options: args.option === undefined ? undefined : givenOptions(args),
  };
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  return given.length === 0 ? undefined : Object.fromEntries(given);
}
