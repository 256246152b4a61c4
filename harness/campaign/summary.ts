import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Overview } from '../report/overview/overview.ts';
import { skippedFaultLines } from '../report/skipped-text.ts';
import { files } from '../store/names.ts';
import { oneLine, type Paint, painter, type TextOptions } from '../support/terminal.ts';
import { tally } from './ci/results.ts';
import { searchSections } from './crash/output.ts';
import { resultOfSearch } from './crash/result.ts';
import { failureLines, matrixLines, undecidedLines } from './format.ts';
import { gapsOf } from './gaps.ts';
import type { CampaignRecord } from './record.ts';
import { endedAs } from './results.ts';
import { skippedInCampaign } from './skipped-faults.ts';

/** A run has no report if it never started or the disk was full. */
function reportOf(store: string, id: string): string | undefined {
  const path = join(store, id, files.report);
  return id !== '' && existsSync(path) ? path : undefined;
}

export interface FinishedCampaign {
  readonly store: string;
  readonly record: CampaignRecord;
  readonly overview: Overview;
  /** Absent if the page could not be written. */
  readonly page?: string | undefined;
}

/**
 * Formats the terminal summary of a campaign: the result matrix, each kind of failure once, and the path of the page.
 */
export function formatCampaign(campaign: FinishedCampaign, { colour = false }: TextOptions = {}): string {
  const { store, record, page } = campaign;
  const paint = painter(colour);
  const parts = [
    ...(record.crash === undefined
      ? matrixSections(campaign, paint)
      : searchSections(resultOfSearch(record), paint, (id) => reportOf(store, id))),
    page === undefined ? [] : [`campaign  ${oneLine(page)}`],
  ];
  const sections = parts.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return `\n${sections.join('\n\n')}\n`;
}

function matrixSections({ store, record, overview }: FinishedCampaign, paint: Paint): string[][] {
  const ended = record.runs.map(({ verdict }) => endedAs(verdict));
  return [
    matrixLines(overview, paint),
    skippedFaultLines(skippedInCampaign(record.runs)),
    failureLines(overview, ({ id }) => reportOf(store, id)),
    undecidedLines(record.runs),
    gapsOf(record),
    [tally(ended, 'run')],
  ];
}
