import { z } from 'zod';
import { faultKinds } from '../../nemesis/faults/catalogue.ts';
import type { Features } from '../../nemesis/faults/kind.ts';
import { maelstromPrefix } from '../../system-under-test/contract/maelstrom.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { fields } from '../../system-under-test/define/source.ts';
import { FileError, LocatedYaml } from '../../system-under-test/define/yaml/located-yaml.ts';
import { defaultSystem } from '../config/default-system.ts';
import { systemNamed } from '../config/systems.ts';
import { findEnvironment, outlivesRun } from '../environments/catalogue.ts';
import { planRaces, raceDefaults } from '../race/plan.ts';
import { failoverSeconds, toleratesAnyMinority, withProgressBound } from '../run/availability/needs.ts';
import { defaults, defaultsFor, isolationWhereChecked, plan, type RunPlan, type RunRequest } from '../run/plan.ts';
import { UsageError } from '../support/errors.ts';
import { readTextFile } from '../support/text-file.ts';
import { workloadsFor } from '../workloads/catalogue.ts';
import { exceededLimit } from '../workloads/known-limits.ts';
import { jobOf, type RaceJob } from './races/jobs.ts';

const oneOrMore = z
  .union([z.string(), z.array(z.string()).min(1)])
  .transform((value) => (typeof value === 'string' ? [value] : value));
/**
 * Also accepts a comma-separated string: `register, set`. Not used for nemeses, where commas combine faults into one
 * nemesis.
 */
const names = oneOrMore.transform((values) => values.flatMap((value) => value.split(',').map((name) => name.trim())));
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
/** A number, or a string that contains one. */
const numeral = z.preprocess(
  (value) => (typeof value === 'string' && /^\s*\d+(\.\d+)?\s*$/.test(value) ? Number(value) : value),
  z.number(),
);

/**
 * A matrix of runs: systems × workloads × nemeses, repeated `repeat` times with consecutive seeds starting at `seed`.
 */
const matrix = fields({
  systems: names.optional(),
  workloads: names.optional(),
  races: names.optional(),
  preemptions: numeral.optional(),
  nemeses: oneOrMore.optional(),
  environment: z.string().optional(),
  nodes: numeral.optional(),
  concurrency: scalar.optional(),
  rate: numeral.optional(),
  'time-limit': scalar.optional(),
  'request-timeout': scalar.optional(),
  'progress-within': scalar.optional(),
  seed: numeral.optional(),
  repeat: numeral.pipe(z.int().min(1).max(10_000)).optional(),
  jobs: z.union([z.literal('auto'), numeral.pipe(z.int().min(1).max(64))]).optional(),
  isolation: z.string().optional(),
  bugs: names.optional(),
  options: z.record(z.string(), scalar).optional(),
});

export type Matrix = z.output<typeof matrix> & Pick<RunRequest, 'hasDrawnFaults'>;

const campaignWorkloads = ['register', 'set', 'counter', 'lock', 'fenced-lock'];
const short: Matrix = { nodes: 5, concurrency: '2n', rate: 120, jobs: 'auto' };

/**
 * The campaign of `npm run campaign`: short concurrent runs, as many at once as fit the machine. The `all` nemesis needs a
 * longer time limit because it first injects each fault alone. Its runs are also the heaviest, so they are spread out.
 */
export function defaultCampaign(overrides: CampaignOverrides = {}): readonly Matrix[] {
  const { system = defaults.system, environment } = overrides;
  const workloads = defaultWorkloads(system);
  const defined = systemNamed(system);
  const matrices = workloads.flatMap((workload) => {
    const common = { ...short, systems: [system], workloads: [workload] };
    const usual = defaultNemeses(defined, { workload, environment, options: {} });
    const single = usual.filter((name) => name !== 'all');
    const testsStaleLeader = staleLeaderWorkloads.includes(workload) && electsLeaders(defined, environment);
    return [
      { ...common, nemeses: ['all'], 'time-limit': '36s' },
      { ...common, nemeses: single, 'time-limit': '7s' },
      ...(testsStaleLeader ? [{ ...common, ...staleLeaderMatrix }] : []),
    ];
  });
  // Seeds count up, so new runs go at the end.
  return [...matrices, ...clockMatrices(system, environment), ...failoverMatrices(system, overrides)];
}

