import { createContext } from 'preact';
import type { RunDot } from '../overview.ts';
import type { SoakView } from '../soak.ts';
import type { CampaignData, CampaignHead, LiveRun } from '../updates.ts';

/** The state of the overview page, loaded from a campaign's file or from the server. */
export interface OverviewState {
  /** Newest first. */
  readonly runs: readonly RunDot[];
  readonly campaigns: readonly CampaignHead[];
  readonly soaks: readonly SoakView[];
  readonly live: readonly LiveRun[];
  /** Without it, a command names a run relative to the store. */
  readonly storePath?: string | undefined;
  /** The number of stored runs and campaigns that are not loaded yet. */
  readonly behind: number;
  /** Set while the server is unreachable. */
  readonly connectionError?: string;
}

interface StoreLocation {
  /** The base URL of the run directories. */
  readonly base: string;
  /** A server provides their records. */
  readonly served: boolean;
}

export const Store = createContext<StoreLocation>({ base: '', served: false });

export const reportOf = (base: string, { id, missing }: Pick<RunDot, 'id' | 'missing'>): string | undefined =>
  missing || id === '' ? undefined : `${base}${id.split('/').map(encodeURIComponent).join('/')}/report.html`;

export const stateOfCampaign = ({ runs, storePath, ...head }: CampaignData): OverviewState => ({
  runs: runs.map((run) => ({ ...run, campaign: head.id })).reverse(),
  storePath,
  campaigns: [head],
  soaks: [],
  live: [],
  behind: 0,
});

export const newestFirst = (a: RunDot, b: RunDot): number =>
  a.startedAt < b.startedAt ? 1 : a.startedAt > b.startedAt ? -1 : 0;
