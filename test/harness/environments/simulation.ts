import { type SimulatedRun, type SimulationOptions, simulatedRun } from '../../../harness/campaign/simulate/one-run.ts';
import type { RunRequest } from '../../../harness/run/plan.ts';

const defaults: RunRequest = {
  system: 'raft-kv',
  workload: 'register',
  nemesis: 'none',
  environment: 'simulated',
  nodes: 5,
  concurrency: '2n',
  rate: 200,
  timeLimit: '10s',
  seed: 1,
  bugs: [],
  options: {},
};

/** Simulates a run of a small cluster, with defaults for unspecified fields. */
export const simulate = (request: Partial<RunRequest>, options?: SimulationOptions): Promise<SimulatedRun> =>
  simulatedRun({ ...defaults, ...request }, options);
