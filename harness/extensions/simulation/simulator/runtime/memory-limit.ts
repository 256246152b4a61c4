/**
 * Limits the memory of a simulation's nodes. They share one heap, so the limit applies to their sum. Garbage collection
 * is not deterministic, so exceeding the limit is a refusal and not a verdict.
 */
import v8 from 'node:v8';
import { runInNewContext } from 'node:vm';
import { patchFunction } from './builtins/copies.ts';
import { outsideSimulation } from './current.ts';
import { Refusal } from './refusal.ts';
import type { SimulatedProcess } from './simulated-process.ts';

const mebibyte = 2 ** 20;
const maxNodeBytes = 2 ** 30;
const maxNodeMemoryMiB = maxNodeBytes / mebibyte;
/** V8 aborts the whole command at its own limit. */
const maxHeapShare = 0.85;

function usage(): { readonly bytes: number; readonly isHeapFull: boolean } {
  const { used_heap_size: heap, external_memory: external, heap_size_limit: limit } = v8.getHeapStatistics();
  return { bytes: heap + external, isHeapFull: heap > maxHeapShare * limit };
}

function collectGarbage(): void {
  v8.setFlagsFromString('--expose-gc');
  // Buffers are released in the background, which the second collection waits for.
  runInNewContext('gc(); gc()');
}

function limitMiBOf(node: SimulatedProcess): number {
  const { execArgv = [], env = {} } = (node.globals.process ?? {}) as Partial<NodeJS.Process>;
  const [, given = 0] =
    /.*--max[-_]old[-_]space[-_]size[= ](\d+)/.exec([env.NODE_OPTIONS, ...execArgv].join(' ')) ?? [];
  return Math.max(maxNodeMemoryMiB, Number(given));
}

const largeBytes = 65_536;
let checkLimit: (() => Error | undefined) | undefined;

/** Memory is otherwise checked between callbacks only, and one loop can allocate buffers until the host has none left. */
export function onLargeAllocation(check: typeof checkLimit): void {
  checkLimit = check;
}

export function patchAllocations(): void {
  for (const name of ['alloc', 'allocUnsafe', 'allocUnsafeSlow'])
    patchFunction(Buffer, name, (_, args, real) => {
      const refusal = (args[0] as number) > largeBytes ? checkLimit?.() : undefined;
      if (refusal !== undefined) throw refusal;
      return real(...args);
    });
}

export class MemoryLimit {
  #baseBytes = usage().bytes;
  #lastBytes = this.#baseBytes;
  /** Each increase is attributed to the process that was running when it was noticed. */
  readonly #growth = new Map<string, number>();

  /** Returns a refusal if the processes use too much. */
  check(running: SimulatedProcess, alive: Iterable<SimulatedProcess>): Refusal | undefined {
    const now = usage();
    if (running.isNode)
      this.#growth.set(running.name, (this.#growth.get(running.name) ?? 0) + Math.max(0, now.bytes - this.#lastBytes));
    this.#lastBytes = now.bytes;
    this.#baseBytes = Math.min(this.#baseBytes, now.bytes);
    const isWithin = (limitMiB: number, { bytes, isHeapFull } = now): boolean =>
      !isHeapFull && bytes - this.#baseBytes <= limitMiB * mebibyte;
    if (!running.isNode || isWithin(maxNodeMemoryMiB)) return undefined;
    const limitMiB = [...alive].reduce((sum, process) => sum + (process.isNode ? limitMiBOf(process) : 0), 0);
    if (isWithin(limitMiB)) return undefined;
    outsideSimulation(collectGarbage);
    const live = usage();
    if (isWithin(limitMiB, live)) return undefined;
    const [largest] = [...this.#growth].reduce((a, b) => (b[1] > a[1] ? b : a));
    const [what, where] = live.isHeapFull
      ? ['filled the heap that they share with faultline', "faultline's NODE_OPTIONS"]
      : [`use more than their limit of ${limitMiB} MiB of memory`, "the node's command"];
    const advice = `look for a leak, raise --max-old-space-size in ${where}`;
    return new Refusal('the nodes', `${what}, and ${largest} allocated the most`, '', advice);
  }
}
