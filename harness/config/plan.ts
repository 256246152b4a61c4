import type { Isolation } from '../../checkers/transactions/isolation.ts';
import { faultNameIn } from '../../nemesis/fault-length.ts';
import { nemesisNames, parseNemesis } from '../../nemesis/nemeses.ts';
import { documentedScenarioName } from '../../nemesis/scenario-aliases.ts';
import { fitsTimeLimit } from '../../nemesis/schedule.ts';
import type { OptionDeclaration } from '../../system-under-test/contract/options.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { clientNodes, managedNodes } from '../../system-under-test/contract/topology.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { concurrency, durationMs } from '../support/units.ts';
import { workloadNamed, workloads } from '../workloads/catalogue.ts';
import { fitToSystem } from '../workloads/fit-to-system.ts';
import { atIsolation, isolationOf, levelNamed } from '../workloads/isolation.ts';
import { maelstromWorkload } from '../workloads/maelstrom/catalogue.ts';
import type { Workload } from '../workloads/workload.ts';
import { type ResolvedCompose, resolveCompose, withComposeRoles } from './compose-project.ts';
import { faultSettingsFor } from './fault-settings.ts';
import { configArguments } from './in-use.ts';
import { declaredOptionName, documentedOptionName } from './option-aliases.ts';
import { freshScope, referenceTo, type SystemReference, simulatedSecret, systemNamed } from './systems.ts';

/** A run as the user requested it: the options of `faultline run`, or the fields of a campaign file. */
export interface RunRequest {
  readonly system: string;
  readonly workload: string;
  readonly nemesis: string;
  readonly environment: string;
  readonly nodes: number;
  readonly concurrency: string;
  readonly rate: number;
  readonly timeLimit: string;
  readonly seed: number;
  readonly bugs: readonly string[];
  readonly options: Readonly<Record<string, string>>;
  /** The isolation level to check, instead of the one that the system or the workload names. */
  readonly isolation?: string;
}

/** A validated request with its names resolved. */
export interface RunPlan {
  readonly request: RunRequest;
  readonly system: System;
  /** Lets client processes load the system. */
  readonly reference: SystemReference;
  /** Present in the `compose` environment. */
  readonly compose?: ResolvedCompose;
  readonly workload: Workload;
  /** As written; `all` means every fault that is possible on the running cluster. */
  readonly nemesis: string;
  readonly environment: string;
  /** The nodes that the run starts, or finds running. */
  readonly nodes: readonly string[];
  readonly concurrency: number;
  /** Operations per second over all clients. */
  readonly rate: number;
  /** The duration of the load. */
  readonly timeLimitMs: number;
  readonly seed: number;
  readonly bugs: readonly string[];
  readonly options: Readonly<Record<string, string>>;
  /** The values given for `Workload.options`. */
  readonly workloadOptions?: Readonly<Record<string, string>>;
  /** The isolation level that `workload` checks, if the request or the system chose one. */
  readonly isolation?: Isolation;
  /** The configuration that `upgrade` restarts nodes with, if an option was given as `OLD..NEW`. */
  readonly upgraded?: Pick<RunPlan, 'system' | 'options'>;
}

export const environments = ['local', 'docker', 'compose', 'ssh', 'external', 'simulated'] as const;

/** Whether the nodes, and their data, may exist before and after a run. */
export const outlivesRun = (environment: string | undefined): boolean =>
  environment === 'compose' || environment === 'ssh' || environment === 'external';

const maxNodes = 9;
/** These need no proxy for each link. */
const maxMaelstromNodes = 100;
/** Times are nanoseconds in doubles, which are exact for 104 days, and a load may last twice its time limit. */
export const maxTimeLimitMs = 50 * 24 * 3_600_000;
/** Operations per second; far more than one harness can record. */
export const maxRate = 1_000_000_000;

export const defaults = {
  system: 'raft-kv',
  nemesis: 'none',
  environment: 'local',
  nodes: 5,
  concurrency: '2n',
  rate: 500,
  timeLimit: '20s',
} as const;

