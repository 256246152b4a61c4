/** Adapts a run of the search to the measured pace of its system. Pure. The user's flags override the result. */

import { walkBaseFaults, walkName } from '../../../nemesis/fault-list.ts';
import { resizeName } from '../../../nemesis/faults/resize.ts';
import { readyTimeoutMs } from '../../environments/catalogue.ts';
import { rateShareOf } from '../../run/companions/plans.ts';
import { defaults } from '../../run/plan.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { exclusionOf } from '../../workloads/exclusions.ts';
import { fitToSystem } from '../../workloads/fit-to-system.ts';
import type { CampaignOverrides } from '../planning/campaign-file.ts';
import { type DefaultRun, isWalk, setupOf, timeLimitMsOf } from '../planning/default-matrix.ts';
import { contextOf } from '../planning/drawn-run.ts';
import { affordableSpeed } from './choose-speed.ts';
import { durationAt } from './estimate.ts';
import { isBlind, networkOf, type Pace, trialNodes } from './pace.ts';

/** In real time. A client must be able to use a lock, and to renew it. */
const minLeaseMs = 250;
/** A run that is made longer keeps its number of operations, down to this rate. */
const minStretchedRate = 15;
/** A run of a system that cannot keep the rate still has this many. In the opening, each workload does. */
const minOperations = { walk: 600, other: 600, basic: 180, calm: 50 };
/** The highest rate of a single workload. */
const usualMaxRate = 150;
/** How many failovers fit into a run: a step of a walk takes about three, and deposing a leader about two. */
const failoversPerRun = { walk: 16, other: 6, basic: 3, calm: 0 };

const inSeconds = (ms: number): string => `${Math.ceil(ms / 1000)}s`;

/** Each node may exchange heartbeats with every other, so a larger cluster than the trial's cannot afford its speed. */
function affordableSpeedOf(
  { system, workload, nodes }: DefaultRun,
  fast: TrialResult,
  overrides: CampaignOverrides,
): number {
  const measured = setupOf(overrides, workload, trialNodes).nodes;
  if (system.topology !== undefined || nodes <= measured) return Infinity;
  return affordableSpeed(fast) * (measured / nodes) ** 2;
}

function speedOf(run: DefaultRun, { base, fast }: Pace, overrides: CampaignOverrides): number {
  if (fast === undefined || run.keepsSpeed) return base.speed;
  if (exclusionOf({ kind: 'fast-clocks' }, contextOf(run)) !== undefined) return base.speed;
  const { leaseMs = Infinity } = fitToSystem(run.system, workloadNamed(run.workload));
  const maxSpeed = Math.min(leaseMs / minLeaseMs, affordableSpeedOf(run, fast, overrides));
  return Math.max(1, Math.min(fast.speed, Math.floor(maxSpeed)));
}

/** A walk needs one of the faults that its steps are made of. */
function withoutBlindFaults(run: DefaultRun, { base: { blind = [] } }: Pace): DefaultRun {
  const rest = run.faults.filter(({ name }) => !isBlind(name, blind));
  if (rest[0]?.name === resizeName && isBlind('partition', blind))
    return { ...run, faults: [{ name: resizeName, variant: 'restarts' }] };
  if (rest.length === run.faults.length) return run;
  const canWalk = rest.some(({ name }) => walkBaseFaults.includes(name));
  return { ...run, faults: rest.filter(({ name }) => canWalk || name !== walkName) };
}

const leastShareOf = ({ companions = [] }: DefaultRun): number =>
  companions.length === 0 ? 1 : rateShareOf(companions.length);

