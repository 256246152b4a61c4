/** The terminal summary of a campaign. It has a line for each promise. The page and `--details` have what else does not fit. */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { keptLines } from '../../findings/kept/output.ts';
import { tally } from '../../report/ci/results.ts';
import { summarizeAccepted } from '../../report/overview/summaries.ts';
import { width } from '../../report/terminal-lines.ts';
import { wrapText } from '../../report/wrap.ts';
import { isSuspect } from '../../store/doubts.ts';
import { files } from '../../store/names.ts';
import type { ExitOutcome } from '../../support/exit-codes.ts';
import { counted, duration } from '../../support/format.ts';
import { oneLine, type Paint, painter, type TextOptions, verdictStyle } from '../../support/terminal.ts';
import { nsPerSecond } from '../../support/time.ts';
import { endedAs, judgeCampaign } from '../judge.ts';
import { gapsOf } from '../record/gaps.ts';
import type { CampaignRecord } from '../record/record.ts';
import { labelled, leftOutLines, listLines, noteLines } from './brief-lines.ts';
import { saturationOf } from './explored.ts';
import type { FinishedCampaign } from './finish.ts';
import { failureLines, matrixLines, repeatedLines, suspectLines, undecidedLines } from './format.ts';
import { describeOmission, leftOutOf } from './left-out.ts';
import { notesInCampaign } from './notes.ts';
import { promiseLines } from './promise-lines.ts';
import { promisesOf } from './promises.ts';
import { reachedInCampaign } from './reached.ts';
import { faultsIn } from './totals.ts';

interface SummaryOptions extends TextOptions {
  /** What the exit code says, if more than the runs decides it. */
  readonly verdict?: ExitOutcome;
  /** Commands to try next. */
  readonly next?: readonly string[];
  /** Leaves nothing to the page. */
  readonly details?: boolean;
}

/** Of a pass, besides its promises. */
const maxOtherLines = 12;

export function formatCampaign(campaign: FinishedCampaign, options: SummaryOptions = {}): string {
  const { store, record, conclusion, page, pageError } = campaign;
  const paint = painter(options.colour ?? false);
  const place = page === undefined ? pageError : shownPath(page);
  const pageLines = place === undefined ? [] : [`campaign  ${place}`];
  if (conclusion !== undefined) return joined([...conclusion.sections(paint, (id) => reportOf(store, id)), pageLines]);
  const verdict = options.verdict ?? judgeCampaign(record).verdict;
  const end = [
    ...(options.next ?? []).map((command, at) => (at === 0 ? 'try' : '').padEnd(10) + oneLine(command)),
    ...pageLines,
    ...verdictLines(record, verdict, paint),
  ];
  const promises = promiseLines(promisesOf(record), paint);
  if (options.details || page === undefined)
    return joined([
      matrixLines(campaign.overview, paint),
      ...problemSections(campaign, paint, true),
      promises,
      allFacts(record),
      end,
    ]);
  // The empty line before them counts too.
  const facts = verdict === 'pass' ? factsOfPass(record, maxOtherLines - 1 - end.length) : factsBesideProblems(record);
  return joined([...problemSections(campaign, paint, false), promises, [...facts, ...end]]);
}

/** The last line of `--json`. */
export const jsonOfSummary = (record: CampaignRecord): object => ({
  promises: promisesOf(record),
  leftOut: leftOutOf(record).map(({ what, why, how }) => ({ what, why, how })),
});

function joined(parts: readonly (readonly string[])[]): string {
  const sections = parts.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return `\n${sections.join('\n\n')}\n`;
}

/** Relative, if it is inside the working directory. */
const shownPath = (path: string): string => oneLine(relative('', path).startsWith('..') ? path : relative('', path));

/** A run has no report if it never started or the disk was full. */
function reportOf(store: string, id: string): string | undefined {
  const path = join(store, id, files.report);
  return id !== '' && existsSync(path) ? shownPath(path) : undefined;
}

const maxUndecidedShown = 5;

/** Empty for a pass, unless `isWhole`. */
function problemSections({ store, record, overview }: FinishedCampaign, paint: Paint, isWhole: boolean): string[][] {
  const { verdict, tolerated, lines } = judgeCampaign(record);
  const kept = (record.kept ?? []).filter(({ verdict }) => isWhole || verdict !== 'pass');
  const runs = record.runs.filter((run) => isWhole || !tolerated.has(run));
  const { suspects = [], others = [] } = Object.groupBy(runs, ({ doubts = [] }) =>
    doubts.some(isSuspect) ? 'suspects' : 'others',
  );
  const maxShown = isWhole ? Infinity : maxUndecidedShown;
  const undecided = undecidedLines(others, (id) => reportOf(store, id), maxShown);
  return [
    kept.flatMap((result) => keptLines(result, store, paint)),
    failureLines(overview, (id) => reportOf(store, id)),
    suspectLines(suspects, (id) => reportOf(store, id), maxShown),
    undecided.length + suspects.length === 0 && verdict !== 'undecided'
      ? []
      : [...undecided, ...lines.flatMap((line) => wrapText(oneLine(line), width))],
    isWhole ? repeatedLines(record.runs) : [],
    gapsOf(record),
  ];
}

