/** Estimates the rest of a campaign from the runs so far. The caller supplies the time. */
export class TimeLeft<Run> {
  /** The number of runs that are expected, but not planned yet. They follow all others. */
  unplanned = 0;
  readonly #loadMsOf: (run: Run) => number;
  /** The start time of each active run. */
  readonly #active = new Map<Run, number>();
  readonly #waiting: Set<Run>;
  #firstStartMs: number | undefined;
  /** The total duration of the runs that have ended. */
  #endedMs = 0;
  readonly #overheads = { runs: 0, totalMs: 0 };

  /** A run takes `loadMsOf(run)`, and an overhead that is measured. */
  constructor(runs: readonly Run[], loadMsOf: (run: Run) => number) {
    this.#waiting = new Set(runs);
    this.#loadMsOf = loadMsOf;
  }

  get active(): Run[] {
    return [...this.#active.keys()];
  }

  start(run: Run, nowMs: number): void {
    this.#firstStartMs ??= nowMs;
    this.#waiting.delete(run);
    this.#active.set(run, nowMs);
  }

  /** `wallMs` exceeds the time since `start` if the result is from before a `--resume`. */
  end(run: Run, wallMs: number, nowMs: number): void {
    this.#endedMs += nowMs - (this.#active.get(run) ?? nowMs);
    this.#active.delete(run);
    this.#overheads.runs++;
    this.#overheads.totalMs += Math.max(0, wallMs - this.#loadMsOf(run));
  }

  /** A further run, or one that will start once more. */
  add(run: Run): void {
    this.#waiting.add(run);
  }

  /** Undefined until there is a basis. `waitMsOf` is how much longer a run may wait for its system. */
  estimateMs(nowMs: number, waitMsOf: (run: Run) => number = () => 0): number | undefined {
    const { runs, totalMs } = this.#overheads;
    if (runs === 0 || this.#firstStartMs === undefined) return undefined;
    const overheadMs = totalMs / runs;
    let spentMs = this.#endedMs;
    let leftMs = 0;
    let longestMs = 0;
    for (const run of [...this.#active.keys(), ...this.#waiting]) {
      const elapsedMs = nowMs - (this.#active.get(run) ?? nowMs);
      const restMs = Math.max(waitMsOf(run), this.#loadMsOf(run) + overheadMs - elapsedMs);
      spentMs += elapsedMs;
      leftMs += restMs;
      longestMs = Math.max(longestMs, restMs);
    }
    const concurrency = Math.max(1, spentMs / Math.max(1, nowMs - this.#firstStartMs));
    const unplannedMs = overheadMs * Math.ceil(this.unplanned / concurrency);
    return Math.max(longestMs, leftMs / concurrency) + unplannedMs;
  }
}