/** Resolves and validates the whole request before anything starts. @throws UsageError if the request is invalid */
export function plan(request: RunRequest): RunPlan {
  const system = systemNamed(request.system, request.environment === 'simulated' ? simulatedSecret : undefined);
  const named = system.maelstrom === undefined ? workloadNamed(request.workload) : undefined;
  const [workloadOptions, forSystem] = splitOptions(request, system, named);
  const fitted = named && fitToSystem(system, named, workloadOptions);
  const timeLimitMs = durationMs(request.timeLimit, '--time-limit');
  if (timeLimitMs > maxTimeLimitMs)
    throw new UsageError(
      `--time-limit: expected at most 50d (the limit on the duration of a run), found '${request.timeLimit}'`,
    );
  checkEnvironment(request.environment, system);
  const bugs = [...new Set(request.bugs)];
  const [options, newOptions] = [optionsOf(system, forSystem, bugs, 0), optionsOf(system, forSystem, bugs, -1)];
  const scope = outlivesRun(request.environment) ? freshScope() : '';
  const defined = system.configured?.(options, scope, bugs) ?? system;
  const compose = request.environment === 'compose' ? resolveCompose(defined, options, request.nemesis) : undefined;
  const configured = compose === undefined ? defined : withComposeRoles(defined, compose);
  const { topology, maelstrom } = configured;
  const workload = fitted ?? maelstromWorkload(request.workload, maelstrom!.settings);
  const nodes = nodeNames(configured, nodesOf(request, system));
  checkNemesis(request, workload, configured, nodes);
  const seed = wholeNumber(request.seed, '--seed', 0, Number.MAX_SAFE_INTEGER);
  if (!(request.rate > 0 && Number.isFinite(request.rate)) && !(maelstrom && request.rate === 0))
    throw new UsageError(`--rate: '${request.rate}' must be greater than 0`);
  if (request.rate > maxRate)
    throw new UsageError(`--rate: expected at most ${maxRate} (the limit on the rate), found ${request.rate}`);
  const requested = concurrency(request.concurrency, clientNodes(topology, nodes).length, '--concurrency');
  const reference = referenceTo(request.system, options, scope, bugs);
  const isolation = isolationFor(request, configured, workload);
  return {
    request,
    system: configured,
    reference,
    ...(compose && { compose }),
    workload: atIsolation(workload, isolation),
    ...(isolation === undefined ? {} : { isolation }),
    nemesis: request.nemesis,
    environment: request.environment,
    nodes,
    concurrency: Math.min(requested, workload.concurrencyMax ?? requested),
    rate: request.rate,
    timeLimitMs,
    seed,
    bugs,
    options,
    workloadOptions,
    ...(changingOption(system, request) !== undefined
      ? { upgraded: { options: newOptions, system: system.configured?.(newOptions, scope, bugs) ?? system } }
      : {}),
  };
}

/** A level that the system declares replaces the default, but not a weaker level that a workload chose. @throws UsageError */
function isolationFor({ isolation }: RunRequest, system: System, workload: Workload): Isolation | undefined {
  if (isolation !== undefined) return levelNamed(isolation);
  if (system.isolation === undefined) return undefined;
  const declared = levelNamed(system.isolation, `isolation level of system '${system.name}'`);
  return isolationOf(workload) === 'strict-serializable' ? declared : undefined;
}

/** For a list of runs with several workloads: `isolation` for those that check a level, and nothing for the others. */
export function isolationWhereChecked(workload: string, isolation: string | undefined): Pick<RunRequest, 'isolation'> {
  if (isolation === undefined) return {};
  levelNamed(isolation);
  return isolationOf(workloadNamed(workload)) === undefined ? {} : { isolation };
}

