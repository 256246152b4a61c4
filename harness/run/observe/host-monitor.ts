import type { HostObservations, HostSample } from '../../store/observations.ts';
import { nsPerMs, type Time } from '../../support/time.ts';
import { instantNs } from '../../workloads/generator/contests.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import { sumOfSamples } from '../verdict/host-load.ts';

/** Cumulative counters. */
type HostUsage = Pick<
  HostSample,
  'loopBusyMs' | 'harnessCpuMs' | 'hostBusyMs' | 'hostIdleMs' | 'throttledMs' | 'oomKills'
>;

export interface HostGauges {
  readonly limits: Pick<HostObservations, 'cores' | 'quotaCores' | 'memoryLimitBytes'>;
  usage(): HostUsage;
  /** The meter returns how long the processes have waited for a CPU since its last call, if that is known. */
  cpuWaitMeter(): (pids: readonly number[]) => number | undefined;
}

const tickMs = 20;
/** `stagger` catches up on shorter delays. */
const stallMs = 100;
const maxWaitsPerOperation = 0.1;
/** Beyond this, neighbouring samples are merged, and later ones last twice as long. */
export const maxHostSamples = 8000;

/** Samples the load of the host, from its creation until `stop`. */
export class HostMonitor {
  onSample: ((sample: HostSample) => void) | undefined;
  readonly #time: Time;
  readonly #gauges: HostGauges;
  readonly #nodes: HostObservations['nodes'];
  readonly #steps = { operation: 0, wait: 0, done: 0 };
  readonly #cpuWaits = new Map<string, () => number | undefined>();
  #samples: HostSample[] = [];
  #sampleMs = 500;
  #engineLoad: () => number | undefined = () => undefined;
  #timer: { cancel(): void };
  #open: { readonly fromNs: number; readonly usage: HostUsage; readonly delaysMs: number[] };

  constructor(time: Time, gauges: HostGauges, nodes: HostObservations['nodes']) {
    this.#time = time;
    this.#gauges = gauges;
    this.#nodes = nodes;
    this.#open = this.#begin();
    this.#timer = this.#nextTick();
  }

  watchNode(node: string, pids: () => readonly number[]): void {
    const meter = this.#gauges.cpuWaitMeter();
    meter(pids());
    this.#cpuWaits.set(node, () => meter(pids()));
  }

  /** The samples then show the busier of the two machines. See `Machine.engineLoad`. */
  watchEngine(load: () => number | undefined): void {
    this.#engineLoad = load;
  }

  /** Wraps the workload's own generator, below the rate limit. */
  watchPace(inner: Generator): Generator {
    return {
      next: (context) => {
        const next = inner.next(context);
        // A contest waits for a second client only if all others are busy.
        const lacksClients = next.kind === 'wait' && context.free.length === 1 && context.workers > 1;
        const isInstant = next.kind === 'wait' && (next.untilNs ?? Infinity) <= context.nowNs + instantNs;
        if (!lacksClients && !isInstant) this.#steps[next.kind]++;
        return next.kind === 'done' ? next : { ...next, rest: this.watchPace(next.rest) };
      },
      update: (completed) => this.watchPace(inner.update(completed)),
    };
  }

  get observations(): HostObservations {
    const { operation, wait, done } = this.#steps;
    // The pace of a replay is not watched.
    const isSelfPaced = operation === 0 || done > 0 || wait > maxWaitsPerOperation * operation;
    return { ...this.#gauges.limits, nodes: this.#nodes, isSelfPaced, samples: this.#samples };
  }

  stop(): void {
    this.#timer.cancel();
    this.#cpuWaits.clear();
    this.endSample();
  }

  /** Returns the time at which the next sample begins. */
  endSample(): number {
    const { fromNs, usage: before, delaysMs } = this.#open;
    const used = (counter: keyof HostUsage): number => Math.round(this.#open.usage[counter] - before[counter]);
    const total = (values: readonly number[]): number => Math.round(values.reduce((sum, ms) => sum + ms, 0));
    const waits = [...this.#cpuWaits].flatMap(([node, read]) => {
      const ms = read();
      return ms === undefined ? [] : [[node, Math.round(ms)] as const];
    });
    // After the slow readings, because a phase of the run starts at this time.
    this.#open = this.#begin();
    const hostMs = used('hostBusyMs') + used('hostIdleMs');
    const hostBusyMs = Math.max(used('hostBusyMs'), Math.round((this.#engineLoad() ?? 0) * hostMs));
    const sample: HostSample = {
      fromNs,
      toNs: this.#open.fromNs,
      ticks: delaysMs.length,
      delayMs: total(delaysMs),
      maxDelayMs: Math.round(delaysMs.reduce((max, ms) => Math.max(max, ms), 0)),
      stalledMs: total(delaysMs.filter((ms) => ms > stallMs)),
      loopBusyMs: used('loopBusyMs'),
      harnessCpuMs: used('harnessCpuMs'),
      hostBusyMs,
      hostIdleMs: hostMs - hostBusyMs,
      throttledMs: used('throttledMs'),
      oomKills: used('oomKills'),
      cpuWaitMs: Object.fromEntries(waits),
    };
    this.#samples.push(sample);
    this.onSample?.(sample);
    if (this.#samples.length > maxHostSamples) this.#mergeSamples();
    return this.#open.fromNs;
  }

  #mergeSamples(): void {
    this.#samples = Array.from(Map.groupBy(this.#samples, (_, at) => at >> 1).values(), sumOfSamples);
    this.#sampleMs *= 2;
  }

  #begin(): { fromNs: number; usage: HostUsage; delaysMs: number[] } {
    return { usage: this.#gauges.usage(), fromNs: Math.round(this.#time.nowNs()), delaysMs: [] };
  }

  #nextTick(): { cancel(): void } {
    const dueNs = this.#time.nowNs() + tickMs * nsPerMs;
    return this.#time.after(tickMs, () => {
      const nowNs = this.#time.nowNs();
      this.#open.delaysMs.push(Math.max(0, nowNs - dueNs) / nsPerMs);
      this.#timer = this.#nextTick();
      if (nowNs - this.#open.fromNs >= this.#sampleMs * nsPerMs) this.endSample();
    });
  }
}
