import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { summarizeAccepted } from '../report/overview/summaries.ts';
import { skippedFaultLines, skippedLine } from '../report/skipped-text.ts';
import { wrapText, wrapWithPrefix } from '../report/wrap.ts';
import { files } from '../store/names.ts';
import { type ExitOutcome, mostSevere } from '../support/exit-codes.ts';
import { counted } from '../support/format.ts';
import { oneLine, type Paint, painter, type TextOptions, verdictStyle } from '../support/terminal.ts';
import { tally } from './ci/results.ts';
import { searchSections } from './crash/output.ts';
import { resultOfSearch } from './crash/result.ts';
import type { FinishedCampaign } from './finish.ts';
import { failureLines, matrixLines, repeatedLines, undecidedLines, width } from './format.ts';
import { gapsOf } from './gaps.ts';
import { keptLines } from './kept/output.ts';
import { notesInCampaign } from './notes.ts';
import { reachedInCampaign } from './reached.ts';
import type { CampaignRecord } from './record.ts';
import { endedAs, outcomesOf } from './results.ts';
import { skippedInCampaign } from './skipped-faults.ts';
import { toleranceOf } from './tolerance.ts';

/** A run has no report if it never started or the disk was full. */
function reportOf(store: string, id: string): string | undefined {
  const path = join(store, id, files.report);
  return id !== '' && existsSync(path) ? path : undefined;
}

interface SummaryOptions extends TextOptions {
  /** What the exit code says, if more than the runs decides it. */
  readonly verdict?: ExitOutcome;
  /** What to try next. */
  readonly advice?: readonly string[];
}

/** Formats the terminal summary of a campaign: the result matrix, each kind of failure once, the page and the verdict. */
export function formatCampaign(campaign: FinishedCampaign, options: SummaryOptions = {}): string {
  const { store, record, page } = campaign;
  const paint = painter(options.colour ?? false);
  const pageLines = page === undefined ? [] : [`campaign  ${oneLine(page)}`];
  const parts =
    record.crash === undefined
      ? [
          ...matrixSections(campaign, paint),
          options.advice ?? [],
          [...skippedLines(campaign), ...pageLines, verdictLine(record, options, paint)],
        ]
      : [...searchSections(resultOfSearch(record), paint, (id) => reportOf(store, id)), pageLines];
  const sections = parts.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return `\n${sections.join('\n\n')}\n`;
}

function matrixSections({ store, record, overview, page }: FinishedCampaign, paint: Paint): string[][] {
  return [
    matrixLines(overview, paint),
    [
      ...(record.kept ?? []).flatMap((result) => keptLines(result, store, paint)),
      ...summarizeAccepted(record.runs).flatMap((line) => wrapWithPrefix('accepted  ', oneLine(line), width)),
    ],
    failureLines(overview, (id) => reportOf(store, id)),
    record.runs.some(({ whyNew }) => whyNew !== undefined) ? sameAsAdvice : [],
    [...undecidedLines(record.runs), ...toleranceOf(record).lines.flatMap((line) => wrapText(oneLine(line), width))],
    repeatedLines(record.runs),
    gapsOf(record),
    overview.groups.length === 0 ? reachedLines(record) : [],
    // The notes of a finding are in its report, and the others would bury it.
    noteLines(notesInCampaign(record.runs), overview.groups.length > 0 && page !== undefined ? 0 : maxNotes),
  ];
}

const sameAsAdvice = ['If a new finding is a known bug: npx faultline keep RUN --same-as NAME'];

function reachedLines(record: CampaignRecord): string[] {
  const { reached, missed } = reachedInCampaign(record);
  return [
    ...reached.flatMap((line) => wrapWithPrefix('reached   ', oneLine(line), width)),
    ...missed.flatMap((line) => wrapWithPrefix('never     ', oneLine(line), width)),
  ];
}

const maxNotes = 5;

function noteLines(notes: readonly string[], maxShown: number): string[] {
  const left = notes.length - maxShown;
  const more = maxShown === 0 ? `${counted(left, 'note')} on the page` : `and ${left} more on the page`;
  return [...notes.slice(0, maxShown), ...(left > 0 ? [more] : [])].map((note) => `note      ${oneLine(note)}`);
}

/** The reasons are on the page, if there is one. */
function skippedLines({ record, page }: FinishedCampaign): string[] {
  const skipped = skippedInCampaign(record.runs);
  return page === undefined ? skippedFaultLines(skipped) : skippedLine(skipped, 'on the page');
}

function verdictLine(record: CampaignRecord, options: SummaryOptions, paint: Paint): string {
  const verdict = options.verdict ?? mostSevere(outcomesOf(record));
  const ended = record.runs.map((run) => endedAs(run.verdict));
  const kept = (record.kept ?? []).map((result) => result.verdict);
  const tallies = [tally(ended, 'run'), ...(kept.length === 0 ? [] : [tally(kept, 'kept finding')])];
  return `verdict   ${paint(verdictStyle(verdict), verdict)} (${tallies.join('; ')})`;
}
