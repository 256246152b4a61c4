/** The report of `faultline race`. It shares the styles of a run's report, and needs no script. */
import { bySeverity, verdictOfRaces } from '../../store/race-head.ts';
import type { RaceEvidence, RaceFinding, RaceLine, RaceRecord, RaceVerdict } from '../../store/race-record.ts';
import { shellCommand } from '../../support/format.ts';
import { htmlDocument, selfContained } from '../html.ts';
import { type Content, h } from '../preact.js';
import { acceptHint, effortOf, laneTitle, parametersText, routeTable } from './text.ts';

const styles = `
.race table { width: 100%; margin: 8px 0 }
.race td { overflow-wrap: anywhere }
.race .race-lanes { table-layout: fixed }
.race-lanes td, .race-lanes th { border-left: 1px solid var(--line); white-space: normal }
.race-lanes td { border-bottom: 0 }
.race-lanes td:not(:empty) { background: var(--lane); border-bottom: 1px solid var(--line) }
.line-request, .line-response, .line-fault { font-weight: 600 }
.line-wait { color: var(--doubt) }
.line-fault { color: var(--violation) }
.race th[scope=row] { width: 1% }`;

export function racePage(record: RaceRecord, css: string): string {
  const { name, startedAt, results, replay, notes } = record;
  const { verdict, why } = verdictOfRaces(record);
  const sorted = bySeverity.flatMap((kind) => results.filter((result) => result.verdict === kind && !result.routes));
  const summary = results.find(({ routes }) => routes !== undefined);
  const banner = h('header', { class: `banner ${verdict}` }, [
    h('p', { class: 'subject' }, h('strong', null, verdict), ` · ${name} · ${startedAt}`),
    h('h1', null, why),
    notRaced(results),
    results.some(({ findings }) => findings.length > 0) &&
      h('p', null, 'To repeat the orders below: ', h('code', null, shellCommand(replay))),
    list(notes, 'problems'),
  ]);
  const main = h('main', null, banner, summary && overview(summary, sorted), sorted.map(section));
  return htmlDocument(`${verdict} · races of ${name}`, selfContained(css + styles), main);
}

const each = (tag: string, items: readonly Content[], attributes = {}): Content =>
  items.map((item) => h(tag, attributes, item));
const list = (items: readonly Content[], name?: string): Content =>
  items.length > 0 && h('ul', { class: name }, each('li', items));
const muted = (text: string, tag = 'span'): Content => h(tag, { class: 'muted' }, text);
const details = (summary: string, body: Content): Content => h('details', null, h('summary', null, summary), body);
const table = (header: readonly string[], rows: readonly Content[], name?: string): Content =>
  h('table', { class: name }, h('tr', null, each('th', header, { scope: 'col' })), each('tr', rows));

function notRaced(results: readonly RaceVerdict[]): Content {
  const items = new Set(results.flatMap((result) => result.notRaced ?? []));
  return items.size > 0 && h('p', null, h('strong', null, 'Not raced:'), ` ${[...items].join('; ')}`);
}

function overview(summary: RaceVerdict, results: readonly RaceVerdict[]): Content {
  const { header, rows } = routeTable(summary.routes!);
  const cells = rows.map((row) => each('td', row));
  return h('section', { class: 'race' }, [
    h('h2', null, 'Overview ', muted(`· ${effortOf(summary)}`)),
    list(results.map(({ race, why }) => [h('a', { href: `#race-${race}` }, race), `: ${why}`])),
    table(header, cells),
    notesOf(summary),
    details('What was renamed, ignored or left out', list(summary.limits, 'hint')),
  ]);
}

const section = (result: RaceVerdict): Content =>
  h('section', { class: 'race', id: `race-${result.race}` }, [
    h('h2', null, h('span', { class: `verdict-word ${result.verdict}` }, result.verdict), ` ${result.race}`),
    h('p', null, h('strong', null, result.why), ' ', muted(`· ${effortOf(result)}`)),
    notRaced([result]),
    result.findings.map((one) => finding(one, result)),
    result.evidence && evidence(result.evidence, result),
    notesOf(result),
    list(result.limits, 'hint'),
  ]);

function finding(one: RaceFinding, result: RaceVerdict): Content {
  const remedies = one.remedies.length > 0 && [h('h3', null, 'Usual remedies'), list(one.remedies)];
  const body = [h('p', null, one.summary), evidence(one, result), remedies];
  if (one.isAccepted) return details(`Accepted: ${one.title}`, body);
  const [place, text] = result.entry ? ['command', shellCommand(['--accept', one.title])] : ['race', acceptHint(one)];
  return [body, h('p', { class: 'hint' }, `To tolerate it, add to the ${place}: `, h('code', null, text))];
}

const notesOf = ({ notes, noted = [], racedWork }: RaceVerdict): Content => [
  racedWork && h('p', null, h('strong', null, 'Also raced:'), ` ${racedWork.join('; ')}`),
  list(
    notes.map((note) => {
      const shown = noted.find((one) => one.note === note);
      return shown ? details(`Note: ${note}`, evidence(shown, shown)) : `Note: ${note}`;
    }),
  ),
];

function evidence({ lines, sections, caused = [] }: RaceEvidence, result: Pick<RaceVerdict, 'requests'>): Content {
  const requests = [...result.requests, ...caused];
  const header = requests.map(laneTitle);
  const rows = lines.map((line) => requests.map((_, at) => (at === line.request ? cell(line) : h('td', null))));
  return [lines.length > 0 && table(header, rows, 'race-lanes'), sections.map(outcome)];
}

function outcome({ title, items }: RaceEvidence['sections'][number]): Content {
  const rows = items.map(({ subject, text }) => h('tr', null, h('th', { scope: 'row' }, subject), h('td', null, text)));
  return [h('h3', null, title), rows.length === 0 ? muted('Nothing.', 'p') : h('table', null, rows)];
}

const cell = (line: RaceLine): Content =>
  h('td', { class: `line-${line.kind}` }, [
    line.role && muted(`${line.role}: `),
    `${line.text} ${parametersText(line)}`,
    line.result && muted(`→ ${line.result}`, 'div'),
  ]);
