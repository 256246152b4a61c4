/** The result of a crash search for the terminal and for CI. */

import type { CampaignRecord } from '../../../campaign/record/record.ts';
import type { Conclusion } from '../../../campaign/summary/conclusion.ts';
import { briefLine } from '../../../report/brief.ts';
import type { CiCase, CiProblem, CiResults } from '../../../report/ci/results.ts';
import type { CrashFinding, CrashSearchResult, PointResult } from '../../../report/overview/crash-search.ts';
import { wrapWithPrefix } from '../../../report/wrap.ts';
import { defined } from '../../../support/defined.ts';
import { count, shellCommand } from '../../../support/format.ts';
import { oneLine, type Paint, printable, table, verdictStyle } from '../../../support/terminal.ts';
import { resultOfSearch } from './result.ts';

const width = 80;
const maxListed = 10;

function limited(lines: readonly string[]): string[] {
  const more = lines.length > maxListed ? [`and ${count(lines.length - maxListed)} more; see the page`] : [];
  return [...lines.slice(0, maxListed), ...more];
}

const listed = (label: string, lines: readonly string[]): string[] =>
  limited(lines).flatMap((line) => wrapWithPrefix(`${label}  `, oneLine(line), width));

/** The sections of the terminal summary. */
function searchSections(
  { verdict, why, findings, points, gaps, notes }: CrashSearchResult,
  paint: Paint,
  reportOf: (id: string) => string | undefined,
): string[][] {
  const [header = [], ...rows] = tableOf(points);
  const missed = points.filter(({ status }) => status === 'did not recur').map(({ name }) => name);
  const style = verdictStyle(verdict === 'error' ? 'violation' : verdict);
  return [
    ...findings.map((finding) => findingLines(finding, paint, reportOf(finding.example.id))),
    rows.length === 0 ? [] : table({ header, rows, numeric: [1, 2, 3, 4, 5] }, paint),
    listed('did not recur', missed),
    listed(
      'undecided',
      gaps.filter((gap) => gap !== why),
    ),
    limited(notes).map((note) => briefLine('note  ', note, 'page')),
    wrapWithPrefix('', oneLine(`${verdict}: ${why}`), width).map((line) => paint(['bold', style], line)),
  ];
}

function findingLines({ title, status, explanation, example }: CrashFinding, paint: Paint, report?: string): string[] {
  if (status === 'accepted') return listed(status, [title]);
  const wrapped = (line: string): string[] =>
    line.startsWith(' ') ? [printable(`  ${line}`)] : wrapWithPrefix('  ', oneLine(line), width);
  return [
    paint('bold', oneLine(status === 'violation' ? title : `${title} (${status})`)),
    ...explanation.flatMap(wrapped),
    ...(report === undefined ? [] : [`  report  ${oneLine(report)}`]),
    `  repeat  ${oneLine(shellCommand(example.command))}`,
  ];
}

/** The header, and one row for each phase. */
function tableOf(points: readonly PointResult[]): string[][] {
  const columns = [['pass'], ['violation'], ['undecided', 'not tested'], ['did not recur']];
  const phases = Map.groupBy(points, ({ name }) => name.replace(/: .*/s, ''));
  return [
    ['phase', 'points', 'passed', 'failed', 'undecided', 'did not recur'],
    ...Array.from(phases, ([phase, own]) => [
      oneLine(phase),
      count(own.length),
      ...columns.map((statuses) => count(own.filter(({ status }) => statuses.includes(status)).length)),
    ]),
  ];
}

/** Each finding and each point that passed is a case. One more case has the search's own completeness. */
function ciResultsOfSearch(record: CampaignRecord, result: CrashSearchResult): CiResults {
  const { findings, points, gaps, notes } = result;
  const group = `${record.runs[0]?.system ?? 'faultline'}.crash`;
  const verdicts = { violation: 'violation', accepted: 'pass', unconfirmed: 'undecided' } as const;
  const wallMs = new Map(record.runs.map((run) => [run.id, run.wallMs ?? 0]));
  const wallMsOf = (id: string): number => defined(wallMs.get(id), 'the runs of a point are in the record');
  const ofFindings = findings.map(({ title, status, explanation, example }) => ({
    name: status === 'accepted' ? `${title} (accepted)` : title,
    verdict: verdicts[status],
    headline: example.headline,
    explanation,
    repeat: shellCommand(example.command),
  }));
  const missed = points.filter(({ status }) => status === 'did not recur').map(({ name }) => `did not recur: ${name}`);
  const ofSearch = {
    name: 'completeness',
    verdict: gaps.length === 0 ? 'pass' : result.verdict === 'error' ? 'error' : 'undecided',
    headline: gaps[0] ?? '',
    explanation: [...gaps, ...missed, ...notes],
    repeat: shellCommand(record.command),
  } as const;
  const ofPoints = points
    .filter(({ status }) => status === 'pass')
    .map(({ name, runs }): CiCase => {
      const seconds = runs.reduce((sum, id) => sum + wallMsOf(id), 0) / 1000;
      return { group, name, verdict: 'pass', seconds, headline: '', details: [] };
    });
  const reported = [...ofFindings, ofSearch];
  return {
    title: 'faultline crash',
    startedAt: new Date(record.startedAt),
    cases: [
      ...reported.map(({ repeat, ...one }) => ({ ...one, group, seconds: 0, details: [`repeat ${repeat}`] })),
      ...ofPoints,
    ],
    problems: reported.flatMap(({ name, verdict, explanation, repeat }): CiProblem | [] =>
      verdict === 'pass' ? [] : { verdict, title: name, text: explanation.join('\n'), repeat },
    ),
    table: tableOf(points),
  };
}

export function conclusionOfSearch(record: CampaignRecord): Conclusion {
  const result = resultOfSearch(record);
  return {
    verdict: result.verdict,
    headline: result.why,
    head: { gaps: result.gaps, crash: result },
    sections: (paint, reportOf) => searchSections(result, paint, reportOf),
    ciResults: () => ciResultsOfSearch(record, result),
  };
}
