/** What the samples of the host show about an interval of a run. */
import type { HostObservations, HostSample } from '../../store/observations.ts';
import { nsPerMs } from '../../support/time.ts';
import { type Interval, lengthOf } from '../availability/periods.ts';

export const saturatedShare = 0.9;

export const samplesIn = ({ samples }: HostObservations, { fromNs, toNs }: Interval): HostSample[] =>
  samples.filter((sample) => sample.toNs > fromNs && sample.fromNs < toNs);

/** Merges consecutive samples. */
export function sumOfSamples(samples: readonly HostSample[]): HostSample {
  const sum = (field: Exclude<keyof HostSample, 'cpuWaitMs'>): number =>
    samples.reduce((total, sample) => total + sample[field], 0);
  const cpuWaitMs: Record<string, number> = {};
  for (const sample of samples)
    for (const [node, ms] of Object.entries(sample.cpuWaitMs)) cpuWaitMs[node] = (cpuWaitMs[node] ?? 0) + ms;
  return {
    fromNs: samples[0]?.fromNs ?? 0,
    toNs: samples.at(-1)?.toNs ?? 0,
    ticks: sum('ticks'),
    delayMs: sum('delayMs'),
    maxDelayMs: Math.max(0, ...samples.map(({ maxDelayMs }) => maxDelayMs)),
    stalledMs: sum('stalledMs'),
    loopBusyMs: sum('loopBusyMs'),
    harnessCpuMs: sum('harnessCpuMs'),
    hostBusyMs: sum('hostBusyMs'),
    hostIdleMs: sum('hostIdleMs'),
    throttledMs: sum('throttledMs'),
    oomKills: sum('oomKills'),
    cpuWaitMs,
  };
}

export const busyShareOf = ({ hostBusyMs, hostIdleMs }: HostSample): number =>
  hostBusyMs / Math.max(1, hostBusyMs + hostIdleMs);

export const describeQuota = (cores: number): string => `a CPU quota of ${Number(cores.toFixed(2))} cores`;

export interface LostTime {
  readonly ms: number;
  /** The main reason, to be followed by a duration. */
  readonly cause: string;
}

/**
 * The time in which the host kept these nodes or the clients from working. Busy CPUs alone count only for a node whose
 * own waits are unknown.
 */
export function lostTimeIn(host: HostObservations, interval: Interval, nodes: readonly string[]): LostTime {
  const losses = samplesIn(host, interval).map((sample) => {
    const sampleMs = lengthOf(sample) / nsPerMs;
    const waits = nodes.flatMap((node) => sample.cpuWaitMs[node] ?? []);
    return {
      throttled: Math.min(sampleMs, sample.throttledMs),
      waited: Math.max(0, ...waits),
      stalled: sample.stalledMs,
      busy: waits.length < nodes.length && busyShareOf(sample) >= saturatedShare ? sampleMs : 0,
    };
  });
  const totalOf = (cause: keyof (typeof losses)[number]): number => losses.reduce((sum, loss) => sum + loss[cause], 0);
  const totalMs = losses.reduce((sum, loss) => sum + Math.max(...Object.values(loss)), 0);
  const ms = Math.min(totalMs, lengthOf(interval) / nsPerMs);
  // Throttling causes the other symptoms too.
  if (host.quotaCores !== undefined && 3 * totalOf('throttled') >= ms)
    return { ms, cause: `${describeQuota(host.quotaCores)} throttled the run` };
  if (2 * totalOf('stalled') >= ms) return { ms, cause: 'the harness was stalled' };
  return { ms, cause: totalOf('waited') > totalOf('busy') ? 'nodes waited for a CPU' : 'the machine was overloaded' };
}
