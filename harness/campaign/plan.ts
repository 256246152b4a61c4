/** The first step of a campaign: turns its file, its config or the default search into a list of jobs. Starts nothing. */
import { createHash } from 'node:crypto';
import { walkIn } from '../../nemesis/fault-list.ts';
import { clusterSizes } from '../../system-under-test/contract/nodes.ts';
import { referenceSystemNote } from '../config/default-system.ts';
import { configArguments } from '../config/in-use.ts';
import { withoutSecrets } from '../config/secret-options.ts';
import { systemNamed } from '../config/systems.ts';
import { hasVirtualTime } from '../environments/catalogue.ts';
import { extensions } from '../extensions/index.ts';
import { sharesNothing } from '../run/jobs/pacing.ts';
import { defaults } from '../run/plan.ts';
import { whyNoWorkload } from '../run/planning/no-workload.ts';
import { UsageError } from '../support/errors.ts';
import { counted } from '../support/format.ts';
import { fitToPace } from './pace/fit.ts';
import type { Pace } from './pace/pace.ts';
import { expectedRuns } from './planning/budget.ts';
import {
  type CampaignOverrides,
  expandCampaign,
  listsRuns,
  type Matrix,
  plansOf,
  readCampaignFile,
  withRunSettings,
} from './planning/campaign-file.ts';
import { configCampaign } from './planning/config-campaign.ts';
import { type DefaultRun, defaultMatrix, matrixOf } from './planning/default-matrix.ts';
import { isSearchable, searchRuns } from './planning/default-runs.ts';
import { commandOfJob, type EntryPlanner, isRun, type JobPlan, loadMsOf } from './planning/job-plan.ts';
import { excludedWorkloads, scopeOfSearch } from './planning/scope.ts';
import { itemsOfShard, parseShard } from './planning/shard.ts';
import { Steering } from './planning/steering.ts';
import type { CampaignRecord } from './record/record.ts';

export interface CampaignRequest extends CampaignOverrides {
  /** Defaults to the config file's campaign, or else the default campaign. */
  readonly file: string | undefined;
  /** Unparsed: `2/5`. */
  readonly shard: string | undefined;
  /** The seed of the first run, unless one is specified. */
  readonly freshSeed: number;
  /** Without a file: the fixed matrix instead of the search. */
  readonly matrix?: boolean | undefined;
}

/** A run and its position in the campaign: see `CampaignRun`. */
export interface PlannedRun {
  readonly plan: JobPlan;
  readonly place: number;
  readonly repetition: number;
  /** The most runs at once while this one executes. With `auto`, it follows the load of the machine. */
  readonly jobs: number | 'auto';
  /** Only in a search. */
  readonly drawn?: DefaultRun | undefined;
}

export interface PlannedCampaign extends Pick<CampaignRecord, 'command' | 'planned' | 'sharding' | 'scope'> {
  /** The runs of this shard. For a campaign with a budget of time, only a sample. */
  readonly runs: readonly PlannedRun[];
  /** One for each system or workload that is left out. */
  readonly warnings: readonly string[];
  /** A search in real time has a budget even without `--for`. */
  readonly isTimed: boolean;
  /** Only for such a search. */
  readonly steering: Steering | undefined;
  /** Instead of `runs`, within a budget: this shard's part of a search that goes on, or of a matrix that is repeated. */
  endless(): Iterator<PlannedRun, undefined>;
  /** The places in `endless` without which this shard cannot pass: the first of each workload, or of each listed run. */
  requiredPlaces(): number[];
  /** Fits the runs of a search to the pace of its system. Each shard has measured its own, and so keeps its places. */
  atPace(pace: Pace): PlannedCampaign;
}

interface Entry extends Pick<Matrix, 'jobs'>, Pick<PlannedRun, 'drawn'> {
  readonly plans: readonly JobPlan[];
}

const entriesIn = (file: string | undefined): readonly Matrix[] | undefined =>
  file === undefined ? configCampaign() : readCampaignFile(file);

