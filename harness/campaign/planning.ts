import { createHash } from 'node:crypto';
import { builtInSystems } from '../config/built-in-systems.ts';
import { referenceSystemNote } from '../config/default-system.ts';
import { configArguments } from '../config/in-use.ts';
import { systemNamed } from '../config/systems.ts';
import { environmentNamed } from '../environments/catalogue.ts';
import { whyNoWorkload } from '../run/no-workload.ts';
import { defaults } from '../run/plan.ts';
import { UsageError } from '../support/errors.ts';
import { workloadsFor } from '../workloads/catalogue.ts';
import { whyUnsuitable } from '../workloads/weak-reads.ts';
import {
  type CampaignOverrides,
  defaultCampaign,
  expandCampaign,
  type Matrix,
  racesOf,
  readCampaignFile,
} from './campaign-file.ts';
import { configCampaign } from './config-campaign.ts';
import { commandOfJob, type JobPlan } from './races/jobs.ts';
import type { CampaignRecord } from './record.ts';
import { itemsOfShard, parseShard } from './shard.ts';

export interface CampaignRequest extends CampaignOverrides {
  /** Defaults to the config file's campaign, or else the default campaign. */
  readonly file: string | undefined;
  /** Unparsed: `2/5`. */
  readonly shard: string | undefined;
  /** The seed of the first run, unless one is specified. */
  readonly freshSeed: number;
}

/** A run and its position in the campaign: see `CampaignRun`. */
export interface PlannedRun {
  readonly plan: JobPlan;
  readonly place: number;
  readonly repetition: number;
}

export interface PlannedCampaign extends Pick<CampaignRecord, 'command' | 'planned' | 'sharding'> {
  /** The runs of this shard. */
  readonly runs: readonly PlannedRun[];
  /** The number of runs at once. With `auto`, it follows the load of the machine. */
  readonly jobs: number | 'auto';
  /** One for each system or workload that is left out. */
  readonly warnings: readonly string[];
}

/** @throws UsageError naming the file and the field */
export function planCampaign({ file, shard, freshSeed, ...overrides }: CampaignRequest): PlannedCampaign {
  const listed = file === undefined ? configCampaign() : readCampaignFile(file);
  const matrices = listed ?? defaultCampaign(overrides);
  const ofRuns = matrices.filter(({ races }) => races === undefined);
  const all = withFileContext(file, () => [
    ...expandCampaign(ofRuns, freshSeed, overrides),
    ...matrices.flatMap((given) => racesOf(given, overrides)),
  ]);
  const warnings = [...systemsWithoutRuns(matrices, overrides), ...skippedWorkloads(listed, overrides)];
  if (all.length === 0) throw new UsageError(['the campaign has no runs', ...warnings].join('; '));
  if (ofRuns.length === 0 && overrides.seed !== undefined) warnings.push('--seed is ignored: races have no seed');
  const namesNoSystem = listed === undefined || ofRuns.some(({ systems }) => systems === undefined);
  const note = overrides.system === undefined && namesNoSystem && referenceSystemNote(defaults.system);
  if (note) warnings.push(note);
  const common = {
    warnings,
    command: commandFor(file, ofRuns, all[0]!.seed, overrides),
    jobs: matrices[0]?.jobs ?? (all.every(sharesNothing) ? 'auto' : 1),
  };
  const runs = withPlaces(all);
  if (shard === undefined) return { ...common, runs, planned: all.length };
  const own = parseShard(shard);
  if (overrides.seed === undefined && ofRuns.length > 0 && ofRuns[0]!.seed === undefined)
    throw new UsageError('--shard: all shards need the same --seed, so that they split the same list of runs');
  const part = itemsOfShard(runs, own, expectedMs);
  const sharding = { of: own.of, here: [own.index], plan: digestOf(all), planned: all.length };
  return { ...common, runs: part, planned: part.length, sharding };
}

/** The user's own local processes may have a fixed port or file, and only the user knows. */
const sharesNothing = ({ request }: JobPlan): boolean =>
  builtInSystems.includes(request.system) || environmentNamed(request.environment).nodes !== 'processes';

function systemsWithoutRuns(matrices: readonly Matrix[], { system }: CampaignOverrides): string[] {
  const open = matrices.filter(({ workloads, races }) => (workloads ?? races) === undefined);
  // The default campaign has a matrix for each workload, so it may have none.
  if (matrices.length > 0 && open.length === 0) return [];
  const names = system === undefined ? open.flatMap(({ systems = [] }) => systems) : [system];
  return [...new Set(names)].flatMap((name) => whyNoWorkload(name) ?? []);
}

/** Applies where the campaign, and not the user, chose the workloads. */
function skippedWorkloads(listed: readonly Matrix[] | undefined, { system }: CampaignOverrides): string[] {
  const open = listed?.filter(({ workloads, races }) => (workloads ?? races) === undefined) ?? [{}];
  const names = open.flatMap(({ systems = [] }: Matrix) => (system === undefined ? systems : [system]));
  return [...new Set(names)].flatMap((name) => {
    const { reads, ...defined } = systemNamed(name);
    return workloadsFor(defined)
      .flatMap((workload) => whyUnsuitable(workload, reads) ?? [])
      .map((why) => `skipped for ${defined.name}: ${why}`);
  });
}

/** Approximate time to start a cluster, wait for recovery and check the history, regardless of the load. */
const runOverheadMs = 8_000;

const expectedMs = ({ plan }: PlannedRun): number => ('races' in plan ? 0 : plan.timeLimitMs) + runOverheadMs;

function withPlaces(plans: readonly JobPlan[]): PlannedRun[] {
  const counts = new Map<string, number>();
  return plans.map((plan, place) => {
    const cell = JSON.stringify([
      plan.system.name,
      plan.workload.name,
      plan.nemesis,
      'races' in plan && plan.request.race,
    ]);
    const repetition = (counts.get(cell) ?? 0) + 1;
    counts.set(cell, repetition);
    return { plan, place, repetition };
  });
}

/** Prefixes usage errors with the campaign file's path, and names the field instead of the flag. */
function withFileContext<Result>(file: string | undefined, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    if (file === undefined || !(error instanceof UsageError)) throw error;
    throw new UsageError(`${file}: ${error.message.replace(/^--/, '')}`, { cause: error });
  }
}

/** The command that repeats the whole campaign, even when this is one shard of it. */
function commandFor(
  file: string | undefined,
  matrices: readonly Matrix[],
  firstSeed: number,
  { seed, system, environment, isolation, requestTimeout, progressWithin }: CampaignOverrides,
): string[] {
  const hasOwnSeed = seed === undefined && matrices[0]?.seed !== undefined;
  return [
    ...['npx', 'faultline', 'campaign'],
    ...(file === undefined ? [] : [file]),
    ...(system === undefined ? [] : ['--system', system]),
    ...(environment === undefined ? [] : ['--environment', environment]),
    ...(isolation === undefined ? [] : ['--isolation', isolation]),
    ...(requestTimeout === undefined ? [] : ['--request-timeout', requestTimeout]),
    ...(progressWithin === undefined ? [] : ['--progress-within', progressWithin]),
    ...(hasOwnSeed || matrices.length === 0 ? [] : ['--seed', String(firstSeed)]),
    ...configArguments(),
  ];
}

/** A short hash that identifies the list of runs. */
function digestOf(plans: readonly JobPlan[]): string {
  const digest = createHash('sha256');
  for (const plan of plans) digest.update(`${JSON.stringify(commandOfJob(plan))}\n`);
  return digest.digest('hex').slice(0, 16);
}
