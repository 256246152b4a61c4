import type { CoverageCheck } from '../../store/conditions.ts';
import { condition } from '../../store/conditions.ts';
import type { HostSample } from '../../store/observations.ts';
import type { RunRecord } from '../../store/run-record.ts';
import { count, duration } from '../../support/format.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import { lengthOf } from '../availability/periods.ts';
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

export function overloadIn(
  { run, observations: { host } }: RecordedRun,
  lacksCoverage: boolean,
): CoverageCheck | undefined {
  const load = phaseOf(run, 'load');
  if (load === undefined || host === undefined) return undefined;
  const total = sumOfSamples(samplesIn(host, load));
  const { rate = 0, opsPerSecond } = run;
  const quota = timeShare(total.throttledMs, total) > maxStalledShare ? host.quotaCores : undefined;
  const throttling = quota === undefined ? undefined : `${describeQuota(quota)} throttled the run`;
  // A low rate alone shows no overload, because a slow system and faults cause it too.
  const bottleneck = !host.isSelfPaced && isBehind(run, total) ? (throttling ?? bottleneckOf(run, total)) : undefined;
  const achieved = `achieved ${count(Math.round(opsPerSecond))} of ${count(rate)} operations per second`;
  // A saturated machine can keep the rate, and still delay the probes of a fault or the restart of a node.
  const what =
    bottleneck === undefined
      ? (stallsOf(total) ?? (lacksCoverage ? (throttling ?? saturationOf(total)) : undefined))
      : `the machine could not keep the requested rate: ${achieved}, and ${bottleneck}`;
  return what === undefined ? undefined : { ...condition('rate'), ok: true, what, cause: 'overload' };
}

const timeShare = (ms: number, total: HostSample): number => ms / Math.max(1, lengthOf(total) / nsPerMs);

const minRateShare = 0.8;
/** A request and its response wake the client and the server, and usually another server. */
const wakeupsPerOperation = 4;
const maxStalledShare = 0.2;
const minStalledMs = 500;
const maxSingleDelayMs = 2000;

/** Arrivals are a Poisson process, so their number may be three standard deviations lower by chance. */
function isBehind({ rate = 0, opsPerSecond }: RunRecord, total: HostSample): boolean {
  const seconds = lengthOf(total) / nsPerSecond;
  const expected = rate * seconds;
  return opsPerSecond * seconds < Math.min(minRateShare * expected, expected - 3 * Math.sqrt(expected));
}

function bottleneckOf({ opsPerSecond, concurrency, faults }: RunRecord, total: HostSample): string | undefined {
  const isHostSaturated = busyShareOf(total) >= saturatedShare;
  const loopShare = Math.min(1, timeShare(total.loopBusyMs, total));
  // A synchronous client that waits for a slow system also keeps the event loop busy, but uses no CPU.
  if (loopShare >= saturatedShare && (isHostSaturated || timeShare(total.harnessCpuMs, total) >= 0.5))
    return `the harness's event loop was busy ${percent(loopShare)} of the time`;
  // A saturated machine is not the cause if the clients mostly wait for something else.
  const msPerOperation = (1000 * concurrency) / opsPerSecond;
  const meanDelayMs = total.delayMs / Math.max(1, total.ticks);
  const isCause = meanDelayMs * wakeupsPerOperation >= msPerOperation || (faults.length === 0 && loopShare >= 0.5);
  return isHostSaturated && isCause ? `its CPUs were ${percent(busyShareOf(total))} busy` : undefined;
}

function stallsOf(total: HostSample): string | undefined {
  const { stalledMs, maxDelayMs } = total;
  const share = timeShare(stalledMs, total);
  if (maxDelayMs < maxSingleDelayMs && (stalledMs < minStalledMs || share < maxStalledShare)) return undefined;
  return `the harness's event loop was stalled for ${percent(share)} of the load, for up to ${formatMs(maxDelayMs)} at a time`;
}

const saturationOf = (total: HostSample): string | undefined =>
  busyShareOf(total) >= saturatedShare
    ? `the machine's CPUs were ${percent(busyShareOf(total))} busy during the load`
    : undefined;

const percent = (share: number): string => `${Math.round(share * 100)}%`;

const formatMs = (ms: number): string => duration(Math.round(ms * nsPerMs));
