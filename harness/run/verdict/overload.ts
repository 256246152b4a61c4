import { type CoverageCheck, rateCheck } from '../../store/run-record.ts';
import { count, duration } from '../../support/format.ts';
import { nsPerMs } from '../../support/time.ts';
import type { HostLoad } from '../host-load.ts';

export interface MeasuredLoad {
  readonly host: HostLoad;
  /** In operations per second. */
  readonly rate: number;
  readonly opsPerSecond: number;
  readonly concurrency: number;
  readonly hasFaults: boolean;
  /** A condition for a pass is unmet. */
  readonly lacksEvidence?: boolean;
}

const minRateShare = 0.8;
const saturatedShare = 0.9;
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
  return what === undefined ? undefined : { name: rateCheck, ok: true, weak: true, what, cause: 'overload' };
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
const saturationOf = ({ host, lacksEvidence }: MeasuredLoad): string | undefined =>
  lacksEvidence && host.hostCpuShare >= saturatedShare
    ? `the machine's CPUs were ${percent(host.hostCpuShare)} busy during the load`
    : undefined;

const percent = (share: number): string => `${Math.round(share * 100)}%`;

const formatMs = (ms: number): string => duration(Math.round(ms * nsPerMs));
