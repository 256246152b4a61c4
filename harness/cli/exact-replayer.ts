/** What `replay`, `keep` and a campaign use in place of repeated attempts, if a run repeats exactly. */
import type { Options } from 'yargs';
import type { Sought } from '../findings/replay/same-violation.ts';
import type { ShrunkRun } from '../findings/replay/shrunk-run.ts';
import type { StoredRun } from '../run/stored-run.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import type { ExitOutcome } from '../support/exit-codes.ts';
import type { Args } from './command.ts';

export interface ExactReplayer {
  /** The environment whose runs repeat exactly. */
  readonly environment: string;
  /** The options of `replay` that select the run of a seed, in addition to those of `run`. */
  readonly seedOptions: Readonly<Record<string, Options>>;
  load(): Promise<ExactReplays>;
}

export interface ExactReplays {
  /** Runs a seed, to record its schedule. @throws UsageError, EnvironmentError */
  scheduleOfSeed(seed: number, args: Args): Promise<Schedule>;
  /** Adds the leaders that a replay in another environment needs. @throws UsageError, EnvironmentError */
  withObservedLeaders(schedule: Schedule): Promise<Schedule>;
  /** Stores the first attempt, and compares the others with it. */
  replay(schedule: Schedule, options: ReplayOptions): Promise<Replayed>;
  /** Stores the smallest run that still fails. Resolves to undefined if the schedule does not fail. */
  shrink(schedule: Schedule, options: ShrinkOptions): Promise<ShrunkRun | undefined>;
}

interface ReplayOptions {
  /** The stored run, if the schedule has one. */
  readonly directory: string | undefined;
  readonly times: number;
  readonly signal: AbortSignal;
  runAndStore(schedule: Schedule): Promise<StoredRun>;
}

export interface Replayed {
  /** One per attempt. `error` if the attempt could not be stored. */
  readonly verdicts: readonly ExitOutcome[];
  /** The first attempt with the most serious result. */
  readonly shown: StoredRun;
  /** For exact replays: whether every attempt produced a byte-identical history. */
  readonly identical?: boolean;
  /** For exact replays: the SHA-256 of the first attempt's history. */
  readonly digest?: string;
}

interface ShrinkOptions {
  readonly sought: Sought | undefined;
  readonly threads: number;
  readonly store: string;
  readonly signal: AbortSignal;
  notify(line: string): void;
  /** Called if the stored result repeats the violation. */
  onStored(directory: string): void;
}
