import type { Argv } from 'yargs';
import { defaultSystem } from '../config/default-system.ts';
import { type Network, networks } from '../config/request.ts';
import { systemNamed } from '../config/systems.ts';
import { environments } from '../environments/catalogue.ts';
import { defaultEnvironmentFor, defaults, defaultsFor, type RunRequest } from '../run/plan.ts';
import { whyNoWorkload } from '../run/planning/no-workload.ts';
import { UsageError } from '../support/errors.ts';
import { requestForBug } from './bug-request.ts';
import { type Args, number, text, texts } from './command.ts';
import { storeOption } from './store-option.ts';

export const requestTimeoutOption = {
  type: 'string',
  defaultDescription: 'set by the system or the workload',
  describe: 'how long a client waits for a response, such as 5s',
} as const;

export const progressWithinOption = {
  type: 'string',
  defaultDescription: 'set by the system, or no bound',
  describe: 'how soon healthy nodes must serve and a healed node must catch up, such as 10s',
} as const;

export const speedOption = {
  type: 'number',
  describe: "run the nodes' clocks this many times as fast, so that their timeouts expire sooner",
} as const;

/** What a search measures, and passes to its runs. */
export const paceOptions = (argv: Argv): Argv =>
  argv
    .group(['speed', 'failover', 'ready-within'], 'System:')
    .option('speed', speedOption)
    .option('failover', {
      type: 'string',
      describe: 'about how long the system needs to replace its leader, such as 12s',
    })
    .option('ready-within', { type: 'string', describe: 'how long a start or a recovery may take, such as 2m' });

export const systemOption = {
  type: 'string',
  describe: 'system to test: the path of a system file, or a name from faultline list systems',
} as const;

export const environmentOption = {
  type: 'string',
  describe: `where nodes run: ${environments.map(({ name, summary }) => `${name} (${summary})`).join(', ')}`,
} as const;

export const networkOption = {
  type: 'string',
  defaultDescription: 'namespaces, where they work',
  describe: `how local nodes reach each other: ${networks.join(', ')}`,
} as const;

/** `plan` validates it. */
export const givenNetwork = (args: Args): Network | undefined => text(args, 'network') as Network | undefined;

/** The headings that the help of `run` and `campaign` share. */
export const groupRunOptions = (argv: Argv): Argv =>
  argv
    .group(['system', 'environment', 'network', 'nodes', 'option', 'bug'], 'System:')
    .group(['workload', 'nemesis', 'concurrency', 'rate', 'time-limit', 'request-timeout', 'seed'], 'Load and faults:')
    .group(['isolation', 'progress-within'], 'Checks:');

export const outputOptions = ['store', 'json', 'junit', 'summary'];

export function runOptions(argv: Argv): Argv {
  return choiceOptions(storeOption(argv))
    .option('environment', { ...environmentOption, defaultDescription: 'local, or docker for an image' })
    .option('seed', { type: 'number', describe: 'seed of all random choices; default: a new one' });
}

