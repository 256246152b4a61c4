/** Fits the number of concurrent runs to the machine, whatever else it is doing. */
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuTimes } from '../support/cpu-times.ts';

/** Two runs per core, because runs often wait. The cap protects a machine that only appears idle, as under a CPU quota. */
export const maxPacedRuns = (coresOfNodes = Infinity): number => 2 * Math.min(availableParallelism(), coresOfNodes);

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

/** A run is nearly idle until its cluster has a leader, so a shorter measurement would underestimate it. */
const warmUpMs = 15_000;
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
  if (elapsedMs < warmUpMs) return cores;
  return Math.max(1, Math.floor((cores * runMs) / Math.max(1, busyMs) + overcommit));
}

/** Admits the runs of one campaign. An idle moment is not enough, since a cluster is also idle during each failover. */
export class Pacer {
  readonly #startedMs = performance.now();
  readonly #busyBeforeMs = cpuTimes().busyMs;

  async hasRoom(active: number, runMs: number): Promise<boolean> {
    const { cores, busyMs } = cpuTimes();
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
  const before = cpuTimes();
  await sleep(windowMs, undefined, { ref: false });
  const after = cpuTimes();
  const idleMs = after.idleMs - before.idleMs;
  const totalMs = idleMs + after.busyMs - before.busyMs;
  // Some platforms report no times.
  return totalMs === 0 || (idleMs / totalMs) * after.cores >= minIdleCores;
}
