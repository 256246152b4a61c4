import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import {
  type SimulatedRun,
  type SimulationOptions,
  simulatedRun,
} from '../../../harness/extensions/simulation/seeds/one-run.ts';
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

/** The client events and their times. A replay measures no faults, so its nemesis notes and event indexes differ. */
export const clientHistory = (history: string): string[] =>
  history
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as HistoryEvent)
    .filter(({ process }) => typeof process === 'number')
    .map(({ index: _, ...event }) => JSON.stringify(event));
