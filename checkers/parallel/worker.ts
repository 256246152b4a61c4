/** The worker thread: decides the parts that it is given. Loaded by `thread.js`. */
import { parentPort, workerData } from 'node:worker_threads';
import type { Outcome } from '../linearizability/attempt.ts';
import { startCheck } from '../linearizability/linearizability.ts';
import type { LinearizabilityOptions } from '../linearizability/options.ts';
import { decideAll } from '../linearizability/turns.ts';
import { type ModelSource, modelFrom } from './model-source.ts';
import { type PackedHistory, unpack } from './packed.ts';
import { heapFull, monotonicMs, residentBytes, wallMs } from './runtime.ts';

/** The `workerData` of a worker thread. */
export interface WorkerTask {
  readonly model: ModelSource;
  readonly history: PackedHistory;
  readonly options: Pick<LinearizabilityOptions, 'failedCas' | 'nilReads' | 'initial' | 'searchOnly'>;
  /** The deadline, measured with `wallMs`. */
  readonly endsAtMs: number;
  /** The limit for the whole process. */
  readonly memoryLimitBytes: number;
  /** The limit for this thread's tables. */
  readonly tableBytes: number;
  /** A nonzero value requests a stop. */
  readonly stop: Int32Array<SharedArrayBuffer>;
  /** The directory of the compile cache. */
  readonly compileCache: string | undefined;
}

/** The message that a worker posts for each part. Parts are numbered in order of their first operation. */
export interface PartResult {
  readonly part: number;
  readonly configurations: number;
  readonly outcome: PlainOutcome;
}

/** An outcome without functions. */
export type PlainOutcome =
  | Exclude<Outcome, { kind: 'linearizable' }>
  | { readonly kind: 'linearizable'; readonly procedure: string; readonly order: Int32Array };

const { model, history, options, endsAtMs, memoryLimitBytes, tableBytes, stop } = workerData as WorkerTask;
const running = startCheck(await modelFrom(model), unpack(history), {
  ...options,
  timeLimitMs: endsAtMs - wallMs(),
  memoryLimitBytes,
  now: monotonicMs,
  memoryUsed: residentBytes(memoryLimitBytes),
  heapFull,
  cancelled: () => Atomics.load(stop, 0) !== 0,
});
if ('why' in running) throw new Error(running.why);
const { attempts, shared } = running;
shared.limits.capMemory(tableBytes);
let waiting = attempts.map((attempt, part) => ({ attempt, part }));
const work = decideAll(attempts, shared);
for (let step = work.next(); ; step = work.next()) {
  waiting = waiting.filter(({ attempt, part }) => attempt.open || !report(part));
  if (step.done === true) break;
}

function report(part: number): true {
  const { outcome, configurations } = attempts[part]!;
  const plain = outcome!.kind === 'linearizable' ? { ...outcome!, order: outcome!.order() } : outcome!;
  parentPort!.postMessage({ part, configurations, outcome: plain } satisfies PartResult);
  return true;
}
