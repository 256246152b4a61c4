/** The result of a race in the terminal. */

import { briefLine } from '../../../report/brief.ts';
import { wrapWithPrefix } from '../../../report/wrap.ts';
import { guessTitle, type RaceFinding, type RaceVerdict, type RouteCoverage } from '../../../store/race-record.ts';
import { counted, shellCommand } from '../../../support/format.ts';
import { oneLine, painter, table, verdictStyle } from '../../../support/terminal.ts';
import { evidenceLines, type Layout } from './evidence-text.ts';
import { plainNotesOf, warningsOf, warningTitle } from './problems.ts';

const plain: Layout = { width: 120, paint: painter(false) };
const maxNotes = 8;

export const effortOf = ({ executions, seconds }: RaceVerdict): string =>
  `${counted(executions, 'execution')} in ${seconds.toFixed(1)} s`;

export const acceptHint = ({ title }: RaceFinding, { entry }: RaceVerdict) =>
  entry === undefined
    ? { place: 'race', text: `accept: ['${title.replaceAll("'", "''")}']` }
    : { place: 'command', text: shellCommand(['--accept', title]) };

const wrap = (head: string, text: string, { width }: Layout): string[] => wrapWithPrefix(head, oneLine(text), width);

const plainNoteLines = (note: string, layout: Layout): string[] =>
  layout.isBrief ? [briefLine('  note     ', note, 'report')] : wrap('  note     ', note, layout);

export function raceLines(result: RaceVerdict, layout = plain): string[] {
  const { race, verdict, why } = result;
  const [first, ...rest] = wrapWithPrefix(
    verdict.padEnd(11),
    oneLine(`${race}: ${why}; ${effortOf(result)}`),
    layout.width,
  );
  const head = [layout.paint(verdictStyle(verdict), verdict) + first!.slice(verdict.length), ...rest];
  if (result.routes === undefined) return [...head, ...detailLines(result, layout)];
  // The verdict of a recording stays on the last screen.
  return [...warningLines(result, layout), ...head, ...scopeLines(result, layout), ...summaryLines(result, layout)];
}

export function detailLines(result: RaceVerdict, layout = plain): string[] {
  const { findings, evidence, requests, entry, routes } = result;
  return [
    ...scopeLines(result, layout),
    ...findings.flatMap((finding) => findingLines(finding, result, layout)),
    ...(evidence === undefined ? [] : evidenceLines(evidence, requests, layout)),
    ...warningLines(result, layout),
    ...(routes !== undefined ? summaryLines(result, layout) : entry === undefined ? noteLines(result, layout) : []),
  ];
}

export const leftText = (left: readonly string[]): string =>
  `${left.join(', ')}; the next audit with this store starts with these routes and any new ones`;

function scopeLines({ notRaced = [], racedWork = [], findings, left }: RaceVerdict, layout: Layout): string[] {
  return [
    ...(left === undefined ? [] : wrap('  left: ', leftText(left), layout)),
    ...(racedWork.length === 0 || findings.length > 0 ? [] : wrap('  also raced: ', racedWork.join('; '), layout)),
    ...(notRaced.length === 0 ? [] : wrap('  not raced: ', notRaced.join('; '), layout)),
  ];
}

function findingLines(finding: RaceFinding, result: RaceVerdict, layout: Layout): string[] {
  const { isAccepted, title, explanation, summary, remedies } = finding;
  if (isAccepted) return wrap('  accepted ', title, layout);
  const { place, text } = acceptHint(finding, result);
  return [
    ...(explanation ? [] : ['', ...wrap('  ', summary, layout)]),
    ...evidenceLines(finding, result.requests, layout),
    ...(explanation || remedies.length === 0 ? [] : wrap('  Usual remedies: ', remedies.join('; '), layout)),
    ...(result.tests ?? []).flatMap((test) => wrap('  From the test: ', test, layout)),
    `  To tolerate it, add to the ${place}:  ${oneLine(text)}`,
    '',
  ];
}

/** A recording can have dozens, so only the first of each kind gets its diagram. */
function warningLines(result: RaceVerdict, layout: Layout): string[] {
  const head = result.routes === undefined ? '  warning  ' : 'warning    ';
  const heading = (text: string): string[] =>
    wrap(head, text, layout).map((line) => line.replace(head, layout.paint('yellow', head)));
  const kinds = Map.groupBy(warningsOf(result), ({ warning, note }) => (result.routes ? warning : note));
  return [...kinds.values()].flatMap(([first, ...others]) => [
    ...heading(warningTitle(first!)),
    ...evidenceLines(first!, first!.requests, layout),
    ...(first!.explanation?.remedy ? [''] : []),
    ...others.flatMap((one) => heading(`${warningTitle(one)}; see the report`)),
    ...(others.length > 0 ? [''] : []),
  ]);
}

function summaryLines(result: RaceVerdict, layout: Layout): string[] {
  const { limits, routes = [] } = result;
  const notes = plainNotesOf(result);
  const guesses = limits.filter((limit) => limit.startsWith(guessTitle));
  return [
    ...notes.slice(0, maxNotes).flatMap((note) => plainNoteLines(note, layout)),
    ...(notes.length > maxNotes ? [`  the report has ${counted(notes.length - maxNotes, 'more note')}`] : []),
    ...guesses.slice(0, maxNotes).flatMap((guess) => wrap('  ', guess, layout)),
    ...(guesses.length > maxNotes ? [`  the report has ${guesses.length - maxNotes} more of these guesses`] : []),
    ...(limits.length > 0 ? [layout.paint('dim', '  the report lists what was renamed or left out')] : []),
    ...(routes.length === 0 ? [] : ['', ...table(routeTable(routes), layout.paint)]),
  ];
}

function noteLines(result: RaceVerdict, layout: Layout): string[] {
  return [
    ...plainNotesOf(result).flatMap((note) => {
      const shown = result.noted?.find((one) => one.note === note);
      return [...plainNoteLines(note, layout), ...(shown ? evidenceLines(shown, shown.requests, layout) : [])];
    }),
    ...result.limits.flatMap((limit) => wrap(' '.repeat(11), limit, layout)).map((line) => layout.paint('dim', line)),
  ];
}

export const routeTable = (routes: readonly RouteCoverage[]) => ({
  header: ['route', 'requests', 'races', 'result'],
  numeric: [1, 2],
  rows: routes.map(({ route, requests, explored, unexplored, findings, why }) => {
    const found = findings.length > 0 ? [`found: ${findings.join(', ')}`] : [];
    const open = why === undefined ? [] : [`${explored === 0 ? 'not explored' : 'incomplete'}: ${why}`];
    const races = unexplored === 0 ? `${explored}` : `${explored} of ${explored + unexplored}`;
    return [route, `${requests}`, races, [...found, ...open].join('; ') || 'no finding'].map(oneLine);
  }),
});
