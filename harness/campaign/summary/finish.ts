import { join } from 'node:path';
import { linkToCampaign } from '../../report/navigation.ts';
import { isReplayable, type Overview, overviewOf } from '../../report/overview/overview.ts';
import { markLatest } from '../../store/layout.ts';
import { describeDiskError } from '../../support/disk-errors.ts';
import { describeCaughtError } from '../../support/terminal.ts';
import type { CampaignRecord } from '../record/record.ts';
import { conclusionOf, writeCampaignPage } from './campaign-page.ts';
import type { Conclusion } from './conclusion.ts';

export interface FinishedCampaign {
  readonly store: string;
  readonly record: CampaignRecord;
  readonly overview: Overview;
  readonly conclusion?: Conclusion | undefined;
  /** Absent if the page could not be written. */
  readonly page?: string | undefined;
  readonly pageError?: string;
}

/** Builds the overview and page of a campaign that has finished or been merged. */
export async function finishCampaign(store: string, record: CampaignRecord): Promise<FinishedCampaign> {
  const overview = inPlanOrder(overviewOf(record.runs), record);
  const finished = { store, record, overview, conclusion: await conclusionOf(record) };
  await linkOtherReports(store, record);
  try {
    return { ...finished, page: (await writeCampaignPage(store, record)).path };
  } catch (error) {
    // The results remain valid without the page.
    return { ...finished, pageError: describeCaughtError('the page could not be written', error) };
  }
}

/** The records of races and of shrunk runs do not name their campaign, so their reports have no link to it yet. */
async function linkOtherReports(store: string, { id: campaign, runs }: CampaignRecord): Promise<void> {
  for (const { id, races, shrunk } of runs) {
    if (races !== undefined && id !== '') await linkToCampaign(join(store, id), campaign);
    if (shrunk?.id !== undefined) await linkToCampaign(join(store, shrunk.id), campaign);
  }
}

/** Makes `latest` the run that the user will want to open, shrink or keep. */
export async function markFirstFinding({ store, overview }: FinishedCampaign): Promise<void> {
  const findings = overview.groups.map(({ smallest }) => smallest).filter(isReplayable);
  const finding = findings.find(({ isTrial }) => !isTrial) ?? findings[0];
  if (finding === undefined) return;
  await markLatest(store, join(store, finding.shrunk?.id ?? finding.id)).catch((error: unknown) => {
    if (describeDiskError(error) === undefined) throw error;
  });
}

/** Orders workloads and faults as the plan lists them, regardless of which run started first. */
function inPlanOrder({ cells, ...rest }: Overview, { runs }: CampaignRecord): Overview {
  const places = new Map(runs.map((run, place) => [run.id + run.startedAt, place]));
  const placeOf = ({ runs: own }: Overview['cells'][number]): number =>
    Math.min(...own.map(({ id, startedAt }) => places.get(id + startedAt) ?? 0));
  return { cells: [...cells].sort((a, b) => placeOf(a) - placeOf(b)), ...rest };
}
