/** A soak (`simulate --for`) as the page shows it. All names and messages are untrusted text. */
export interface SoakView {
  readonly id: string;
  readonly system: string;
  readonly title: string;
  /** `silent`: it has not ended, but its record is no longer updated. */
  readonly state: 'running' | 'finishing' | 'interrupted' | 'ended' | 'silent';
  readonly verdict: 'pass' | 'violation' | 'undecided';
  readonly startedAt: string;
  readonly updatedAt: string;
  readonly durationMs: number;
  readonly elapsedMs: number;
  readonly seeds: number;
  readonly failed: number;
  /** Over the last minute while it runs, and otherwise over the whole soak. */
  readonly seedsPerMinute: number;
  readonly workers: readonly {
    readonly name: string;
    readonly slots: number;
    readonly busy: number;
    readonly finished: number;
    readonly refusal?: string;
  }[];
  readonly machineFailures: {
    readonly count: number;
    readonly latest: readonly {
      readonly unit: string;
      readonly worker: string;
      readonly why: string;
      readonly isFinal: boolean;
    }[];
  };
  /** The most frequent first. */
  readonly groups: readonly SoakGroupView[];
  /** Everything apart from violations that prevents a pass. */
  readonly doubts: readonly { readonly title: string; readonly text: string; readonly repeat?: string }[];
}

export interface SoakGroupView {
  readonly workload: string;
  readonly checker: string;
  readonly kind: string;
  readonly count: number;
  readonly firstSeeds: readonly number[];
  readonly seed: number;
  readonly headline: string;
  readonly command: readonly string[] | undefined;
  /** The id of the shrunk run, and its size in words. It is partial if shrinking stopped early. */
  readonly shrunk: { readonly run: string; readonly size: string; readonly isPartial?: boolean } | undefined;
}

export const isLiveSoak = ({ state }: SoakView): boolean => state === 'running' || state === 'finishing';

/** `45 s`, `12 min 5 s`, `7 h 59 min`. */
export function clockTime(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const minutes = Math.floor(seconds / 60);
  if (minutes === 0) return `${seconds} s`;
  return minutes < 60 ? `${minutes} min ${seconds % 60} s` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