/** The first option that is given as `OLD..NEW`. A value that the system declares may itself contain dots. */
const changingOption = (system: System, { options }: RunRequest): readonly [string, string] | undefined =>
  Object.entries(options).find(
    ([name, value]) => value.includes('..') && !system.options[name]?.values?.includes(value),
  );

function checkNemesis(request: RunRequest, workload: Workload, system: System, nodes: readonly string[]): void {
  const { nemesis: text, timeLimit } = request;
  const nemesis = parseNemesis(text, faultSettingsFor(system, nodes));
  if (nemesis.kind === 'unknown') {
    const unknownFault = text
      .split(',')
      .map(faultNameIn)
      .find((kind) => !nemesisNames.includes(documentedScenarioName(kind)));
    if (unknownFault === undefined || unknownFault === '') throw new UsageError(`--nemesis: ${nemesis.why}`);
    throw unknownName('fault', unknownFault, nemesisNames);
  }
  const long = nemesis.faults.find((fault) => !fitsTimeLimit(fault, durationMs(timeLimit, '--time-limit')));
  if (long !== undefined && text.includes('='))
    throw new UsageError(`--nemesis ${text}: ${long.name} does not fit into --time-limit ${timeLimit}`);
  const changing = changingOption(system, request);
  const upgrades = nemesis.faults.some(({ name }) => name === 'upgrade');
  if (changing !== undefined && !upgrades)
    throw new UsageError(`--option ${changing.join('=')}: two values require an upgrade; add upgrade to --nemesis`);
  if (changing === undefined && upgrades && nemesis.kind === 'faults')
    throw new UsageError(
      `--nemesis upgrade: specify the option to change, as in --option NAME=OLD..NEW; options of '${system.name}': ${optionNames(system).join(', ') || 'none'}`,
    );
  const pauses = nemesis.kind === 'faults' && nemesis.faults.some(({ name }) => name === 'client-pause');
  if (pauses && workload.clients !== 'processes') {
    const others = workloads.filter(({ clients }) => clients === 'processes').map(({ name }) => name);
    throw new UsageError(
      `--nemesis client-pause: the clients of workload '${workload.name}' are not processes; use one of ${others.join(', ')}`,
    );
  }
}

/** The system file fixes the number of external nodes. For other environments it may set a maximum. */
function nodesOf({ nodes, environment }: RunRequest, { external, ssh, processes, maelstrom, name }: System): number {
  if (environment === 'ssh') return ssh!.hosts.length;
  const max = maelstrom === undefined ? maxNodes : maxMaelstromNodes;
  if (environment !== 'external' && nodes > max)
    throw new UsageError(`--nodes: ${nodes} must be a whole number from 1 to ${max} (the limit on nodes)`);
  if (environment !== 'external') return Math.min(wholeNumber(nodes, '--nodes', 1, max), processes?.maxNodes ?? max);
  if (external === undefined)
    throw new UsageError(`system '${name}' has no external nodes: its file needs a field 'external'`);
  return external.urls.length;
}

function nodeNames({ topology, maelstrom }: System, size: number): readonly string[] {
  if (topology !== undefined) return managedNodes(topology);
  const given = maelstrom?.settings.nodeNames;
  if (given !== undefined && given.length < size)
    throw new UsageError(`--option node-names: expected ${size} names, as many as --nodes, found ${given.length}`);
  return given?.slice(0, size) ?? Array.from({ length: size }, (_, i) => `n${maelstrom ? i : i + 1}`);
}

function checkEnvironment(name: string, system: System): void {
  if (!(environments as readonly string[]).includes(name)) throw unknownName('environment', name, environments);
  if (system.maelstrom !== undefined) {
    if (name === 'local' || name === 'simulated') return;
    throw new UsageError(`--environment: expected local or simulated for Maelstrom nodes, found '${name}'`);
  }
  if ((name === 'compose' || name === 'ssh') && system[name] === undefined)
    throw new UsageError(`--environment ${name} needs a field '${name}' in the definition of system '${system.name}'`);
  if (outlivesRun(name) || system.processes !== undefined) return;
  const other = (['compose', 'ssh', 'external'] as const).find((field) => system[field] !== undefined);
  const instead = other === undefined ? '' : `, or run it with --environment ${other}`;
  throw new UsageError(
    `${missingStartMessage(system)}, which --environment ${name} needs: add a field 'start'${instead}`,
  );
}

