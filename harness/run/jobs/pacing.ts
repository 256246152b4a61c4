/** Fits the number of concurrent runs to the machine, whatever else it is doing. */

import { availableParallelism, getPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { builtInSystems } from '../../config/built-in-systems.ts';
import { findEnvironment } from '../../environments/catalogue.ts';
import { Cgroup } from '../../support/cgroup.ts';
import { cpuTimes } from '../../support/cpu-times.ts';
import type { RunRequest } from '../plan.ts';

/**
 * The runs of a light system mostly wait, so four fit on a core. The cap is lower where the machine may only appear idle:
 * under a CPU quota, or if the nodes have cores of their own.
 */
export function maxPacedRuns(coresOfNodes = Infinity): number {
  const perCore = new Cgroup().quotaCores === undefined ? 4 : 2;
  return Math.min(perCore * availableParallelism(), 2 * coresOfNodes);
}

/** The user's own local processes may have a fixed port or file, and only the user knows. */
export const sharesNothing = ({ system, environment }: Pick<RunRequest, 'system' | 'environment'>): boolean =>
  builtInSystems.includes(system) || findEnvironment(environment)?.nodes !== 'processes';

type CpuTimes = ReturnType<typeof cpuTimes>;

/** Work of a lower priority yields to the runs, so it counts as idle time, unless the runs are such work themselves. */
export function competingTimes(times = cpuTimes(), niceValue = getPriority()): Omit<CpuTimes, 'niceMs'> {
  const yieldingMs = niceValue > 0 ? 0 : times.niceMs;
  return { cores: times.cores, busyMs: times.busyMs - yieldingMs, idleMs: times.idleMs + yieldingMs };
}

/** Half of the CPU that one run needs. Runs need less on a busy machine, so a higher threshold would leave it partly idle. */
const minIdleCores = 0.3;
/** Starting a cluster takes about this much CPU time. */
const startCpuMs = 2000;
const minWindowMs = 100;
/** A run that gets a core of its own need not wait for the starts of the others. */
const ownCoreWindowMs = 250;

/**
 * Measures whether the CPUs have time for another run. It takes about as long as the start of a run, which staggers the
 * starts, and makes each measurement include the run that started last.
 */
function hasIdleCpu(hasOwnCore: boolean): Promise<boolean> {
  const windowMs = Math.max(minWindowMs, startCpuMs / availableParallelism());
  return isIdleFor(hasOwnCore ? Math.min(ownCoreWindowMs, windowMs) : windowMs);
}

/** A run is nearly idle until its cluster has a leader, so a short measurement allows only one more run per core in this time. */
const rampMs = 5000;
/** The share of a run that may exceed the machine, while there is at most one run per core. */
const overcommit = 0.35;
/** Further runs must leave the rest of the CPUs for bursts, such as restarts. Otherwise their timers fire late. */
const maxBusyShare = 0.8;
/** The runs of a campaign differ: short ones are mostly starts, and a walk mostly waits. */
const memoryMs = 30_000;

export interface Usage {
  readonly cores: number;
  readonly elapsedMs: number;
  /** The recent CPU time of the whole machine. */
  readonly busyMs: number;
  /** The sum of the runs' durations in the same time. */
  readonly runMs: number;
}

/** The number of runs that the machine can carry, at the average CPU usage of a run. */
export function sustainableRuns({ cores, elapsedMs, busyMs, runMs }: Usage): number {
  if (elapsedMs < rampMs) return cores;
  const saturating = (cores * runMs) / Math.max(1, busyMs);
  const measured = Math.max(maxBusyShare * saturating, Math.min(cores, saturating + overcommit));
  return Math.max(1, Math.floor(Math.min(measured, cores * (1 + elapsedMs / rampMs))));
}

/** Admits the runs of one campaign. An idle moment is not enough, since a cluster is also idle during each failover. */
export class Pacer {
  readonly #startedMs = performance.now();
  /** Cumulative. The first is the latest one that is older than `memoryMs`, if any is. */
  readonly #readings = [{ elapsedMs: 0, busyMs: competingTimes().busyMs, runMs: 0 }];

  async hasRoom(active: number, runMs: number): Promise<boolean> {
    const times = competingTimes();
    const cores = times.cores || availableParallelism();
    const now = { elapsedMs: performance.now() - this.#startedMs, busyMs: times.busyMs, runMs };
    this.#readings.push(now);
    this.#readings.splice(
      0,
      this.#readings.findLastIndex(({ elapsedMs }) => elapsedMs < now.elapsedMs - memoryMs),
    );
    const [since = now] = this.#readings;
    const limit = sustainableRuns({ ...now, cores, busyMs: now.busyMs - since.busyMs, runMs: runMs - since.runMs });
    return (await hasIdleCpu(active < cores)) && active < limit;
  }
}

/** The runs of a crash search are short and start several times a second, so they cannot wait for a long measurement. */
const searchWindowMs = 150;

/** Up to `minRuns` always execute at once. More do while their nodes mostly wait, as for an election after a restart. */
export const hasRoomInSearch = async (active: number, minRuns: number): Promise<boolean> =>
  active < minRuns || isIdleFor(searchWindowMs);

async function isIdleFor(windowMs: number): Promise<boolean> {
  const before = competingTimes();
  await sleep(windowMs, undefined, { ref: false });
  const after = competingTimes();
  const idleMs = after.idleMs - before.idleMs;
  const totalMs = idleMs + after.busyMs - before.busyMs;
  // Some platforms report no times.
  return totalMs === 0 || (idleMs / totalMs) * after.cores >= minIdleCores;
}
