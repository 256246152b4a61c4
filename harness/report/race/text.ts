/** The result of a race in the terminal. */
import type { RaceEvidence, RaceFinding, RaceLine, RaceVerdict, RouteCoverage } from '../../store/race-record.ts';
import { counted } from '../../support/format.ts';
import { oneLine, type Paint, painter, table, verdictStyle } from '../../support/terminal.ts';
import { wrapText, wrapWithPrefix } from '../wrap.ts';

export interface Layout {
  readonly width: number;
  readonly paint: Paint;
}

const plain: Layout = { width: 120, paint: painter(false) };
const styles = { request: 'bold', statement: 'reset', wait: 'yellow', fault: 'red', response: 'bold' } as const;
const maxStatementLength = 300;
const maxNotes = 8;
const maxOutlined = 3;

export const effortOf = ({ executions, seconds }: RaceVerdict): string =>
  `${counted(executions, 'execution')} in ${seconds.toFixed(1)} s`;

export const acceptHint = ({ title }: RaceFinding): string => `accept: ['${title.replaceAll("'", "''")}']`;

export const parametersText = ({ parameters = [] }: RaceLine): string =>
  parameters.length === 0 ? '' : `[${parameters.map((value) => JSON.stringify(value)).join(', ')}]`;

export const laneTitle = ({ name, node }: RaceVerdict['requests'][number]): string =>
  node ? `${name} on ${node}` : name;

export function raceLines(result: RaceVerdict, layout = plain): string[] {
  const { race, verdict, why } = result;
  const [first, ...rest] = wrapWithPrefix(
    verdict.padEnd(11),
    oneLine(`${race}: ${why}; ${effortOf(result)}`),
    layout.width,
  );
  return [
    layout.paint(verdictStyle(verdict), verdict) + first!.slice(verdict.length),
    ...rest,
    ...detailLines(result, layout),
  ];
}

export function detailLines(result: RaceVerdict, layout = plain): string[] {
  const notRaced = oneLine(result.notRaced?.join('; ') ?? '');
  const raced = oneLine(result.findings.length > 0 ? '' : (result.racedWork?.join('; ') ?? ''));
  return [
    ...(raced === '' ? [] : wrapWithPrefix('  also raced: ', raced, layout.width)),
    ...(notRaced === '' ? [] : wrapWithPrefix('  not raced: ', notRaced, layout.width)),
    ...bodyLines(result, layout),
  ];
}

