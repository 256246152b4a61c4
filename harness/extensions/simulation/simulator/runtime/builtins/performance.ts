/** Gives each process its own marks, measures and event loop statistics, on virtual time. */
import perfHooks from 'node:perf_hooks';
import { nsPerMs } from '../../../../../support/time.ts';
import { defineProcessGlobal } from '../globals.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { patchFunction } from './copies.ts';

interface Entry {
  readonly name: string;
  readonly entryType: 'mark' | 'measure';
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

type Point = string | number | undefined;
interface MeasureOptions {
  readonly start?: Point;
  readonly end?: Point;
  readonly duration?: number;
  readonly detail?: unknown;
}

function listOf(entries: () => readonly Entry[]) {
  const getEntries = () => entries().toSorted((a, b) => a.startTime - b.startTime);
  return {
    getEntries,
    getEntriesByType: (type: string) => getEntries().filter(({ entryType }) => entryType === type),
    getEntriesByName: (name: string, type?: string) =>
      getEntries().filter((entry) => entry.name === name && entry.entryType === (type ?? entry.entryType)),
  };
}

function timelineOf(owner: SimulatedProcess) {
  let entries: Entry[] = [];
  const observers = new Set<PerformanceObserver>();

  class PerformanceObserver {
    static readonly supportedEntryTypes = ['mark', 'measure'];
    readonly #callback: (list: object, observer: PerformanceObserver) => void;
    #types: readonly string[] = [];
    #pending: Entry[] = [];

    constructor(callback: (list: object, observer: PerformanceObserver) => void) {
      this.#callback = callback;
    }

    static notify(entry: Entry): void {
      for (const observer of observers)
        if (observer.#types.includes(entry.entryType) && observer.#pending.push(entry) === 1)
          setImmediate(() => {
            const records = observer.takeRecords();
            const list = listOf(() => records);
            if (records.length > 0) observer.#callback(list, observer);
          });
    }

    observe({ type = '', entryTypes }: { type?: string; entryTypes?: string[] }): void {
      this.#types = entryTypes ?? [...this.#types, type];
      observers.add(this);
    }

    disconnect(): void {
      this.#types = [];
      this.#pending = [];
      observers.delete(this);
    }

    takeRecords(): Entry[] {
      return this.#pending.splice(0);
    }
  }

  const add = (entry: Entry): Entry => {
    entries.push(entry);
    PerformanceObserver.notify(entry);
    return entry;
  };
  const clear = (type: string) => (name?: string) => {
    entries = entries.filter((entry) => entry.entryType !== type || entry.name !== (name ?? entry.name));
  };
  const timeOf = (point: Point): number | undefined => {
    if (typeof point !== 'string') return point;
    const mark = entries.findLast(({ name, entryType }) => name === point && entryType === 'mark');
    if (mark === undefined) throw new DOMException(`The "${point}" performance mark has not been set`, 'SyntaxError');
    return mark.startTime;
  };
  const methods = {
    ...listOf(() => entries),
    clearMarks: clear('mark'),
    clearMeasures: clear('measure'),
    mark: (name: string, { startTime = performance.now(), detail = null } = {}) =>
      add({ name, entryType: 'mark', startTime, duration: 0, detail }),
    measure(name: string, from?: string | MeasureOptions, to?: string) {
      const options: MeasureOptions = typeof from === 'object' ? from : { start: from };
      const { duration, detail = null } = options;
      const start = timeOf(options.start);
      const end =
        timeOf(to ?? options.end) ??
        (start === undefined || duration === undefined ? performance.now() : start + duration);
      const startTime = start ?? (duration === undefined ? 0 : end - duration);
      return add({ name, entryType: 'measure', startTime, duration: end - startTime, detail });
    },
    // Callbacks take no virtual time.
    eventLoopUtilization(first?: { idle: number }, second?: { idle: number }) {
      const nowMs = (owner.loop.nowNs() - owner.startedNs) / nsPerMs;
      return { idle: second ? first!.idle - second.idle : nowMs - (first?.idle ?? 0), active: 0, utilization: 0 };
    },
    timerify: (timed: unknown) => timed,
    // `fetch` would fill a buffer that the whole thread shares.
    markResourceTiming: () => undefined,
  };
  return { methods, PerformanceObserver };
}

const methodNames = `getEntries getEntriesByType getEntriesByName clearMarks clearMeasures mark measure
  eventLoopUtilization timerify markResourceTiming`.split(/\s+/);

function monitorEventLoopDelay(owner: SimulatedProcess, { resolution = 10 } = {}): object {
  const histogram = perfHooks.createHistogram();
  let timer: NodeJS.Timeout | undefined;
  return Object.assign(histogram, {
    enable(): boolean {
      if (timer !== undefined) return false;
      let lastNs = owner.loop.nowNs();
      timer = setInterval(() => {
        histogram.record(Math.max(1, owner.loop.nowNs() - lastNs));
        lastNs = owner.loop.nowNs();
      }, resolution).unref();
      return true;
    },
    disable(): boolean {
      const wasEnabled = timer !== undefined;
      clearInterval(timer);
      timer = undefined;
      return wasEnabled;
    },
  });
}

export const observerClassOf = (owner: SimulatedProcess): unknown => owner.local(timelineOf).PerformanceObserver;

export function patchPerformanceTimeline(): void {
  for (const target of [performance, perfHooks])
    for (const name of methodNames)
      patchFunction(target, name, (owner, args) => Reflect.get(owner.local(timelineOf).methods, name)(...args));
  patchFunction(perfHooks, 'monitorEventLoopDelay', (owner, [options]) =>
    monitorEventLoopDelay(owner, options as object),
  );
  defineProcessGlobal('PerformanceObserver', observerClassOf);
}
