/** What an executor is given for a race, and what it returns. */
import { outlivesRun } from '../../../environments/catalogue.ts';
import type { JobResult, UnitRequest, WorkUnit } from '../../../run/jobs/job.ts';
import type { RunPlan } from '../../../run/plan.ts';
import type { RaceRecord } from '../../../store/race-record.ts';
import { digestOfSource, type RecordingRequest } from '../race/derive/record/source.ts';
import type { RaceRequest } from '../race/plan.ts';
import type { Selection } from '../race/session.ts';

/** For `source`, see `digestOfSource`. */
type Derivation = Pick<RecordingRequest, 'origin' | 'ignore' | 'accept' | 'accepted' | 'acceptAll' | 'disable'> & {
  readonly source: string;
};

/** One listed race, or a part of the races of a recording. */
export interface RaceUnit extends WorkUnit {
  readonly kind: 'race';
  readonly request: UnitRequest & Omit<RaceRequest, 'recording'> & Selection & { readonly derived?: Derivation };
}

export type RaceResult = JobResult<{ readonly kind: 'races'; readonly record: RaceRecord; readonly dir?: string }>;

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
export function whyOneCopy({ environment, system }: Pick<RunPlan, 'environment' | 'system'>): string | undefined {
  if (outlivesRun(environment)) return 'copies of a Compose project may share ports and volumes';
  const shared = system.topology?.roles.find((role) => (role.endpoint ?? role.createDatabase) !== undefined);
  return shared && `copies of the application would share the existing server of role '${shared.name}'`;
}
