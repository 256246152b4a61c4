import { cpus } from 'node:os';

/** The time that all cores of the machine together have spent since it started. */
export function cpuTimes(): {
  readonly cores: number;
  readonly busyMs: number;
  readonly idleMs: number;
  /** The part of `busyMs` that processes with a positive nice value spent in user mode. */
  readonly niceMs: number;
} {
  const cores = cpus().map(({ times }) => times);
  return {
    cores: cores.length,
    busyMs: cores.reduce((sum, times) => sum + times.user + times.nice + times.sys + times.irq, 0),
    niceMs: cores.reduce((sum, { nice }) => sum + nice, 0),
    idleMs: cores.reduce((sum, { idle }) => sum + idle, 0),
  };
}
