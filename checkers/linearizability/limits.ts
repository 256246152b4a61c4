/** Resource limits of a check. */
export interface LimitOptions {
  /** Time limit in milliseconds, measured with `now`. */
  readonly timeLimitMs?: number;
  /** Memory limit in bytes: for the whole process if `memoryUsed` is given, otherwise for the search tables. */
  readonly memoryLimitBytes?: number;
  /** A monotonic clock in milliseconds. Without one, there is no time limit and `ms` is not reported. */
  readonly now?: () => number;
  /**
   * Returns the resident set size of the process in bytes, after a garbage collection if `collectFirst` is set.
   *
   * May take a few microseconds, and much longer with `collectFirst`.
   */
  readonly memoryUsed?: (collectFirst?: boolean) => number;
  /** Returns whether the JavaScript heap is close to its maximum size. May take a few microseconds. */
  readonly heapFull?: () => boolean;
  /** Limit on search and model steps. Unlike a time limit, it gives the same result on every host. */
  readonly stepLimit?: number;
  /** Polled every few milliseconds. Returning true ends the check as undecided. */
  readonly cancelled?: () => boolean;
}

/** Thrown inside a procedure when a limit is reached. `why` is human-readable. */
export class LimitReached extends Error {
  readonly why: string;

  constructor(why: string, options?: ErrorOptions) {
    super(why, options);
    this.why = why;
  }
}

/** How often memory usage is sampled: by time, or by number of calls if there is no clock. */
const gaugeEveryMs = 2;
const gaugeEveryCalls = 16;

/** Memory reserved for garbage, the young generation and untracked allocations: a share of the limit, with a cap. */
const slackShare = 0.08;
const maxSlackBytes = 64 * 2 ** 20;

/** Smaller allocations are not checked against the limit. */
const minCheckedBytes = 2 ** 20;
const tolerance = 1.05;

/** If less than this share of the limit is left for tables, collect garbage before the search. */
const tightShare = 0.25;

/** The limits of one check, counted from its start. */
export class Limits {
  /** Bytes that tables and states of searches may take together. */
  memoryBytes: number;
  private readonly options: LimitOptions;
  private readonly limitBytes: number;
  private readonly deadline: number;
  private readonly bytesAtStart: number;
  private steps: number;
  private shareBytes = Number.POSITIVE_INFINITY;
  private gaugeAt = Number.NEGATIVE_INFINITY;
  private calls = 0;

  constructor(options: LimitOptions) {
    this.options = options;
    this.limitBytes = options.memoryLimitBytes ?? Number.POSITIVE_INFINITY;
    this.bytesAtStart = options.memoryUsed?.() ?? 0;
    this.memoryBytes = this.limitBytes - this.bytesAtStart;
    this.deadline = (this.now?.() ?? 0) + (options.timeLimitMs ?? Number.POSITIVE_INFINITY);
    this.steps = options.stepLimit ?? Number.POSITIVE_INFINITY;
  }

  /** Call before allocating the first table. Tables may use the memory that the process has not used so far. */
  beginSearch(): void {
    const { memoryUsed } = this.options;
    if (memoryUsed === undefined) return;
    const slack = Math.min(slackShare * this.limitBytes, maxSlackBytes);
    let available = this.limitBytes - slack - memoryUsed();
    if (available < tightShare * this.limitBytes) available = this.limitBytes - slack - memoryUsed(true);
    this.memoryBytes = Math.max(0, Math.min(this.shareBytes, available));
  }

  /** Caps the tables at `shareBytes`, leaving the rest to other threads. */
  capMemory(shareBytes: number): void {
    this.shareBytes = shareBytes;
    this.memoryBytes = Math.min(this.memoryBytes, shareBytes);
  }

  /**
   * Call before a large allocation. Returns a message if it would exceed the memory limit. Allows 5% over the limit,
   * because `bytes` is an estimate.
   */
  checkAllocation(bytes: number): string | undefined {
    const { memoryUsed } = this.options;
    if (memoryUsed === undefined || bytes < minCheckedBytes) return undefined;
    const free = () => tolerance * this.limitBytes - bytes;
    if (memoryUsed() <= free() || memoryUsed(true) <= free()) return undefined;
    return `out of memory: the next step needs about ${megabytes(bytes)} MB more`;
  }

  /** Collects garbage if more than `share` of the limit is in use. Call between steps that leave much garbage. */
  collectGarbageAbove(share: number): void {
    const { memoryUsed } = this.options;
    if (memoryUsed !== undefined && memoryUsed() > share * this.limitBytes) memoryUsed(true);
  }

  /** The clock, if the check has one. */
  get now(): (() => number) | undefined {
    return this.options.now;
  }

  /** Milliseconds until the check has to end; `Infinity` without a clock or without a limit on time. */
  get msLeft(): number {
    return this.deadline - (this.options.now?.() ?? 0);
  }

  spend(steps: number): void {
    this.steps -= steps;
  }

  /** Returns a message if a limit has been reached. */
  exceeded(): string | undefined {
    const at = this.now?.();
    if (this.steps <= 0) return 'out of steps';
    if (at !== undefined && at >= this.deadline) return 'out of time';
    if (this.options.cancelled?.()) return 'cancelled';
    return this.gaugeIsDue(at) ? this.memoryExceeded() : undefined;
  }

  /** @throws LimitReached */
  readonly checkpoint = (): void => {
    const why = this.exceeded();
    if (why !== undefined) throw new LimitReached(why);
  };

  private gaugeIsDue(at: number | undefined): boolean {
    if (at === undefined) return this.calls++ % gaugeEveryCalls === 0;
    if (at < this.gaugeAt) return false;
    this.gaugeAt = at + gaugeEveryMs;
    return true;
  }

  private memoryExceeded(): string | undefined {
    const { memoryUsed, heapFull } = this.options;
    if (this.bytesAtStart > this.limitBytes) {
      return `out of memory: ${megabytes(this.bytesAtStart)} MB were in use before the check began, history included`;
    }
    if (memoryUsed !== undefined && memoryUsed() > this.limitBytes) return 'out of memory';
    return heapFull?.() ? 'out of memory: the JavaScript heap is full' : undefined;
  }
}

const megabytes = (bytes: number): number => Math.ceil(bytes / 2 ** 20);