/** Without a bound, a failover that takes longer than this counts as none. */
const defaultFailoverSeconds = 30;

/** One run in which the leader stays down for longer than a failover may take. */
function failoverMatrices(name: string, { environment, progressWithin }: CampaignOverrides): Matrix[] {
  const system = withProgressBound(systemNamed(name), progressWithin);
  const { progress } = system.health;
  // A system in TypeScript shows only in a run whether it has a leader.
  const mayFailOver = hasLeaderAndFollowers(system) || (progress?.isDeclared && (system.processes?.maxNodes ?? 3) >= 3);
  if (!mayFailOver || !toleratesAnyMinority(system) || outlivesRun(environment)) return [];
  const withinMs = progress?.withinMs?.({});
  const seconds = withinMs === undefined ? defaultFailoverSeconds : failoverSeconds(withinMs);
  return defaultWorkloads(name)
    .filter((workload) => exceededLimit(system, { workload, options: {}, faults: ['kill'] }) === undefined)
    .slice(0, 1)
    .map((workload) => ({
      ...short,
      systems: [name],
      workloads: [workload],
      nemeses: [`kill:leader=${seconds}s`],
      'time-limit': `${seconds + 4}s`,
      hasDrawnFaults: true,
    }));
}

/** Many clients, because most of them soon wait for a write that the isolated leader cannot commit. */
const skewedLeaderMatrix: Matrix = { concurrency: '4n', 'time-limit': '30s' };

/**
 * Only a run can determine whether its host can set a program's clocks, and whether the program reads them. All shards must
 * plan the same runs, so these skip their fault if it does not apply.
 */
function clockMatrices(name: string, environment: string | undefined): Matrix[] {
  if (outlivesRun(environment)) return [];
  const system = systemNamed(name);
  const workloads = defaultWorkloads(name);
  const has = (workload: string, fault: string): boolean =>
    defaultNemeses(system, { workload, environment, options: {} }).includes(fault);
  const matricesOf = (fault: string, chosen: readonly string[], settings: Matrix): Matrix[] =>
    chosen
      .filter((workload) => exceededLimit(system, { workload, options: {}, faults: [fault] }) === undefined)
      .map((workload) => ({
        ...short,
        ...settings,
        systems: [name],
        workloads: [workload],
        nemeses: [fault],
        hasDrawnFaults: true,
      }));
  const withoutClock = workloads.filter((workload) => !has(workload, 'clock'));
  const partitioned = hasLeaderAndFollowers(system) ? workloads.filter((workload) => has(workload, 'partition')) : [];
  const withLeases = partitioned.filter((workload) => staleLeaderWorkloads.includes(workload));
  return [
    ...matricesOf('skewed-leader', withLeases.length > 0 ? withLeases : partitioned.slice(0, 1), skewedLeaderMatrix),
    ...matricesOf('clock', withoutClock, { 'time-limit': '7s' }),
  ];
}

function hasLeaderAndFollowers({ health, simulation, processes }: System): boolean {
  // Every plugged-in system has the role, even if no node ever takes it.
  const hasLeader = simulation === undefined ? health.hasLeader === true : health.roles?.leader !== undefined;
  return hasLeader && processes !== undefined && (processes.maxNodes ?? 3) >= 3;
}

/** Workloads in which a leader may respond from local state without going through its log. */
const staleLeaderWorkloads = ['register', 'lock'];
/** High concurrency, because a client must be waiting on the right node at the right moment. */
const staleLeaderMatrix: Matrix = { nemeses: ['stale-leader'], concurrency: '4n', 'time-limit': '2m' };

