/** The races that an entry of a campaign file lists. */
import type { CampaignOverrides, Matrix } from '../../../campaign/planning/campaign-file.ts';
import { defaultSystem } from '../../../config/default-system.ts';
import { UsageError } from '../../../support/errors.ts';
import { planRaces, raceDefaults } from '../race/plan.ts';
import { jobOf, type RaceJob } from './race-job.ts';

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
  'speed',
  'failover',
  'ready-within',
] as const;

/** Systems × nemeses × races. @throws UsageError */
export function racesOf(given: Matrix, overrides: CampaignOverrides): RaceJob[] {
  const { races, preemptions, nemeses = [raceDefaults.nemesis] } = given;
  if (races === undefined) throw new UsageError("'preemptions' needs 'races'");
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