/** What `planCampaign` needs for the entries that list no runs. @throws UsageError */
export async function entryPlannersFor(file: string | undefined): Promise<EntryPlanner[]> {
  if ((entriesIn(file) ?? []).every(listsRuns)) return [];
  return Promise.all(extensions.flatMap(({ entryPlanner }) => entryPlanner?.() ?? []));
}

/** @throws UsageError naming the file and the field */
export function planCampaign(request: CampaignRequest, planners: readonly EntryPlanner[] = []): PlannedCampaign {
  const { file, shard, freshSeed, matrix, ...overrides } = request;
  const listed = entriesIn(file)?.map((entry) => withRunSettings(entry, overrides.settings));
  const seed = overrides.seed ?? freshSeed;
  const searches = listed === undefined && !matrix && isSearchable(overrides);
  const drawn = searches ? expectedRuns(overrides, seed) : [];
  const matrices = listed ?? (searches ? drawn.map((run) => matrixOf(run, overrides)) : defaultMatrix(overrides));
  const ofRuns = matrices.filter(listsRuns);
  const expand = (given: readonly Matrix[]): Entry[] =>
    expandCampaign(given, freshSeed, overrides).map((plans, at) => ({
      plans,
      jobs: given[at]?.jobs,
      drawn: drawn[at],
    }));
  const entries = withFileContext(file, overrides, (): Entry[] => [
    ...expand(ofRuns),
    ...matrices.filter((given) => !listsRuns(given)).map((given) => entryOfExtension(given, overrides, planners)),
  ]);
  const all = entries.flatMap(({ plans }) => plans);
  const warnings = warningsOf(all, matrices, listed, overrides);
  const [first] = all;
  if (first === undefined) throw new UsageError(['the campaign has no runs', ...warnings].join('; '));
  const namesNoSystem = listed === undefined || ofRuns.some(({ systems }) => systems === undefined);
  const note = overrides.system === undefined && namesNoSystem && referenceSystemNote(defaults.system);
  if (note) warnings.push(`${note}; name yours with --system`);

  const own = parseShard(shard ?? '1/1');
  if (shard !== undefined && overrides.seed === undefined && ofRuns.length > 0 && ofRuns[0]?.seed === undefined)
    throw new UsageError('--shard: all shards need the same --seed, so that they split the same list of runs');
  const isOwn = ({ place }: PlannedRun): boolean => place % own.of === own.index - 1;
  const jobs = matrices[0]?.jobs ?? (all.every((plan) => sharesNothing(plan.request)) ? 'auto' : 1);
  const whole = [...withPlaces(entries, jobs)];
  const isTimed = searches && !hasVirtualTime(overrides.environment);

  const endless = function* (pace?: Pace): Generator<PlannedRun, undefined> {
    const other = all.find((plan) => !isRun(plan))?.workload.name;
    if (other) throw new UsageError(`--for: ${other} cannot be repeated with other seeds; remove them from the file`);
    const source = searches ? fittedRuns(overrides, seed, pace) : repeated(ofRuns);
    for (const run of withPlaces(expandEach(source, first.seed, overrides), jobs)) if (isOwn(run)) yield run;
  };
  const atPace = (pace?: Pace): PlannedCampaign => {
    const sample = (): PlannedRun[] => firstOf(endless(pace), Math.ceil(whole.length / own.of));
    const share = (): PlannedRun[] => (shard === undefined ? whole : itemsOfShard(whole, own, expectedMs));
    const runs = isTimed && (pace ?? shard) !== undefined ? sample() : share();
    return {
      runs,
      planned: runs.length,
      warnings,
      isTimed,
      steering: isTimed ? new Steering(overrides, seed, pace) : undefined,
      ...(shard !== undefined && {
        sharding: { of: own.of, here: [own.index], plan: digestOf(all), planned: all.length },
      }),
      ...(searches && { scope: scopeOfSearch(overrides) }),
      command: [...commandFor(file, ofRuns, first.seed, overrides), ...(matrix ? ['--matrix'] : [])],
      endless: () => endless(pace),
      requiredPlaces: () =>
        requiredRuns(whole)
          .filter(isOwn)
          .map(({ place }) => place),
      atPace,
    };
  };
  return atPace();
}