function totalLines(record: CampaignRecord, maxLines: number): string[] {
  return [
    ...listLines('faults', faultsIn(record.runs), maxLines),
    ...listLines('kept', keptPhrases(record), Math.max(1, maxLines - 1)),
  ];
}

/** What needs the reader's attention comes first. */
function keptPhrases({ kept = [], runs }: CampaignRecord): string[] {
  const named = (state: string): string[] => kept.filter((one) => one.state === state).map(({ name }) => name);
  const inRuns = summarizeAccepted(runs);
  const onlyTested = named('accepted').filter((name) => !runs.some(({ accepted }) => accepted?.includes(name)));
  const fixed = named('fixed').length;
  const checked = named('not recurred').length;
  return [
    ...named('accepted, but not found').map((name) => `${name} (accepted, but not found)`),
    ...[...inRuns, ...onlyTested].map((text) => `accepted ${text}`),
    ...(fixed === 0 ? [] : [`${counted(fixed, 'finding')} still fixed`]),
    ...(checked === 0 ? [] : [`${counted(checked, 'finding')} did not recur in a quick check`]),
  ];
}

function notesOf(record: CampaignRecord): string[] {
  const repeated = record.runs.filter(({ firstAttempt }) => firstAttempt !== undefined).length;
  return [
    ...(repeated === 0
      ? []
      : [`an overload left ${counted(repeated, 'run')} undecided at first; each was repeated alone`]),
    ...notesInCampaign(record),
  ];
}

const searchLines = (record: CampaignRecord): string[] =>
  saturationOf(record).flatMap((line) => labelled('search', line));

function factsOfPass(record: CampaignRecord, maxLines: number): string[] {
  const notes = [...judgeCampaign(record).lines, ...notesOf(record)];
  const totals = [...totalLines(record, 2), ...searchLines(record)];
  const noteRoom = Math.min(notes.length, 1);
  const leftOut = leftOutLines(leftOutOf(record), maxLines - totals.length - noteRoom);
  return [...totals, ...leftOut, ...noteLines(notes, maxLines - totals.length - leftOut.length)];
}

/** The notes of a finding are in its report, and the others would bury it. */
function factsBesideProblems(record: CampaignRecord): string[] {
  const { length } = notesOf(record);
  return [
    ...totalLines(record, 3),
    ...leftOutLines(leftOutOf(record), 4),
    ...(length === 0 ? [] : labelled('note', `${counted(length, 'note')} on the page`)),
  ];
}

const allFacts = (record: CampaignRecord): string[] => [
  ...totalLines(record, Infinity),
  ...searchLines(record),
  ...reachedInCampaign(record).flatMap((line) => labelled('reached', line)),
  ...leftOutOf(record).flatMap((one) => labelled('left out', describeOmission(one))),
  ...notesInCampaign(record).flatMap((note) => labelled('note', note)),
];

function verdictLines(record: CampaignRecord, verdict: ExitOutcome, paint: Paint): string[] {
  const { runs, kept = [], command, startedAt, endedAt } = record;
  const ended = runs.map((run) => endedAs(run.verdict));
  const open = kept.map((result) => result.verdict).filter((one) => one !== 'pass');
  const tallies = [tally(ended, 'run'), ...(open.length === 0 ? [] : [tally(open, 'kept finding')])];
  // A file may have its own seed.
  const seed = command.includes('--seed')
    ? command[command.indexOf('--seed') + 1]
    : runs.find((run) => !run.races)?.seed;
  const seconds = endedAt === undefined ? undefined : Math.ceil((Date.parse(endedAt) - Date.parse(startedAt)) / 1000);
  const text = [
    `${verdict} (${tallies.join('; ')})`,
    ...(seed === undefined ? [] : [`seed ${seed}`]),
    ...(seconds === undefined ? [] : [seconds < 120 ? `${seconds} s` : duration(seconds * nsPerSecond)]),
  ];
  return labelled('verdict', text.join(', ')).map((line, at) =>
    at === 0 ? line.replace(`   ${verdict}`, `   ${paint(verdictStyle(verdict), verdict)}`) : line,
  );
}
