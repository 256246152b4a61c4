/** Turns a plan of races into jobs, and a job back into a plan. */

import type { RaceUnit } from '../../../run/jobs/job.ts';
import { configArguments } from '../../../config/in-use.ts';
import { withoutSecrets } from '../../../config/secret-options.ts';
import { outlivesRun } from '../../../environments/catalogue.ts';
import { commandOf, type RunPlan } from '../../../run/plan.ts';
import { defined } from '../../../support/defined.ts';
import { digestOfSource, type RecordingRequest } from '../race/derive/record/source.ts';
import type { RacePlan, RaceRequest } from '../race/plan.ts';
import type { Selection } from '../race/session.ts';

/** It has the fields by which a campaign lists a run. */
export interface RaceJob extends Pick<RunPlan, 'system' | 'nemesis' | 'environment' | 'nodes' | 'seed' | 'bugs'> {
  readonly workload: { readonly name: 'races' };
  readonly races: RacePlan;
  readonly request: RaceUnit['request'];
}

export type JobPlan = RunPlan | RaceJob;

export function jobOf(races: RacePlan, selection: Selection, recording: RecordingRequest = {}): RaceJob {
  const { system, nodes } = races.cluster;
  const { faults, timeLimitMs, ...settings } = races.settings;
  const { origin, ignore = [], accept = [], accepted = [], acceptAll, disable = [] } = recording;
  const rules = { ignore, accept, accepted, disable, ...(acceptAll && { acceptAll }) };
  const nemesis = faults.join(',') || 'none';
  const request: RaceUnit['request'] = {
    ...settings,
    workload: 'races',
    nemesis,
    seed: 0,
    nodes: nodes.length,
    timeLimit: `${timeLimitMs / 1000}s`,
    ...selection,
    ...(races.audit && { derived: { source: digestOfSource(recording), origin, ...rules } }),
  };
  const { environment } = settings;
  return { races, request, system, workload: { name: 'races' }, nemesis, environment, nodes, seed: 0, bugs: [] };
}

/** A job only identifies its recording, which must be one of this process. @throws Error if it is not */
export function raceRequestOf(job: RaceUnit['request'], own: RecordingRequest): RaceRequest {
  const { workload: _, seed: _seed, nodes: _nodes, race: _race, part: _part, derived, ...request } = job;
  if (derived === undefined) return request;
  const { source, ...rest } = derived;
  const offered = [{ fromRequests: true }, { record: own.record }, { har: own.har }];
  const recording = offered.find((one) => digestOfSource(one) === source);
  if (recording !== undefined) return { ...request, recording: { ...rest, ...recording } };
  throw new Error('a job carries no command or file: start faultline worker with the same --record or --har');
}

/** Why two copies of the system would disturb each other. Even on separate databases, a server's locks may be shared. */
export function whyOneCopy({ environment, system }: Pick<JobPlan, 'environment' | 'system'>): string | undefined {
  if (outlivesRun(environment)) return 'copies of a Compose project may share ports and volumes';
  const shared = system.topology?.roles.find((role) => (role.endpoint ?? role.createDatabase) !== undefined);
  return shared && `copies of the application would share the existing server of role '${shared.name}'`;
}

/** The command that repeats a run or a listed race. */
export function commandOfJob(plan: JobPlan): string[] {
  if (!('races' in plan)) return commandOf(plan);
  const { race, system, nemesis, environment, preemptions, timeLimit, requestTimeout, options } = plan.request;
  const timeout = requestTimeout === undefined ? [] : ['--request-timeout', requestTimeout];
  const where = ['--system', system, '--environment', environment];
  const search = ['--nemesis', nemesis, '--preemptions', `${preemptions}`, '--time-limit', timeLimit, ...timeout];
  const assignments = Object.entries(withoutSecrets(options)).flatMap((option) => ['--option', option.join('=')]);
  const name = defined(race, 'a campaign has only listed races');
  return ['npx', 'faultline', 'race', name, ...where, ...search, ...assignments, ...configArguments()];
}