const firstOf = (runs: Iterator<PlannedRun, undefined>, length: number): PlannedRun[] =>
  Array.from({ length }, () => runs.next().value ?? []).flat();

function requiredRuns(runs: readonly PlannedRun[]): PlannedRun[] {
  const basic = runs.filter(({ drawn }) => drawn?.purpose === 'basic');
  if (basic.length > 0) return basic;
  const alike = Map.groupBy(runs, ({ plan }) => JSON.stringify({ ...plan.request, seed: undefined }));
  return [...alike.values()].flatMap((group) => group.slice(0, 1));
}

function entryOfExtension(given: Matrix, overrides: CampaignOverrides, planners: readonly EntryPlanner[]): Entry {
  if (planners.length === 0) throw new UsageError('expected only entries of runs, since no extension plans other jobs');
  return { plans: planners.flatMap((planner) => planner(given, overrides)), jobs: given.jobs };
}

function warningsOf(
  plans: readonly JobPlan[],
  matrices: readonly Matrix[],
  listed: readonly Matrix[] | undefined,
  overrides: CampaignOverrides,
): string[] {
  const seedless = overrides.seed === undefined || plans.some(isRun) ? undefined : plans[0]?.workload.name;
  return [
    ...systemsWithoutRuns(matrices, overrides),
    ...new Set(skippedWorkloads(listed, overrides)),
    ...ignoredSettings(plans, overrides),
    ...(seedless === undefined ? [] : [`--seed is ignored: ${seedless} have no seed`]),
  ];
}

const leavesWorkloadsOpen = (entry: Matrix): boolean => listsRuns(entry) && entry.workloads === undefined;

function systemsWithoutRuns(matrices: readonly Matrix[], { system }: CampaignOverrides): string[] {
  const open = matrices.filter(leavesWorkloadsOpen);
  // The default campaign has a matrix for each workload, so it may have none.
  if (matrices.length > 0 && open.length === 0) return [];
  const names = system === undefined ? open.flatMap(({ systems = [] }) => systems) : [system];
  return [...new Set(names)].flatMap((name) => whyNoWorkload(name) ?? []);
}

/** Applies where the campaign, and not the user, chose the workloads. */
function skippedWorkloads(listed: readonly Matrix[] | undefined, overrides: CampaignOverrides): string[] {
  const entries = listed ?? [withRunSettings({}, overrides.settings)];
  const open = entries.filter(leavesWorkloadsOpen);
  return open.flatMap(({ systems = [], options, isolation }) =>
    (overrides.system === undefined ? systems : [overrides.system]).flatMap((name) => {
      const system = systemNamed(name);
      const excluded = excludedWorkloads({ system, options, isolation: overrides.isolation ?? isolation });
      return excluded.map(({ reason }) => `skipped for ${system.name}: ${reason}`);
    }),
  );
}

function ignoredSettings(plans: readonly JobPlan[], { settings = {} }: CampaignOverrides): string[] {
  const onlyForRuns = flagsOf({ settings }).filter(([flag]) => flag !== '--option');
  const warnings = plans.flatMap((plan) => {
    if (!isRun(plan)) return onlyForRuns.map(([flag]) => `${flag} is ignored for ${plan.workload.name}`);
    if (settings.nodes === undefined || settings.nodes === plan.nodes.length) return [];
    const sizes = clusterSizes(plan.system.processes) ?? [];
    if (sizes.length > 1)
      return `--nodes: system '${plan.system.name}' has the sizes ${sizes.join(', ')}, so it gets ${plan.nodes.length} nodes`;
    return `--nodes is ignored: system '${plan.system.name}' defines ${counted(plan.nodes.length, 'node')}`;
  });
  return [...new Set(warnings)];
}

/** Approximate time to start a cluster, wait for recovery and check the history, regardless of the load. */
const runOverheadMs = 8_000;

const expectedMs = ({ plan }: PlannedRun): number => loadMsOf(plan) + runOverheadMs;

