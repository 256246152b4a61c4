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

/**
 * Measures whether the CPUs have time for another run. It takes about as long as the start of a run, which staggers the
 * starts, and makes each measurement include the run that started last.
 */
const hasIdleCpu = (): Promise<boolean> => isIdleFor(Math.max(minWindowMs, startCpuMs / availableParallelism()));

/** A run is nearly idle until its cluster has a leader, so a short measurement allows only one more run per core in this time. */
const rampMs = 8000;
/** The share of a run that may exceed the machine. Runs rarely peak together. */
const overcommit = 0.35;

export interface Usage {
  readonly cores: number;
  readonly elapsedMs: number;
  /** The CPU time of the whole machine. */
  readonly busyMs: number;
  /** The sum of the runs' durations so far. */
  readonly runMs: number;
}

/** The number of runs that the machine can carry, at the average CPU usage of a run. */
export function sustainableRuns({ cores, elapsedMs, busyMs, runMs }: Usage): number {
  if (elapsedMs < rampMs) return cores;
  const measured = (cores * runMs) / Math.max(1, busyMs) + overcommit;
  return Math.max(1, Math.floor(Math.min(measured, cores * (1 + elapsedMs / rampMs))));
}

/** Admits the runs of one campaign. An idle moment is not enough, since a cluster is also idle during each failover. */
export class Pacer {
  readonly #startedMs = performance.now();
  readonly #busyBeforeMs = competingTimes().busyMs;

  async hasRoom(active: number, runMs: number): Promise<boolean> {
    const { cores, busyMs } = competingTimes();
    const limit = sustainableRuns({
      cores: cores || availableParallelism(),
      elapsedMs: performance.now() - this.#startedMs,
      busyMs: busyMs - this.#busyBeforeMs,
      runMs,
    });
    return (await hasIdleCpu()) && active < limit;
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
