import type { Argv } from 'yargs';
import { chosenSize } from '../../../system-under-test/contract/nodes.ts';
import { parseShard } from '../../campaign/planning/shard.ts';
import { type Args, number, requiredText, text, texts } from '../../cli/command.ts';
import { runOptions, runRequest, withSystem } from '../../cli/run-options.ts';
import { withoutSecretOptions } from '../../config/secret-options.ts';
import { systemNamed } from '../../config/systems.ts';
import { toleratesAnyMinority } from '../../run/availability/needs.ts';
import { argumentsOf, defaultsFor, plan } from '../../run/plan.ts';
import { UsageError, unknownName } from '../../support/errors.ts';
import { atLeastOne } from '../../support/units.ts';
import { workloadsFor } from '../../workloads/catalogue.ts';
import { allowsFault } from '../../workloads/exclusions.ts';
import { type CrashFault, crashFaults, listPoints } from './point-syntax.ts';
import { crashPlanOf, replicasOf, replicatedNodes } from './run/crash-plan.ts';
import type { SearchSettings } from './search/choose-runs.ts';

const crashDefaults = { nodes: 3, rate: 200, timeLimit: '3s' };
const defaultFaults = 'kill,power';

export const crashOptions = (argv: Argv): Argv =>
  runOptions(argv)
    .option('workload', { type: 'string', defaultDescription: 'requests or set, or another that the system supports' })
    .option('nemesis', {
      type: 'string',
      defaultDescription: defaultFaults,
      describe: `what happens at each point: a list of ${crashFaults.join(', ')}`,
    })
    .option('environment', { type: 'string', describe: 'where nodes run; crash points support only local' })
    .option('nodes', { type: 'number', defaultDescription: String(crashDefaults.nodes) })
    .option('rate', { type: 'number', defaultDescription: `${crashDefaults.rate}, or 100 for the requests workload` })
    .option('time-limit', {
      type: 'string',
      defaultDescription: crashDefaults.timeLimit,
      describe: 'how long the load is observed; a test waits up to twice as long for its point',
    })
    .option('bug', { type: 'string', describe: 'plant a bug in the system; see faultline list bugs' })
    .option('list', { type: 'boolean', describe: 'only list the points' })
    .option('at', { type: 'string', describe: 'test only the points whose names contain this text' })
    .option('occurrences', { type: 'number', describe: 'also test this many of the first occurrences of each point' })
    .option('accept', {
      type: 'string',
      describe: 'accept a known finding, by the start of its title or of its points; may be repeated',
    })
    .option('jobs', {
      type: 'number',
      defaultDescription: 'four to eight nodes per core, by the load',
      describe: 'number of parallel runs',
    })
    .option('shard', { type: 'string', describe: 'test one shard of the points: 2/5 is the second of five' })
    .option('json', { type: 'boolean', describe: 'print one JSON object' });

/** `seed` applies without `--seed`. @throws UsageError */
export function searchSettingsOf(given: Args, seed: number): SearchSettings {
  const args = withSystem(given);
  const workload = text(args, 'workload') ?? defaultWorkload(requiredText(args, 'system'));
  const size = chosenSize(systemNamed(requiredText(args, 'system')).processes, crashDefaults.nodes);
  const request = {
    ...runRequest({ ...args, workload }, seed, { ...crashDefaults, nodes: size }),
    nemesis: 'none',
    at: listPoints,
  };
  const { system, nodes, options } = plan(request);
  crashPlanOf(request, system, nodes); // rejects a system that has no crash points
  // The command itself asks for crashes, but not for power losses.
  const usualFaults = allowsFault('power', { system, options }) ? defaultFaults : 'kill';
  const shard = text(args, 'shard');
  const occurrences = number(args, 'occurrences');
  if (shard !== undefined && args.seed === undefined)
    throw new UsageError('--shard: all shards need the same --seed, by which merge recognizes them');
  return {
    observation: {
      ...request,
      nodes: nodes.length,
      nemesis: replicatedNodes(system, nodes).length > 0 ? 'kill' : 'none',
    },
    faults: faultsIn(text(args, 'nemesis') ?? usualFaults),
    isCluster: nodes.length > 1,
    toleratesMinority:
      toleratesAnyMinority(system) && nodes.every((node) => replicasOf(system, nodes, node).length > 2),
    occurrences: occurrences === undefined ? 0 : atLeastOne(occurrences, '--occurrences'),
    filter: text(args, 'at'),
    accept: texts(args, 'accept'),
    shard: parseShard(shard ?? '1/1'),
  };
}

function defaultWorkload(system: string): string | undefined {
  const supported = workloadsFor(systemNamed(system));
  const suitable = supported.filter(({ traits }) => traits?.showsEveryLoss);
  const preferred = suitable.find(({ traits }) => traits?.isBasic) ?? suitable[0] ?? supported[0];
  return defaultsFor(system).workload ?? preferred?.name;
}

function faultsIn(nemesis: string): CrashFault[] {
  if (nemesis === 'all') return [...crashFaults];
  const names = nemesis.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !crashFaults.includes(name as CrashFault));
  if (unknown !== undefined) throw unknownName('fault for a crash point', unknown, crashFaults);
  return crashFaults.filter((fault) => names.includes(fault));
}

/** The command that repeats the whole search, even if this is one shard of it. */
export function commandOfSearch({ observation, faults, filter, occurrences, accept }: SearchSettings): string[] {
  const { at: _, ...request } = withoutSecretOptions(observation);
  const [, ...flags] = argumentsOf({ ...request, nemesis: faults.join(','), ...(filter && { at: filter }) });
  if (occurrences > 0) flags.push('--occurrences', String(occurrences));
  return ['npx', 'faultline', 'crash', ...flags, ...accept.flatMap((title) => ['--accept', title])];
}
