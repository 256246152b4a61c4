/** Reads the counters of this machine. */
import { performance } from 'node:perf_hooks';
import { Cgroup } from '../../support/cgroup.ts';
import { cpuTimes } from '../../support/cpu-times.ts';
import { namesIn, textOf } from '../../support/process-scan.ts';
import { nsPerMs } from '../../support/time.ts';
import type { HostGauges } from './host-monitor.ts';

export function hostGauges(): HostGauges {
  const cgroup = new Cgroup();
  const { quotaCores, memoryLimitBytes } = cgroup;
  return {
    limits: { cores: cpuTimes().cores, quotaCores, memoryLimitBytes },
    usage() {
      const { user, system } = process.cpuUsage();
      const { busyMs, idleMs } = cpuTimes();
      return {
        loopBusyMs: performance.eventLoopUtilization().active,
        harnessCpuMs: (user + system) / 1000,
        hostBusyMs: busyMs,
        hostIdleMs: idleMs,
        throttledMs: cgroup.throttledMs,
        oomKills: cgroup.oomKills,
      };
    },
    cpuWaitMeter,
  };
}

/**
 * Threads wait at the same time, so the longest wait counts. The second field of `schedstat` is a thread's time on a run
 * queue (Linux, scheduler/sched-stats.rst). A throttled thread need not be on one, so throttling is read separately.
 */
function cpuWaitMeter(): (pids: readonly number[]) => number | undefined {
  let earlier = new Map<string, number>();
  let earlierThrottledMs: number | undefined;
  let group: { readonly pid: number | undefined; readonly cgroup: Cgroup } | undefined;
  return (pids) => {
    const paths = pids.flatMap((pid) => namesIn(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}/schedstat`));
    const waits = paths
      .map((path) => [path, Number(textOf(path).split(' ')[1]) / nsPerMs] as const)
      .filter(([, ms]) => ms > 0);
    if (waits.length === 0) return undefined;
    const [pid] = pids;
    if (group === undefined || group.pid !== pid) group = { pid, cgroup: new Cgroup(pid) };
    const { throttledMs } = group.cgroup;
    const increases = waits.map(([path, ms]) => ms - (earlier.get(path) ?? 0));
    const longestMs = Math.max(0, throttledMs - (earlierThrottledMs ?? throttledMs), ...increases);
    earlier = new Map(waits);
    earlierThrottledMs = throttledMs;
    return longestMs;
  };
}