/** The first half of an error message, including the location in the system file. */
export const missingStartMessage = (system: System): string =>
  `${system.placeOf!(['start'])}: system '${system.name}' has no start command`;

/** Returns the options of the workload, and the request without them. */
function splitOptions(request: RunRequest, system: System, workload?: Workload): [Record<string, string>, RunRequest] {
  const declared = workload?.options ?? {};
  const given = Object.entries(request.options);
  const own = given.filter(([name]) => Object.hasOwn(declared, name) && !Object.hasOwn(system.options, name));
  for (const [name, value] of own) checkOptionValue(name, value, declared[name]!);
  const options = Object.fromEntries(given.filter((entry) => !own.includes(entry)));
  return [Object.fromEntries(own), { ...request, options }];
}

const positiveInteger = { pattern: /^[1-9]\d*$/, expected: 'a whole number of at least 1' };

function checkOptionValue(name: string, value: string, { values, format = positiveInteger }: OptionDeclaration): void {
  if (values !== undefined && !values.includes(value)) throw unknownName(`value of option '${name}'`, value, values);
  if (values === undefined && !format.pattern.test(value))
    throw new UsageError(`--option ${name}: '${value}' must be ${format.expected}`);
}

/** For an option given as `OLD..NEW`, `side` selects the first or the last value. */
function optionsOf(system: System, request: RunRequest, bugs: readonly string[], side: 0 | -1): Record<string, string> {
  const options: Record<string, string> = {};
  for (const bug of bugs) {
    const planted =
      system.bugs.find(({ name }) => name === bug) ??
      fail(
        unknownName(
          'bug',
          bug,
          system.bugs.map(({ name }) => name),
        ),
      );
    Object.assign(options, planted.options);
  }
  for (const [name, given] of Object.entries(request.options)) {
    const key = declaredOptionName(system, name);
    const values = system.options[key]?.values?.includes(given) ? [given] : given.split('..');
    if (values.length > 2 || values[0] === values[1])
      throw new UsageError(`--option ${name}: '${given}' must be one value, or two different ones as OLD..NEW`);
    const value = values.at(side)!;
    const declared =
      system.options[key] ?? fail(unknownName(`option of system '${system.name}'`, name, optionNames(system)));
    checkOptionValue(name, value, declared);
    options[key] = value;
  }
  return options;
}

const optionNames = ({ name, options }: System): string[] =>
  Object.keys(options).map((option) => documentedOptionName(name, option));

function wholeNumber(value: number, what: string, min: number, max: number): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new UsageError(`${what}: ${value} must be a whole number from ${min} to ${max}`);
}

function fail(error: UsageError): never {
  throw error;
}

/** The command that repeats this run. */
export const commandOf = (plan: RunPlan): string[] => [
  ...['npx', 'faultline'],
  ...argumentsOf({ ...plan.request, nodes: plan.nodes.length, bugs: plan.bugs }),
];

/** The arguments of `faultline` that repeat this run. */
export function argumentsOf(request: RunRequest): string[] {
  return [
    'run',
    ...['--system', request.system, '--workload', request.workload, '--nemesis', request.nemesis],
    ...['--environment', request.environment, '--nodes', String(request.nodes), '--concurrency', request.concurrency],
    ...['--rate', String(request.rate), '--time-limit', request.timeLimit, '--seed', String(request.seed)],
    ...request.bugs.flatMap((bug) => ['--bug', bug]),
    ...Object.entries(request.options).flatMap(([name, value]) => ['--option', `${name}=${value}`]),
    ...(request.isolation === undefined ? [] : ['--isolation', request.isolation]),
    ...configArguments(),
  ];
}