/** The options that describe a run, apart from environment and seed. `givenSettings` parses them. */
export function choiceOptions(argv: Argv): Argv {
  return argv
    .option('system', { ...systemOption, defaultDescription: "faultline.yaml, or the config's only system" })
    .option('workload', {
      type: 'string',
      describe:
        'client workload: a name from faultline list workloads, several as in set+bank, or the path of a module',
      defaultDescription: 'requests, if the system has some',
    })
    .option('nemesis', {
      type: 'string',
      defaultDescription: defaults.nemesis,
      describe:
        'faults to inject: none, all, or a list such as partition,clock, pause=10s or kill@/log line/; see faultline list faults',
    })
    .option('nodes', { type: 'number', defaultDescription: String(defaults.nodes), describe: 'number of nodes' })
    .option('concurrency', {
      type: 'string',
      defaultDescription: `${defaults.concurrency}, 3 for locks on a single node, or 10 for the requests workload`,
      describe: 'number of clients: 10, or 2n for two per node',
    })
    .option('rate', {
      type: 'number',
      defaultDescription: `${defaults.rate}, or 100 for the requests workload`,
      describe: 'total operations per second across all clients',
    })
    .option('time-limit', {
      type: 'string',
      defaultDescription: defaults.timeLimit,
      describe:
        'duration of the load; up to twice as long, or five times with random-walk, if it takes that to inject each fault; a run that tested too little is extended further',
    })
    .option('request-timeout', requestTimeoutOption)
    .option('progress-within', progressWithinOption)
    .option('isolation', {
      type: 'string',
      defaultDescription: 'the level that the system declares, or strict-serializable',
      describe: 'isolation level to check, such as snapshot-isolation; see faultline list models',
    })
    .option('bug', {
      type: 'string',
      describe:
        'plant a bug in the system; without --workload, use the settings that catch it; see faultline list bugs',
    })
    .option('option', {
      type: 'string',
      describe: 'set an option of the system: NAME=VALUE; see faultline list systems',
    });
}

/** @throws UsageError */
export const withSystem = (args: Args): Args => ({ ...args, system: text(args, 'system') ?? defaultSystem() });

/** The settings given on the command line, without defaults. */
export function givenSettings(args: Args): Partial<RunRequest> & Pick<RunRequest, 'system'> {
  const given = {
    workload: text(args, 'workload'),
    nemesis: text(args, 'nemesis'),
    network: givenNetwork(args),
    nodes: number(args, 'nodes'),
    concurrency: text(args, 'concurrency'),
    rate: number(args, 'rate'),
    timeLimit: text(args, 'time-limit'),
    isolation: text(args, 'isolation'),
    requestTimeout: text(args, 'request-timeout'),
    progressWithin: text(args, 'progress-within'),
    speed: number(args, 'speed'),
    failover: text(args, 'failover'),
    readyWithin: text(args, 'ready-within'),
  };
  return {
    ...(Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) as Partial<RunRequest>),
    system: text(args, 'system')!,
    bugs: texts(args, 'bug'),
    options: givenOptions(args),
  };
}

/** `commandDefaults` override the global defaults. @throws UsageError if neither a workload nor a bug was given. */
export function runRequest(args: Args, seed: number, commandDefaults: Partial<RunRequest> = {}): RunRequest {
  const choices = givenSettings(args);
  const environment = commandDefaults.environment ?? text(args, 'environment') ?? defaultEnvironmentFor(choices.system);
  const recipe = recipeFor(choices, environment);
  const { workload, ...chosen } = {
    ...defaults,
    ...commandDefaults,
    ...defaultsFor(choices.system, choices.workload),
    ...recipe,
    ...choices,
  };
  if (workload === undefined)
    throw new UsageError(`missing --workload; ${whyNoWorkload(choices.system) ?? 'see faultline list workloads'}`);
  const options = { ...recipe.options, ...choices.options };
  return { ...chosen, workload, environment, options, bugs: choices.bugs ?? [], seed: number(args, 'seed') ?? seed };
}

/** With `--bug` and no `--workload`, returns the settings that are known to catch the bug. */
function recipeFor({ workload, system, bugs = [] }: Partial<RunRequest>, environment: string): Partial<RunRequest> {
  if (workload !== undefined || system === undefined) return {};
  const bug = systemNamed(system).bugs.find(({ name }) => name === bugs[0]);
  return bug === undefined ? {} : requestForBug(system, bug, environment);
}

export const givenOptions = (args: Args): Record<string, string> =>
  Object.fromEntries(texts(args, 'option').map(assignment));

function assignment(given: string): [string, string] {
  const at = given.indexOf('=');
  if (at <= 0) throw new UsageError(`--option: expected NAME=VALUE, got '${given}'`);
  return [given.slice(0, at), given.slice(at + 1)];
}
