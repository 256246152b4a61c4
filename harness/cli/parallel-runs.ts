import { availableParallelism } from 'node:os';
import { isExclusive, type JobPlan } from '../campaign/planning/job-plan.ts';
import { clustersThatFit } from '../support/host.ts';
import { atLeastOne } from '../support/units.ts';
import { type Args, number, warn } from './command.ts';
import { remoteExecution } from './execution.ts';

/** The number of runs that this machine executes at once. Warns if it differs from `--jobs`. */
export function parallelRuns(args: Args, byDefault: number, plans: readonly JobPlan[], total = plans.length): number {
  const jobs = jobsThatFit(number(args, 'jobs') ?? byDefault, plans);
  if (remoteExecution(args) === undefined) warnAboutJobs(number(args, 'jobs'), jobs, plans, total);
  return jobs;
}

/** @throws UsageError */
export const threadsOf = (args: Args): number => atLeastOne(number(args, 'jobs') ?? availableParallelism(), '--jobs');

const jobsThatFit = (jobs: number, plans: readonly JobPlan[]): number =>
  Math.min(Math.max(1, Math.floor(jobs)), clustersThatFit(Math.max(...plans.map(({ nodes }) => nodes.length))));

function warnAboutJobs(given: number | undefined, used: number, plans: readonly JobPlan[], total: number): void {
  if (given === undefined) return;
  if (given > 1 && plans.every(isExclusive))
    warn('--jobs is ignored: runs on an existing cluster execute one at a time');
  else if (!Number.isInteger(given) || given < 1) warn(`--jobs: expected a whole number of at least 1; using ${used}`);
  else if (used < Math.min(given, total)) warn(`--jobs is reduced to ${used}: no more clusters fit into memory`);
}
