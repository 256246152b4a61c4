import { join, relative } from 'node:path';
import { extensions } from '../../extensions/index.ts';
import { describeKept, labelOfKept } from '../../findings/kept/output.ts';
import { availabilityTable } from '../../report/data/availability.ts';
import { pageDocument } from '../../report/html.ts';
import { type Overview, overviewOf } from '../../report/overview/overview.ts';
import { describeConfiguration, summarizeCampaign } from '../../report/overview/summaries.ts';
import type { CampaignData, CampaignHead, NamedRun } from '../../report/overview/updates.ts';
import { shippedBundle } from '../../report/shipped-bundle.ts';
import { writeFileAtomic } from '../../store/atomic-file.ts';
import { files } from '../../store/names.ts';
import { judgeCampaign } from '../judge.ts';
import { gapsOf } from '../record/gaps.ts';
import { type CampaignRecord, campaignDirectory } from '../record/record.ts';
import type { Conclusion } from './conclusion.ts';
import { coverageOf } from './coverage.ts';
import { saturationOf } from './explored.ts';
import { describeOmission, leftOutOf } from './left-out.ts';
import { type NoteSource, notesWithSources } from './notes.ts';
import { promisesOf } from './promises.ts';
import { reachedInCampaign } from './reached.ts';
import { faultsIn } from './totals.ts';

/** Undefined for an ordinary campaign. */
export const conclusionOf = async (record: CampaignRecord): Promise<Conclusion | undefined> =>
  extensions.flatMap(({ conclusion }) => conclusion?.(record) ?? [])[0];

/** Writes the campaign's HTML page next to its record. */
export async function writeCampaignPage(
  store: string,
  campaign: CampaignRecord,
): Promise<{ readonly path: string; readonly overview: Overview }> {
  const overview = overviewOf(campaign.runs);
  const conclusion = await conclusionOf(campaign);
  const path = join(campaignDirectory(store, campaign.id), files.report);
  const parts = {
    title: `Campaign ${campaign.startedAt.slice(0, 16).replace('T', ' ')}`,
    headline: conclusion?.headline ?? summarizeCampaign(campaign.runs, campaign),
    noscript: 'The rest of this page needs JavaScript. The same data is in campaign.json in this directory.',
    data: new TextEncoder().encode(JSON.stringify(dataOf(store, campaign, conclusion))),
  };
  await writeFileAtomic(path, pageDocument(parts, await shippedBundle('overview')));
  return { path, overview };
}

const dataOf = (store: string, campaign: CampaignRecord, conclusion: Conclusion | undefined): CampaignData => ({
  ...headOf(campaign, conclusion),
  storePath: relative('', store) || '.',
  runs: campaign.runs,
});

const maxRunsOfNote = 3;

const namedRun = (source: NoteSource): NamedRun =>
  'seed' in source
    ? { id: source.id, name: describeConfiguration(source), ...(source.missing && { missing: true }) }
    : { id: source.id ?? '', name: `kept finding ${source.name}` };

/** The campaign's metadata, without its runs. */
export function headOf(campaign: CampaignRecord, conclusion: Conclusion | undefined): CampaignHead {
  const { id, startedAt, endedAt, planned, command } = campaign;
  const notes = notesWithSources(campaign).map(({ text, sources }) => ({
    text,
    runs: sources.slice(0, maxRunsOfNote).map(namedRun),
    otherRuns: Math.max(0, sources.length - maxRunsOfNote),
  }));
  const reached = [...saturationOf(campaign).map((line) => `the search ${line}`), ...reachedInCampaign(campaign)];
  const leftOut = leftOutOf(campaign).map(describeOmission);
  const kept = campaign.kept?.map((result) => {
    const { verdict, id = '' } = result;
    return { verdict, id, label: labelOfKept(result), text: describeKept(result) };
  });
  const tolerance = judgeCampaign(campaign).lines;
  const measured = campaign.runs.flatMap(({ availability }) => availability ?? []);
  return {
    id,
    startedAt,
    planned,
    command,
    promises: promisesOf(campaign),
    faults: faultsIn(campaign.runs),
    coverage: coverageOf(campaign),
    ...(leftOut.length > 0 && { leftOut }),
    ...(reached.length > 0 && { reached }),
    ...(notes.length > 0 && { notes }),
    ...(measured.length > 0 && { availability: availabilityTable(measured) }),
    ...(kept && { kept }),
    ...(tolerance.length > 0 && { tolerance }),
    ...(endedAt === undefined ? {} : { endedAt, ...(conclusion?.head ?? { gaps: gapsOf(campaign) }) }),
  };
}