function* withPlaces(entries: Iterable<Entry>, defaultJobs: PlannedRun['jobs']): Generator<PlannedRun> {
  const counts = new Map<string, number>();
  let place = 0;
  for (const { plans, jobs = defaultJobs, drawn } of entries)
    for (const plan of plans) {
      const label = !isRun(plan) && plan.label;
      const cell = JSON.stringify([plan.system.name, plan.workload.name, walkIn(plan.nemesis) ?? plan.nemesis, label]);
      const repetition = (counts.get(cell) ?? 0) + 1;
      counts.set(cell, repetition);
      yield { plan, place: place++, repetition, jobs, drawn };
    }
}

type Source = Iterable<{ readonly matrix: Matrix; readonly drawn?: DefaultRun }>;

function* repeated(matrices: readonly Matrix[]): Source {
  for (;;) yield* matrices.map((matrix) => ({ matrix }));
}

function* fittedRuns(overrides: CampaignOverrides, seed: number, pace: Pace | undefined): Source {
  for (const run of searchRuns(overrides, seed)) {
    const drawn = fitToPace(run, pace, overrides);
    yield { matrix: matrixOf(drawn, overrides), drawn };
  }
}

/** Seeds count up throughout, so that no run is repeated. */
function* expandEach(source: Source, firstSeed: number, overrides: CampaignOverrides): Generator<Entry> {
  let seed = firstSeed;
  for (const { matrix, drawn } of source) {
    const plans = plansOf(matrix, seed, overrides);
    seed += plans.length;
    yield { plans, jobs: matrix.jobs, drawn };
  }
}

/** Prefixes usage errors with the campaign file's path, and names the field instead of the flag. */
function withFileContext<Result>(
  file: string | undefined,
  { settings }: CampaignOverrides,
  work: () => Result,
): Result {
  try {
    return work();
  } catch (error) {
    if (file === undefined || !(error instanceof UsageError)) throw error;
    // The invalid value may come from either.
    if (settings !== undefined)
      throw new UsageError(`${file} with ${flagsOf({ settings }).flat().join(' ')}: ${error.message}`, {
        cause: error,
      });
    throw new UsageError(`${file}: ${error.message.replace(/^--/, '')}`, { cause: error });
  }
}

/** The command that repeats the whole campaign, even when this is one shard of it. */
function commandFor(
  file: string | undefined,
  matrices: readonly Matrix[],
  firstSeed: number,
  overrides: CampaignOverrides,
): string[] {
  const hasOwnSeed = overrides.seed === undefined && matrices[0]?.seed !== undefined;
  const seed = hasOwnSeed || matrices.length === 0 ? undefined : firstSeed;
  const files = file === undefined ? [] : [file];
  return ['npx', 'faultline', 'campaign', ...files, ...flagsOf({ ...overrides, seed }).flat(), ...configArguments()];
}

function flagsOf({ settings = {}, ...overrides }: CampaignOverrides): (readonly [flag: string, value: string])[] {
  const values = {
    '--system': overrides.system,
    '--environment': overrides.environment,
    '--network': settings.network,
    '--workload': settings.workloads,
    '--nemesis': settings.nemeses,
    '--nodes': settings.nodes,
    '--concurrency': settings.concurrency,
    '--rate': settings.rate,
    '--time-limit': settings['time-limit'],
    '--speed': settings.speed,
    '--failover': settings.failover,
    '--ready-within': settings['ready-within'],
    '--bug': settings.bugs,
    '--option': Object.entries(withoutSecrets(settings.options ?? {})).map(([name, value]) => `${name}=${value}`),
    '--isolation': overrides.isolation,
    '--request-timeout': overrides.requestTimeout,
    '--progress-within': overrides.progressWithin,
    '--seed': overrides.seed,
  };
  return Object.entries(values).flatMap(([flag, given = []]) =>
    [given].flat().map((value) => [flag, String(value)] as const),
  );
}

/** A short hash that identifies the list of runs. */
function digestOf(plans: readonly JobPlan[]): string {
  const digest = createHash('sha256');
  for (const plan of plans) digest.update(`${JSON.stringify(commandOfJob(plan))}\n`);
  return digest.digest('hex').slice(0, 16);
}