/** True if `stale-leader` can be injected and the system has no simulation that would cover it instead. */
function electsLeaders(system: System, environment: string | undefined): boolean {
  const { simulation, processes } = system;
  const canPartition = isInContainers(environment) || (processes?.direct === undefined && process.platform === 'linux');
  return simulation === undefined && hasLeaderAndFollowers(system) && !outlivesRun(environment) && canPartition;
}

export interface CampaignOverrides {
  readonly system?: string | undefined;
  readonly environment?: string | undefined;
  readonly seed?: number | undefined;
  readonly isolation?: string | undefined;
  readonly requestTimeout?: string | undefined;
  readonly progressWithin?: string | undefined;
}

/** Bounded because all runs are planned and validated before the first one starts. */
export const maxCampaignRuns = 100_000;

/**
 * Expands the matrices into validated run plans. Seeds count up from `seed`, and restart at a matrix's own seed if it
 * has one.
 */
export function expandCampaign(
  campaign: readonly Matrix[],
  seed: number,
  overrides: CampaignOverrides = {},
): RunPlan[] {
  let next = overrides.seed ?? seed;
  const cells = campaign.map((given) => cellsOf(given, overrides));
  const total = campaign.reduce((sum, { repeat = 1 }, at) => sum + repeat * cells[at]!.length, 0);
  if (total > maxCampaignRuns)
    throw new UsageError(
      `expected at most ${maxCampaignRuns} runs (the limit on the size of a campaign), found ${total}; lower repeat, or list fewer systems, workloads or nemeses`,
    );
  const requestsIsolation =
    overrides.isolation !== undefined || campaign.some(({ isolation }) => isolation !== undefined);
  if (requestsIsolation && cells.flat().every(({ isolation }) => isolation === undefined))
    throw new UsageError('--isolation: no workload of this campaign checks an isolation level; add append or wr');
  return campaign.flatMap((given, at) => {
    next = overrides.seed === undefined ? (given.seed ?? next) : next;
    const requests = Array.from({ length: given.repeat ?? 1 }, () => cells[at]!).flat();
    return requests.map((request) => plan({ ...request, seed: next++ }));
  });
}

const onlyForRuns = [
  'workloads',
  'nodes',
  'concurrency',
  'rate',
  'seed',
  'repeat',
  'isolation',
  'bugs',
  'progress-within',
] as const;

/** Systems × nemeses × races. Empty for a matrix of runs. @throws UsageError */
export function racesOf(given: Matrix, overrides: CampaignOverrides): RaceJob[] {
  const { races, preemptions, nemeses = [raceDefaults.nemesis] } = given;
  if (races === undefined && preemptions !== undefined) throw new UsageError("'preemptions' needs 'races'");
  if (races === undefined) return [];
  const unused = onlyForRuns.find((field) => given[field] !== undefined);
  if (unused) throw new UsageError(`'${unused}' does not apply to 'races'; list runs and races as separate entries`);
  const request = {
    environment: overrides.environment ?? given.environment ?? raceDefaults.environment,
    requestTimeout: overrides.requestTimeout ?? given['request-timeout'],
    timeLimit: given['time-limit'],
    options: given.options ?? {},
    preemptions,
    reduces: true,
    strict: false,
  };
  const systems = overrides.system === undefined ? (given.systems ?? [defaultSystem("'systems'")]) : [overrides.system];
  const chosen = races.join() === 'all' ? [] : races;
  return systems
    .flatMap((system) => nemeses.map((nemesis) => planRaces({ ...request, system, nemesis }, chosen)))
    .flatMap((planned) => planned.tasks.map(({ race }) => jobOf(planned, { race: race.name })));
}

