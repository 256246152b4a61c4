/** A deliberate defect: one rule replaced by an incorrect one, or one `World` interface wrapped. */
export interface PlantedBug {
  readonly name: string;
  /** Nothing is planted: this is documented behaviour of the correct build beyond one of its known limits. */
  readonly isDocumented?: true;
  /** One sentence that describes the defect. */
  readonly defect: string;
  /** The incident or rule that inspired it. */
  readonly inspiredBy: string;
  /** The sequence of events that triggers the bug, and what a client then observes. */
  readonly story: string;
  /** The rule that it replaces, or the `World` interface that it wraps. */
  readonly replaces: string;
  /** System options required to trigger the bug. */
  readonly options: Readonly<Record<string, string>>;
  /**
   * How the bug is detectable: in the client history (`history`), only by white-box inspection of node state (`state`),
   * or because the cluster never recovers (`progress`). A safety bug counts as caught when a history shows it.
   */
  readonly shownBy: 'history' | 'state' | 'progress';
  /** The test configuration that must catch the bug. */
  readonly caughtBy: {
    readonly workload: string;
    /**
     * Names a scenario if random faults rarely trigger the bug. For example, unsynced data is lost only if all nodes
     * crash at once: `kill:all,slow-disk`.
     */
    readonly nemesis: string;
    readonly checker: string;
    readonly nodes?: number;
    /** How long the load must run to catch the bug in nine of ten seeds. Defaults to the harness's time limit. */
    readonly timeLimit?: string;
    /** Options that widen the window in which the bug can trigger. */
    readonly options?: Readonly<Record<string, string>>;
  };
}
