/** The trials with which a search measures its system, before its first run. */

import { maxFailoverMs } from '../../../nemesis/faults/succession.ts';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import { mayFailOver } from '../../run/availability/needs.ts';
import type { Executor } from '../../run/jobs/job.ts';
import type { RunResult, RunUnit } from '../../run/jobs/run-unit.ts';
import { defaults, plan, type RunRequest } from '../../run/plan.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { defined } from '../../support/defined.ts';
import { durationMs } from '../../support/units.ts';
import { allowsFault, exclusionOf } from '../../workloads/exclusions.ts';
import { hasLeaderAndFollowers } from '../../workloads/fault-obstacles.ts';
import { type FinishedRun, finishedRun } from '../execution/finished-run.ts';
import { type CampaignOverrides, plansOf } from '../planning/campaign-file.ts';
import { matrixOf, setupOf } from '../planning/default-matrix.ts';
import { contextOf, type RunSetup } from '../planning/drawn-run.ts';
import { searchedWorkloads } from '../planning/searched-workloads.ts';
import { chooseSpeed } from './choose-speed.ts';
import { networkOf, type Pace, trialNodes } from './pace.ts';

/** The last three are not injected, but give the nodes the tracer that most runs have. */
const trialFaults = ['partition', 'kill', 'pause', 'power', 'slow-disk', 'clock'];
const trialLoad = { concurrency: '10', rate: 100 };
const trialRequestTimeout = '5s';
/** No further speed is tried once the trials have used this share of the campaign's time. */
const trialShare = 0.25;

function trialSetup(overrides: CampaignOverrides): RunSetup {
  const workload = defined(searchedWorkloads(overrides)[0], 'a search has workloads');
  return { ...setupOf(overrides, workload, trialNodes), canSkipFaults: true };
}

/** The search was made for the default timeouts of the reference systems, and virtual time costs nothing. */
export function needsTrial(overrides: CampaignOverrides): boolean {
  const { system, options, environment = defaults.environment } = trialSetup(overrides);
  return !hasVirtualTime(environment) && (system.simulation === undefined || Object.keys(options).length > 0);
}

interface PaceOptions {
  readonly executor: Pick<Executor<RunUnit, RunResult>, 'run'>;
  readonly signal: AbortSignal;
  /** See `RunRecord.campaign`. */
  readonly campaign: string;
  /** Of the whole campaign. */
  readonly budgetMs: number;
  /** Receives each trial that has a violation or a suspect. */
  onFinding(trial: FinishedRun): Promise<void>;
}

/** Trials are units of work, so a queue runs them on a worker, and a resumed campaign gets the same results. */
export async function measurePace(
  overrides: CampaignOverrides,
  { executor, signal, campaign, budgetMs, onFinding }: PaceOptions,
): Promise<Pace> {
  let spentMs = 0;
  async function execute(request: RunRequest, purpose?: Pick<RunUnit, 'triesSpeed'>): Promise<TrialResult> {
    const done = await executor.run({ kind: 'run', request, campaign, place: 0, isTrial: true, ...purpose }, signal);
    const { result } = done;
    spentMs += done.wallMs;
    if (result.kind === 'trial') return result.trial;
    if (result.kind === 'summary' && result.summary.trial !== undefined) {
      await onFinding(finishedRun(plan(request), done));
      return result.summary.trial;
    }
    return {
      speed: request.speed ?? 1,
      cores: 1,
      problem: result.kind === 'error' ? result.why : 'it was interrupted',
    };
  }
  const setup = trialSetup(overrides);
  const { progress } = setup.system.health;
  const boundMs = progress?.isDeclared ? progress.withinMs?.(setup.options) : undefined;
  const request = firstRequest(setup, overrides, boundMs);
  const base = await execute(request);
  if (request.speed !== undefined || !mayFailOver(setup.system, setup.nodes)) return { base };
  const exclusion = exclusionOf({ kind: 'fast-clocks' }, contextOf(setup));
  if (exclusion !== undefined) return { base, whyNotFaster: exclusion.reason };

  // A cluster that needs longer than at normal speed gains nothing.
  const { failover: _, ...common } = request;
  const limits = { timeLimit: inMs(base.failoverMs ?? 1000), readyWithin: inMs(2 * (base.startMs ?? 0) + 5000) };
  const faster = { ...common, ...limits, ...networkOf(base) };
  return chooseSpeed(base, boundMs, async (speed) =>
    spentMs < trialShare * budgetMs ? execute({ ...faster, speed }, { triesSpeed: true }) : undefined,
  );
}

const inMs = (ms: number): string => `${Math.ceil(ms)}ms`;

function firstRequest(setup: RunSetup, overrides: CampaignOverrides, boundMs = Infinity): RunRequest {
  const { system, nodes } = setup;
  const faults = trialFaults.filter((name) => allowsFault(name, contextOf(setup))).map((name) => ({ name }));
  const [planned] = plansOf(matrixOf({ ...setup, faults, load: trialLoad }, overrides), 0, overrides);
  const { request } = defined(planned, 'the matrix of a trial has one run');
  const timeLimit = overrides.settings?.['time-limit'];
  const waitMs = Math.min(
    maxFailoverMs,
    timeLimit === undefined ? Infinity : 2 * durationMs(timeLimit, '--time-limit'),
  );
  // The first election can take as long as a failover.
  const mayStartSlowly = hasLeaderAndFollowers(system, nodes) && system.processes?.readyWithinMs === undefined;
  return {
    ...(system.requestTimeoutMs === undefined && { requestTimeout: trialRequestTimeout }),
    ...(mayStartSlowly && timeLimit === undefined && { readyWithin: inMs(maxFailoverMs) }),
    ...request,
    timeLimit: inMs(Math.min(waitMs, 2 * boundMs)),
  };
}