function bodyLines(result: RaceVerdict, layout: Layout): string[] {
  const { findings, evidence, notes, limits, entry, routes } = result;
  const wrap = (head: string, text: string): string[] => wrapWithPrefix(head, oneLine(text), layout.width);
  if (routes !== undefined)
    return [
      ...notes.slice(0, maxNotes).flatMap((note) => wrap('  note     ', note)),
      ...(notes.length > maxNotes ? [`  the report has ${counted(notes.length - maxNotes, 'more note')}`] : []),
      ...(limits.length > 0 ? [layout.paint('dim', '  the report lists what was renamed or left out')] : []),
      ...(routes.length === 0 ? [] : ['', ...table(routeTable(routes), layout.paint)]),
    ];
  // A recording can have many findings, each with hundreds of statements. The report has those.
  if (entry !== undefined)
    return [
      ...[...findings.filter(({ isAccepted }) => !isAccepted), ...(evidence ? [evidence] : [])].flatMap((one) =>
        outline(one, layout),
      ),
      ...findings.flatMap(({ isAccepted, title }) => (isAccepted ? wrap('  accepted ', title) : [])),
      '',
    ];
  const explain = (finding: RaceFinding): string[] => [
    ...['', ...wrap('  ', finding.summary), ...evidenceLines(finding, result, layout)],
    ...(finding.remedies.length === 0
      ? []
      : ['  Usual remedies:', ...finding.remedies.flatMap((one) => wrap('    - ', one))]),
    ...[`  To tolerate it, add to the race:  ${oneLine(acceptHint(finding))}`, ''],
  ];
  return [
    ...findings.flatMap((finding) => (finding.isAccepted ? wrap('  accepted ', finding.title) : explain(finding))),
    ...(evidence === undefined ? [] : evidenceLines(evidence, result, layout)),
    ...notes.flatMap((note) => {
      const shown = result.noted?.find((one) => one.note === note);
      return [...wrap('  note     ', note), ...(shown ? evidenceLines(shown, shown, layout) : [])];
    }),
    ...limits.flatMap((limit) => wrap(' '.repeat(11), limit)).map((line) => layout.paint('dim', line)),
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

function outline({ lines, sections, caused = [] }: RaceEvidence, { width }: Layout): string[] {
  const shown = [
    ...lines.flatMap(({ kind, text }, at) =>
      kind === 'request' || kind === 'fault' || lines[at + 1]?.kind === 'fault' ? [`  ${oneLine(text)}`] : [],
    ),
    ...caused.map(({ name }) => `  ${oneLine(name)}`),
    ...sections.flatMap(({ title, items }) => [
      `  ${oneLine(title)}:${items.length === 0 ? ' nothing' : ''}`,
      ...items.slice(0, maxOutlined).map(({ subject, text }) => `    ${oneLine(subject)}  ${oneLine(text)}`),
      ...(items.length > maxOutlined ? ['    …'] : []),
    ]),
  ];
  return shown.map((line) => (line.length > width ? `${line.slice(0, width - 1)}…` : line));
}

function evidenceLines(
  { lines, sections, caused = [] }: RaceEvidence,
  result: Pick<RaceVerdict, 'requests'>,
  { width, paint }: Layout,
): string[] {
  const requests = [...result.requests, ...caused];
  const laneWidth = Math.max(20, Math.floor(width / requests.length) - 4);
  const row = (cellOf: (request: number) => string | undefined): string =>
    `  ${requests.map((_, at) => cellOf(at) ?? ' '.repeat(laneWidth)).join(' │ ')}`.trimEnd();
  const pieces = new RegExp(`.{1,${laneWidth - 2}}`, 'gu');
  const wrap = (text: string): string[] =>
    wrapText(oneLine(text), laneWidth - 2).flatMap((part) => part.match(pieces) ?? []);
  const lanes = lines.flatMap((line) =>
    cellTexts(line)
      .flatMap(wrap)
      .map((text, at) => paint(styles[line.kind], (at === 0 ? text : `  ${text}`).padEnd(laneWidth)))
      .map((cell) => row((at) => (at === line.request ? cell : undefined))),
  );
  const titles = requests.map((lane) => wrap(laneTitle(lane)));
  const head = [
    ...Array.from({ length: Math.max(...titles.map(({ length }) => length)) }, (_, line) =>
      row((at) => titles[at]![line]?.padEnd(laneWidth)),
    ),
    row(() => '─'.repeat(laneWidth)),
  ];
  return [
    ...(lines.length === 0 ? [''] : ['', ...head, ...lanes, '']),
    ...sections.flatMap(({ title, items }) => [
      `  ${oneLine(title)}:${items.length === 0 ? ' nothing' : ''}`,
      ...items.map(({ subject, text }) => `    ${oneLine(subject)}  ${oneLine(text)}`),
    ]),
    ...(sections.length === 0 ? [] : ['']),
  ];
}

/** An ORM lists every column, which would hide the table and the condition. The report has the whole statement. */
function cellTexts(line: RaceLine): string[] {
  const text = line.text.replace(/^(select )(.+?)( from )/i, (all, verb, columns, from) =>
    columns.length > 60 ? `${verb}…${from}` : all,
  );
  const short = text.length > maxStatementLength ? `${text.slice(0, maxStatementLength)}…` : text;
  return [`${short} ${parametersText(line)}`.trim(), ...(line.result === undefined ? [] : [`→ ${line.result}`])];
}
