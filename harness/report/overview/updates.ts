import type { StoredHead } from '../../store/head.ts';
import type { RunRecord, VerdictRecord } from '../../store/run-record.ts';
import type { AvailabilityTable } from '../data/availability.ts';
import type { CrashSearchResult } from './crash-search.ts';
import type { RunDot } from './overview.ts';
import type { SoakView } from './soak.ts';

/** The response to a poll by the page: the full state at first, and later the changes. */
export interface StoreUpdate {
  /** Identifies the server instance. If it changes, the page must discard its state. */
  readonly server: string;
  /** The version to send with the next poll. */
  readonly version: number;
  /** New or changed; the newest first. */
  readonly runs: readonly RunDot[];
  /** Ids of runs that were deleted. */
  readonly gone: readonly string[];
  /** Relative to the server's working directory. */
  readonly storePath: string;
  /** The number of runs and campaigns that have not been sent yet. */
  readonly behind: number;
  /** Newest first. */
  readonly campaigns: readonly CampaignHead[];
  /** Newest first. */
  readonly soaks: readonly SoakView[];
  readonly live: readonly LiveRun[];
}

/** Reads what has changed among an extension's records, and resolves to its fields of the update. */
export type StoreWatcher = () => Promise<Partial<StoreUpdate>>;

export interface CampaignHead {
  readonly id: string;
  readonly startedAt: string;
  readonly endedAt?: string;
  readonly planned: number;
  readonly command: readonly string[];
  /** For a finished campaign: the runs or shards that are missing. */
  readonly gaps?: readonly string[];
  /** For a finished `faultline crash`. */
  readonly crash?: CrashSearchResult;
  readonly promises?: readonly PromiseResult[];
  /** What was injected in total, as phrases. */
  readonly faults?: readonly string[];
  readonly coverage?: readonly CoverageTable[];
  /** Each with the way to test it. */
  readonly leftOut?: readonly string[];
  readonly reached?: readonly string[];
  readonly notes?: readonly CampaignNote[];
  readonly availability?: AvailabilityTable;
  readonly kept?: readonly KeptRow[];
  /** Why undecided runs are tolerated, or not. */
  readonly tolerance?: readonly string[];
}

export interface PromiseResult {
  readonly system: string;
  /** `a lock has one holder` */
  readonly promise: string;
  readonly state: 'held' | 'broken' | 'not tested';
  /** The evidence, or the remedy. */
  readonly why: string;
  /** The accepted findings, if nothing else has broken the promise or cast doubt on it. */
  readonly accepted?: readonly string[];
}

export interface CampaignNote {
  readonly text: string;
  /** The first few runs that it is about, and the number of the others. */
  readonly runs: readonly NamedRun[];
  readonly otherRuns: number;
}

export interface NamedRun extends Pick<RunDot, 'id' | 'missing'> {
  readonly name: string;
}

export interface CoverageTable {
  readonly system: string;
  readonly faults: readonly string[];
  /** Each has a cell for each fault. */
  readonly rows: readonly { readonly workload: string; readonly cells: readonly CoverageCell[] }[];
}

/** The runs of one workload that had one kind of fault. */
export interface CoverageCell {
  /** `not searched`: the search never combines the two. */
  readonly state: 'passed' | 'failed' | 'undecided' | 'skipped' | 'not tested' | 'not searched';
  readonly why?: string;
  readonly runs: number;
  readonly injections: number;
  /** Of the first few runs, those that did not pass first. */
  readonly ids: readonly string[];
}

/** The test of a kept finding. */
export interface KeptRow {
  readonly verdict: RunDot['verdict'];
  readonly label: string;
  readonly text: string;
  /** The run that shows the result. */
  readonly id: string;
}

/** The data embedded in a campaign's page. */
export interface CampaignData extends CampaignHead {
  /** Relative to the directory in which the campaign ran. */
  readonly storePath?: string;
  readonly runs: readonly RunDot[];
}

/** A run in progress, derived from its history. Times are nanoseconds since its start. */
export interface LiveRun {
  readonly id: string;
  readonly phase: string;
  /** The time of the last event. */
  readonly atNs: number;
  /** The planned duration of the load, which started at `loadNs`. */
  readonly timeLimitMs: number;
  readonly loadNs?: number;
  readonly operations: { readonly ok: number; readonly failed: number; readonly unknown: number };
  /** The active faults. */
  readonly faults: readonly { readonly text: string; readonly fromNs: number }[];
}

/** A run's stored records, without its history and logs. */
export interface RunDetails {
  /** Races have only this. */
  readonly head?: StoredHead | undefined;
  readonly run?: RunRecord | undefined;
  readonly verdict?: VerdictRecord | undefined;
}