/** The runs of one repetition. */
function cellsOf(given: Matrix, overrides: CampaignOverrides): Omit<RunRequest, 'seed'>[] {
  const { system: only, environment, isolation } = overrides;
  const { requestTimeout = given['request-timeout'], progressWithin = given['progress-within'] } = overrides;
  const common = {
    environment: environment ?? given.environment ?? defaults.environment,
    nodes: given.nodes ?? defaults.nodes,
    timeLimit: given['time-limit'] ?? defaults.timeLimit,
    bugs: given.bugs ?? [],
    options: given.options ?? {},
    ...(requestTimeout !== undefined && { requestTimeout }),
    ...(progressWithin !== undefined && { progressWithin }),
    ...(given.hasDrawnFaults && { hasDrawnFaults: given.hasDrawnFaults }),
  };
  return (only === undefined ? (given.systems ?? [defaults.system]) : [only]).flatMap((system) =>
    (given.workloads ?? defaultWorkloads(system)).flatMap((workload) =>
      (given.nemeses ?? defaultNemeses(systemNamed(system), { ...common, workload })).map((nemesis) => ({
        system,
        workload,
        nemesis,
        ...common,
        ...loadOf(given, system, workload),
        ...isolationWhereChecked(workload, isolation ?? given.isolation),
      })),
    ),
  );
}

function loadOf(given: Matrix, system: string, workload: string): Pick<RunRequest, 'rate' | 'concurrency'> {
  const { rate, concurrency } = { ...defaults, ...defaultsFor(system, workload) };
  return { rate: given.rate ?? rate, concurrency: given.concurrency ?? concurrency };
}

/** @throws UsageError naming file, line and field. */
export const readCampaignFile = (path: string): readonly Matrix[] =>
  parseCampaign(readTextFile(path, 'campaign file'), path);

/** The default campaign workloads that the system supports, or all of its workloads if it supports none of them. */
function defaultWorkloads(system: string): readonly string[] {
  if (system.startsWith(maelstromPrefix))
    throw new UsageError(`${system}: expected a campaign file that names its workload, as in 'workloads: broadcast'`);
  const offered = workloadsFor(systemNamed(system)).map(({ name }) => name);
  const usual = campaignWorkloads.filter((name) => offered.includes(name));
  return usual.length > 0 ? usual : offered;
}

interface Setting extends Pick<RunRequest, 'workload' | 'options'>, Pick<CampaignOverrides, 'environment'> {}

/** The default nemeses, except faults that cannot be injected into the system or that it does not claim to tolerate. */
function defaultNemeses(system: System, { workload, options, environment }: Setting): readonly string[] {
  const { clocks, simulation, maelstrom } = system;
  const features: Features = {
    processes: true,
    partitioning: hasLinksToCut(system, { options, environment }),
    // Maelstrom nodes usually keep their data in memory.
    durability: maelstrom === undefined,
    // For other systems, see `clockMatrices`.
    clocks: clocks !== undefined && (simulation !== undefined || isInContainers(environment)),
  };
  const single = faultKinds.filter(({ inDefaultCampaign, needs }) => inDefaultCampaign && features[needs]);
  return ['none', ...single.map((kind) => kind.name), ...(features.durability ? ['all'] : [])].filter(
    (fault) => exceededLimit(system, { workload, options, faults: [fault] }) === undefined,
  );
}

function hasLinksToCut(system: System, { options, environment }: Omit<Setting, 'workload'>): boolean {
  const { processes } = system;
  const found = findEnvironment(environment);
  if (found?.hasLinks !== undefined && system[found.field!] !== undefined) return found.hasLinks(system, options);
  return processes?.maxNodes !== 1 && (!processes?.direct || isInContainers(environment));
}

const isInContainers = (environment: string | undefined): boolean =>
  findEnvironment(environment)?.nodes === 'containers';

/** Parses one matrix or a list of matrices. */
export function parseCampaign(source: string, path: string): readonly Matrix[] {
  try {
    const file = LocatedYaml.parse(source, path, { decimalsAsText: true });
    if (Object.keys(file.content as object).length === 0)
      throw new UsageError(
        `campaign file ${path}: the file is empty; set at least one field, such as workloads: register`,
      );
    return Array.isArray(file.content) ? file.as(z.array(matrix).min(1)) : [file.as(matrix)];
  } catch (error) {
    throw error instanceof FileError ? new UsageError(error.message, { cause: error }) : error;
  }
}