/** For the main workload. Infinite if the trials give no reason for a limit. */
function maxRateOf(run: DefaultRun, { base, fast }: Pace, speed: number): number {
  // Half, because faults take nodes away, and other runs take CPU time.
  const measured = Math.min(base.maxRate ?? Infinity, (speed > 1 && fast?.maxRate) || Infinity) / 2;
  const { length: companions } = run.companions ?? [];
  if (companions === 0) return Math.max(1, Math.floor(measured));
  // Together they send more than a trial did. Even a server that executes one request at a time sustains this.
  const safe = Math.max(usualMaxRate, 1000 / (base.latencyMs ?? 0));
  return Math.max(1, Math.floor(Math.min(measured, safe) / (1 + companions * leastShareOf(run))));
}

export function fitToPace(drawn: DefaultRun, pace: Pace | undefined, overrides: CampaignOverrides): DefaultRun {
  if (pace === undefined) return drawn;
  const { settings } = overrides;
  const run = withoutBlindFaults(drawn, pace);
  const { system, environment = defaults.environment } = run;
  const speed = speedOf(run, pace, overrides);
  const failoverMs = durationAt(speed, 'failoverMs', pace);
  const restartMs = durationAt(speed, 'restartMs', pace);
  // Several runs share the machine, and an election can need several rounds.
  const readyMs = 3 * (Math.max(durationAt(speed, 'startMs', pace), restartMs) + failoverMs);
  const timeoutMs = 3 * (pace.base.latencyMs ?? 0);
  const needsTimeout = system.requestTimeoutMs === undefined && timeoutMs > workloadNamed(run.workload).timeoutMs;
  const timing = {
    ...(speed > 1 && { speed }),
    ...(failoverMs > 0 && { failover: `${Number(((failoverMs * speed) / 1000).toPrecision(2))}s` }),
    ...(readyMs > readyTimeoutMs(system, environment) && { 'ready-within': inSeconds(readyMs) }),
    ...(needsTimeout && { 'request-timeout': inSeconds(timeoutMs) }),
  };

  const { rate: usualRate = defaults.rate } = run.load;
  const usualMs = timeLimitMsOf(run);
  const maxRate = maxRateOf(run, pace, speed);
  const sized = run.isFailover ? withHold(run, 3 * failoverMs) : run;
  const kind = isWalk(run) ? 'walk' : run.purpose === 'calm' || run.purpose === 'basic' ? run.purpose : 'other';
  const neededMs = Math.max(
    failoversPerRun[kind] * failoverMs + (kind === 'walk' ? 4 * restartMs : 0),
    (1000 * minOperations[kind]) / (maxRate * (kind === 'walk' ? 1 : leastShareOf(run))),
  );
  const isStretched = neededMs > usualMs && !run.isFailover && settings?.['time-limit'] === undefined;
  const stretchedRate =
    isStretched && (kind === 'walk' || kind === 'other')
      ? Math.max(minStretchedRate, Math.round((usualRate * usualMs) / neededMs))
      : Infinity;
  const rate = settings?.rate ?? Math.min(usualRate, maxRate, stretchedRate);
  const load = {
    ...sized.load,
    ...timing,
    ...networkOf(pace.base),
    ...(isStretched && { 'time-limit': inSeconds(neededMs) }),
    ...run.clientsFor?.(rate),
    rate,
  };
  return { ...sized, load, options: { ...valueOptions(run, pace), ...run.options } };
}

function valueOptions({ padsValues }: DefaultRun, { base, fast }: Pace): Record<string, string> {
  const valueBytes = Math.min(base.valueBytes ?? 0, fast?.valueBytes ?? Infinity);
  return padsValues && valueBytes > 0 ? { 'value-bytes': String(valueBytes) } : {};
}

/** A declared bound already says how long the leader must stay down. */
function withHold(run: DefaultRun, minMs: number): DefaultRun {
  const [fault] = run.faults;
  const seconds = Math.ceil(minMs / 1000);
  if (fault === undefined || run.system.health.progress?.isDeclared || seconds <= (fault.seconds ?? 0)) return run;
  return { ...run, faults: [{ ...fault, seconds }], load: { ...run.load, 'time-limit': `${seconds + 4}s` } };
}
