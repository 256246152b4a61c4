import { nsPerMs, type Time } from '../support/time.ts';
import type { Generator } from '../workloads/generator/generator.ts';

/** How the machine coped with the load of a run in real time. Shares are from 0 to 1. */
export interface HostLoad {
  readonly durationMs: number;
  /** How late the harness's timers fired on average. */
  readonly meanDelayMs: number;
  readonly maxDelayMs: number;
  /** The sum of the delays that exceed `stallMs`. */
  readonly stalledMs: number;
  /** The share of the time in which the event loop was not waiting for events. */
  readonly loopBusyShare: number;
  /** The harness's CPU time, as a share of one core. */
  readonly harnessCpuShare: number;
  /** The share of the time of all cores that was not idle. */
  readonly hostCpuShare: number;
  /** The workload had no operation when one was due, so `--rate` was only an upper bound. */
  readonly isSelfPaced: boolean;
}

const sampleMs = 20;
/** `stagger` catches up on shorter delays. */
const stallMs = 100;
const maxWaitsPerOperation = 0.1;

/** Cumulative counters of the host, in milliseconds. */
export interface HostUsage {
  readonly loopBusyMs: number;
  readonly harnessCpuMs: number;
  /** Summed over all cores. */
  readonly hostBusyMs: number;
  readonly hostIdleMs: number;
}

export class HostLoadMonitor {
  readonly #time: Time;
  readonly #usage: () => HostUsage;
  readonly #steps = { operation: 0, wait: 0, done: 0 };

  constructor(time: Time, usage: () => HostUsage) {
    this.#time = time;
    this.#usage = usage;
  }

  /** Wraps the workload's own generator, below the rate limit. */
  observe(inner: Generator): Generator {
    return {
      next: (context) => {
        const next = inner.next(context);
        this.#steps[next.kind]++;
        return next.kind === 'done' ? next : { ...next, rest: this.observe(next.rest) };
      },
      update: (completed) => this.observe(inner.update(completed)),
    };
  }

  /** Measures until the returned function is called. */
  start(): () => HostLoad {
    const time = this.#time;
    const before = this.#usage();
    const startMs = time.nowNs() / nsPerMs;
    let lastMs = startMs;
    let samples = 0;
    let sumMs = 0;
    let maxDelayMs = 0;
    let stalledMs = 0;
    const sample = (): void => {
      const nowMs = time.nowNs() / nsPerMs;
      const delayMs = Math.max(0, nowMs - lastMs - sampleMs);
      lastMs = nowMs;
      samples++;
      sumMs += delayMs;
      maxDelayMs = Math.max(maxDelayMs, delayMs);
      if (delayMs > stallMs) stalledMs += delayMs;
    };
    const tick = (): void => {
      sample();
      timer = time.after(sampleMs, tick);
    };
    let timer = time.after(sampleMs, tick);
    return () => {
      timer.cancel();
      sample();
      const after = this.#usage();
      const used = (counter: keyof HostUsage): number => after[counter] - before[counter];
      const durationMs = Math.max(1, lastMs - startMs);
      const { operation, wait, done } = this.#steps;
      return {
        durationMs,
        meanDelayMs: sumMs / samples,
        maxDelayMs,
        stalledMs,
        loopBusyShare: Math.min(1, used('loopBusyMs') / durationMs),
        harnessCpuShare: used('harnessCpuMs') / durationMs,
        hostCpuShare: used('hostBusyMs') / Math.max(1, used('hostBusyMs') + used('hostIdleMs')),
        // The load of a replay is not observed.
        isSelfPaced: operation === 0 || done > 0 || wait > maxWaitsPerOperation * operation,
      };
    };
  }
}
