import { z } from 'zod';
import { fields } from '../../../system-under-test/define/source.ts';
import { FileError, LocatedYaml } from '../../../system-under-test/define/yaml/located-yaml.ts';
import { networks } from '../../config/request.ts';
import { stdioSystemsOf } from '../../config/stdio-systems.ts';
import { declaredSystem } from '../../config/systems.ts';
import { defaultEnvironmentFor, defaults, defaultsFor, plan, type RunPlan, type RunRequest } from '../../run/plan.ts';
import { isolationWhereChecked } from '../../run/planning/checks.ts';
import { defined } from '../../support/defined.ts';
import { UsageError } from '../../support/errors.ts';
import { readTextFile } from '../../support/text-file.ts';
import { type WorkloadSettings, workloadsFor } from '../../workloads/catalogue.ts';
import { allowsFault } from '../../workloads/exclusions.ts';
import { contextOf, type RunSetup } from './drawn-run.ts';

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
  network: z.enum(networks).optional(),
  nodes: numeral.optional(),
  concurrency: scalar.optional(),
  rate: numeral.optional(),
  'time-limit': scalar.optional(),
  'request-timeout': scalar.optional(),
  'progress-within': scalar.optional(),
  speed: numeral.optional(),
  failover: scalar.optional(),
  'ready-within': scalar.optional(),
  seed: numeral.optional(),
  repeat: numeral.pipe(z.int().min(1).max(10_000)).optional(),
  jobs: z.union([z.literal('auto'), numeral.pipe(z.int().min(1).max(64))]).optional(),
  isolation: z.string().optional(),
  bugs: names.optional(),
  options: z.record(z.string(), scalar).optional(),
});

export type Matrix = z.output<typeof matrix> & Pick<RunRequest, 'hasDrawnFaults'>;

/** A matrix has a run for each pair of these, so it takes only the most common ones. */
const standardWorkloads = ['register', 'set', 'counter', 'lock', 'fenced-lock'];
const standardFaults = ['partition', 'kill', 'pause', 'clock'];

/** The fields of a matrix that the flags of `run` set. Those without a flag are absent. */
export type RunSettings = Pick<
  Matrix,
  | 'workloads'
  | 'nemeses'
  | 'network'
  | 'nodes'
  | 'concurrency'
  | 'rate'
  | 'time-limit'
  | 'speed'
  | 'failover'
  | 'ready-within'
  | 'bugs'
  | 'options'
>;

/** Any other entry is planned by an extension. */
export const listsRuns = ({ races, preemptions }: Matrix): boolean => (races ?? preemptions) === undefined;

/** Options override one by one. Only runs take the other settings. */
export function withRunSettings(given: Matrix, { options, ...forRuns }: RunSettings = {}): Matrix {
  return { ...given, ...(listsRuns(given) && forRuns), options: { ...given.options, ...options } };
}

export interface CampaignOverrides {
  readonly system?: string | undefined;
  readonly environment?: string | undefined;
  readonly seed?: number | undefined;
  readonly isolation?: string | undefined;
  readonly requestTimeout?: string | undefined;
  readonly progressWithin?: string | undefined;
  readonly settings?: RunSettings | undefined;
}

/** Bounded because all runs are planned and validated before the first one starts. */
export const maxCampaignRuns = 100_000;

/**
 * Expands each matrix into its validated run plans. Seeds count up from `seed`, and restart at a matrix's own seed if it
 * has one.
 */
export function expandCampaign(
  campaign: readonly Matrix[],
  seed: number,
  overrides: CampaignOverrides = {},
): RunPlan[][] {
  let next = overrides.seed ?? seed;
  const cells = campaign.map((given) => cellsOf(given, overrides));
  const total = campaign.reduce(
    (sum, { repeat = 1 }, at) => sum + repeat * defined(cells[at], 'each entry has its cells').length,
    0,
  );
  if (total > maxCampaignRuns)
    throw new UsageError(
      `expected at most ${maxCampaignRuns} runs (the limit on the size of a campaign), found ${total}; lower repeat, or list fewer systems, workloads or nemeses`,
    );
  const requestsIsolation =
    overrides.isolation !== undefined || campaign.some(({ isolation }) => isolation !== undefined);
  if (requestsIsolation && cells.flat().every(({ isolation }) => isolation === undefined))
    throw new UsageError('--isolation: no workload of this campaign checks an isolation level; add append or wr');
  return campaign.map((given) => {
    next = overrides.seed === undefined ? (given.seed ?? next) : next;
    const plans = plansOf(given, next, overrides);
    next += plans.length;
    return plans;
  });
}

export function plansOf(given: Matrix, firstSeed: number, overrides: CampaignOverrides): RunPlan[] {
  const cells = cellsOf(given, overrides);
  const requests = Array.from({ length: given.repeat ?? 1 }, () => cells).flat();
  return requests.map((request, at) => plan({ ...request, seed: firstSeed + at }));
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
    ...(given.network !== undefined && { network: given.network }),
    ...(given.speed !== undefined && { speed: given.speed }),
    ...(given.failover !== undefined && { failover: given.failover }),
    ...(given['ready-within'] !== undefined && { readyWithin: given['ready-within'] }),
    ...(given.hasDrawnFaults && { hasDrawnFaults: given.hasDrawnFaults }),
  };
  const setup = {
    ...common,
    environment: environment ?? given.environment,
    isolation: isolation ?? given.isolation,
    canSkipFaults: false,
  };
  return (only === undefined ? (given.systems ?? [defaults.system]) : [only]).flatMap((system) =>
    (given.workloads ?? defaultWorkloads(system, setup)).flatMap((workload) =>
      (given.nemeses ?? defaultNemeses({ ...setup, system: declaredSystem(system), workload })).map((nemesis) => ({
        system,
        workload,
        nemesis,
        ...common,
        environment: environment ?? given.environment ?? defaultEnvironmentFor(system),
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

/** The standard workloads that the system supports, or all of its workloads if it supports none of them. */
export function defaultWorkloads(system: string, settings: WorkloadSettings = {}): readonly string[] {
  if (stdioSystemsOf(system) !== undefined)
    throw new UsageError(`${system}: expected a campaign file that names its workload, as in 'workloads: broadcast'`);
  const offered = workloadsFor(declaredSystem(system), settings).map(({ name }) => name);
  const usual = standardWorkloads.filter((name) => offered.includes(name));
  return usual.length > 0 ? usual : offered;
}

/** The usual faults, each for a run of its own. */
export function defaultNemeses(setup: RunSetup): readonly string[] {
  const context = contextOf(setup);
  // `all` would kill such nodes, which usually keep their data in memory.
  const all = setup.system.stdio === undefined ? ['all'] : [];
  return ['none', ...standardFaults, ...all].filter((fault) => allowsFault(fault, context));
}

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
