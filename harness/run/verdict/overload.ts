import type { CoverageCheck } from '../../store/conditions.ts';
import { condition } from '../../store/conditions.ts';
import type { HostObservations } from '../../store/observations.ts';
import { count, duration } from '../../support/format.ts';
import { nsPerMs } from '../../support/time.ts';
import { type Interval, lengthOf } from '../availability/periods.ts';
import { defaults } from '../plan.ts';
import { busyShareOf, describeQuota, samplesIn, saturatedShare, sumOfSamples } from './host-load.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';

/** Users request very high rates to get maximum throughput, so this rate is sufficient regardless of the request. */
const enoughPerSecond = 100;

/** States an overload or a low rate. Neither is a doubt, since the other `checks` count what was tested. */
export function rateFigures(recordedRun: RecordedRun, checks: readonly CoverageCheck[]): CoverageCheck[] {
  if (checks.some(({ cause }) => cause === 'overload')) return [];
  const lacksCoverage = checks.some(({ ok }) => !ok);
  const overload = overloadIn(recordedRun, lacksCoverage);
  if (overload !== undefined) return [overload];
  const { rate = 0, opsPerSecond } = recordedRun.run;
  if (rate === defaults.rate || opsPerSecond >= Math.min(rate / 10, enoughPerSecond)) return [];
  const what = `achieved ${count(Math.round(opsPerSecond))} of the requested ${count(rate)} operations per second`;
  return [{ ...condition('rate'), ok: true, what }];
}

export const isOverloaded = (recordedRun: RecordedRun): boolean => overloadIn(recordedRun, true) !== undefined;

function overloadIn({ run, observations }: RecordedRun, lacksCoverage: boolean): CoverageCheck | undefined {
  const { rate = 0, concurrency, opsPerSecond } = run;
  const load = phaseOf(run, 'load');
  const host = load && observations.host && hostLoadIn(observations.host, load);
  const hasFaults = run.faults.length > 0;
  return host && overloadCheck({ host, rate, concurrency, opsPerSecond, hasFaults, lacksCoverage });
}

/** How the machine coped with the load of a run in real time. Shares are from 0 to 1. */
export interface HostLoad {
  readonly durationMs: number;
  /** How late the harness's timers fired on average. */
  readonly meanDelayMs: number;
  readonly maxDelayMs: number;
  /** The sum of the delays that were too long to catch up on. */
  readonly stalledMs: number;
  /** The share of the time in which the event loop was not waiting for events. */
  readonly loopBusyShare: number;
  /** The harness's CPU time, as a share of one core. */
  readonly harnessCpuShare: number;
  /** The share of the time of all cores that was not idle. */
  readonly hostCpuShare: number;
  /** The CPU quota, if it throttled the run for much of the time. */
  readonly bindingQuota?: number | undefined;
  readonly isSelfPaced: boolean;
}

export function hostLoadIn(host: HostObservations, load: Interval): HostLoad {
  const total = sumOfSamples(samplesIn(host, load));
  const durationMs = Math.max(1, lengthOf(total) / nsPerMs);
  return {
    durationMs,
    meanDelayMs: total.delayMs / Math.max(1, total.ticks),
    maxDelayMs: total.maxDelayMs,
    stalledMs: total.stalledMs,
    loopBusyShare: Math.min(1, total.loopBusyMs / durationMs),
    harnessCpuShare: total.harnessCpuMs / durationMs,
    hostCpuShare: busyShareOf(total),
    bindingQuota: total.throttledMs > maxStalledShare * durationMs ? host.quotaCores : undefined,
    isSelfPaced: host.isSelfPaced,
  };
}

export interface MeasuredLoad {
  readonly host: HostLoad;
  /** In operations per second. */
  readonly rate: number;
  readonly opsPerSecond: number;
  readonly concurrency: number;
  readonly hasFaults: boolean;
  /** A condition for a pass is unmet. */
  readonly lacksCoverage?: boolean;
}

const minRateShare = 0.8;
/** A request and its response wake the client and the server, and usually another server. */
const wakeupsPerOperation = 4;
const maxStalledShare = 0.2;
const minStalledMs = 500;
const maxSingleDelayMs = 2000;

/**
 * Reports that the machine could not keep the rate, or that the harness was badly delayed. A low rate alone shows neither,
 * because a slow system and faults cause it too.
 */
export function overloadCheck(load: MeasuredLoad): CoverageCheck | undefined {
  const { host, rate, opsPerSecond } = load;
  const bottleneck = isBehind(load) ? bottleneckOf(load) : undefined;
  const achieved = `achieved ${count(Math.round(opsPerSecond))} of ${count(rate)} operations per second`;
  const what =
    bottleneck === undefined
      ? (stallsOf(host) ?? saturationOf(load))
      : `the machine could not keep the requested rate: ${achieved}, and ${bottleneck}`;
  return what === undefined ? undefined : { ...condition('rate'), ok: true, what, cause: 'overload' };
}

/** Arrivals are a Poisson process, so their number may be three standard deviations lower by chance. */
function isBehind({ host, rate, opsPerSecond }: MeasuredLoad): boolean {
  const seconds = host.durationMs / 1000;
  const expected = rate * seconds;
  return (
    !host.isSelfPaced && opsPerSecond * seconds < Math.min(minRateShare * expected, expected - 3 * Math.sqrt(expected))
  );
}

function bottleneckOf({ host, opsPerSecond, concurrency, hasFaults }: MeasuredLoad): string | undefined {
  if (host.bindingQuota !== undefined) return `${describeQuota(host.bindingQuota)} throttled the run`;
  const isHostSaturated = host.hostCpuShare >= saturatedShare;
  // A synchronous client that waits for a slow system also keeps the event loop busy, but uses no CPU.
  if (host.loopBusyShare >= saturatedShare && (isHostSaturated || host.harnessCpuShare >= 0.5))
    return `the harness's event loop was busy ${percent(host.loopBusyShare)} of the time`;
  // A saturated machine is not the cause if the clients mostly wait for something else.
  const msPerOperation = (1000 * concurrency) / opsPerSecond;
  const isCause = host.meanDelayMs * wakeupsPerOperation >= msPerOperation || (!hasFaults && host.loopBusyShare >= 0.5);
  return isHostSaturated && isCause ? `its CPUs were ${percent(host.hostCpuShare)} busy` : undefined;
}

function stallsOf({ stalledMs, maxDelayMs, durationMs }: HostLoad): string | undefined {
  if (maxDelayMs < maxSingleDelayMs && stalledMs < Math.max(minStalledMs, maxStalledShare * durationMs))
    return undefined;
  return `the harness's event loop was stalled for ${percent(stalledMs / durationMs)} of the load, for up to ${formatMs(maxDelayMs)} at a time`;
}

/** A saturated machine can keep the rate, and still delay the probes of a fault or the restart of a node. */
function saturationOf({ host, lacksCoverage }: MeasuredLoad): string | undefined {
  if (!lacksCoverage) return undefined;
  if (host.bindingQuota !== undefined) return `${describeQuota(host.bindingQuota)} throttled the run`;
  return host.hostCpuShare >= saturatedShare
    ? `the machine's CPUs were ${percent(host.hostCpuShare)} busy during the load`
    : undefined;
}

const percent = (share: number): string => `${Math.round(share * 100)}%`;

const formatMs = (ms: number): string => duration(Math.round(ms * nsPerMs));
