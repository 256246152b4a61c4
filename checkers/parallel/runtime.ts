/** The facilities of the host process that a check uses: clocks, memory gauges and spare cores. */
import module from 'node:module';
import { availableParallelism } from 'node:os';
import v8 from 'node:v8';
import vm from 'node:vm';

/** Milliseconds, monotonic. */
export const monotonicMs = (): number => performance.now();

/** Milliseconds on a clock shared by all threads. Each thread's `performance.now()` starts at 0. */
export const wallMs = (): number => performance.timeOrigin + performance.now();

/** Threads that can run beside the caller's without slowing it down. */
export const spareCores = (): number => availableParallelism() - 1;

/** Where this thread caches compiled code, if it does. Node 20 has no such cache. */
export const compileCacheDir = (): string | undefined =>
  (module as { getCompileCacheDir?: () => string | undefined }).getCompileCacheDir?.();

/** The share of the V8 heap kept in reserve. The process aborts if a garbage collection cannot free enough space. */
const heapReserveShare = 0.15;
const maxHeapReserveBytes = 256 * 2 ** 20;

/** Whether this thread's heap is close to V8's limit. About 2 µs. */
export function heapFull(): boolean {
  const { used_heap_size: used, heap_size_limit: limit } = v8.getHeapStatistics();
  return used > limit - Math.min(heapReserveShare * limit, maxHeapReserveBytes);
}

/** The minimum interval between forced garbage collections, each of which takes up to a second. */
const collectEveryMs = 500;

/** Far more than a process can touch. */
const maxGrowthBytesPerMs = 32 * 2 ** 20;
const lastReading = { bytes: 0, atMs: Number.NEGATIVE_INFINITY };

/** Reading is slow, so a reading far below the limit is reused until it could be off by an eighth of the limit. */
function recentResidentBytes(limitBytes: number): number {
  const nowMs = monotonicMs();
  const maxAgeMs = Math.min(limitBytes / 8 / maxGrowthBytesPerMs, 16);
  if (lastReading.bytes > limitBytes / 4 || nowMs - lastReading.atMs > maxAgeMs)
    Object.assign(lastReading, { bytes: process.memoryUsage.rss(), atMs: nowMs });
  return lastReading.bytes;
}

/**
 * Returns a gauge of the process's resident set size in bytes. Above the limit it collects
 * garbage before reporting, because V8 is slow to release abandoned tables.
 */
export function residentBytes(limitBytes: number): (collectFirst?: boolean) => number {
  let collectedAtMs = Number.NEGATIVE_INFINITY;
  return (collectFirst = false) => {
    const resident = recentResidentBytes(limitBytes);
    if (resident <= limitBytes && !collectFirst) return resident;
    if (monotonicMs() - collectedAtMs < collectEveryMs) return resident;
    collectGarbage();
    collectedAtMs = monotonicMs();
    return process.memoryUsage.rss();
  };
}

/** Also releases empty heap pages, which an ordinary collection retains. */
function collectGarbage(): void {
  v8.setFlagsFromString('--expose-gc');
  const collect = vm.runInNewContext('gc') as (how: { readonly type: string; readonly flavor: string }) => void;
  collect({ type: 'major', flavor: 'last-resort' });
}
