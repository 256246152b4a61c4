/** One execution in the report: the same parts as in the terminal, and everything else folded. */

import { type Content, h } from '../../../report/preact.js';
import type { RaceEvidence, RaceExplanation, RaceLine, RaceVerdict } from '../../../store/race-record.ts';
import { counted } from '../../../support/format.ts';
import { type Diagram, type DiagramRow, diagramOf, laneTitle, missingSourcesIn, originOf } from './diagram.ts';
import { details, each, muted, table } from './elements.ts';
import { maxShownItems } from './evidence-text.ts';
import { shortened } from './sql-outline.ts';

const maxItemLength = 120;

const withCode = (text: string): Content =>
  text.split(/`([^`]+)`/).map((part, at) => (at % 2 ? h('code', null, part) : part));

export function evidenceView(evidence: RaceEvidence, requests: RaceVerdict['requests']): Content {
  const { explanation, lines, sections } = evidence;
  const { length } = lines.filter(({ kind }) => kind === 'statement');
  const whole = [
    ...(lines.length > 0 ? [counted(length, 'statement')] : []),
    ...(sections.length > 0 ? ['the whole rows and responses'] : []),
  ];
  return [
    explanation && h('p', { class: 'race-sentence' }, withCode(explanation.sentence)),
    lines.length > 0 && diagram(diagramOf(evidence, requests)),
    ...missingSourcesIn(evidence).map((note) => muted(note, 'p')),
    explanation?.differences.length ? differences(explanation) : sections.map(shortSection).map(section),
    explanation?.remedy &&
      h('p', { class: 'race-fix' }, h('strong', null, 'Fix: '), withCode(`${explanation.remedy}.`)),
    whole.length > 0 &&
      details(`Full evidence: ${whole.join(', and ')}`, [
        lines.length > 0 && allLines(evidence, requests),
        sections.map(section),
      ]),
  ];
}

function lanesTable(header: readonly Content[], rows: readonly DiagramRow[], name: string): Content {
  const cells = rows.map((row) => header.map((_, at) => (at === row.lane ? cell(row) : h('td', null))));
  return table(header, cells, `race-lanes ${name}`);
}

function diagram({ lanes, bystanders, rows }: Diagram): Content {
  const header = lanes.map(({ title, request }) => [title, request && h('code', null, request)]);
  return [each('div', bystanders, { class: 'mono' }), lanesTable(header, rows, 'race-diagram')];
}

function allLines({ lines, caused = [] }: RaceEvidence, requests: RaceVerdict['requests']): Content {
  const rows = lines.map((line) => ({ ...line, lane: line.request, text: wholeText(line), origin: originOf(line) }));
  return lanesTable([...requests, ...caused].map(laneTitle), rows, 'race-all');
}

function wholeText({ role, text, parameters = [] }: RaceLine): string {
  const values = parameters.length === 0 ? '' : ` [${parameters.map((value) => JSON.stringify(value)).join(', ')}]`;
  return `${role ? `${role}: ` : ''}${text}${values}`;
}

const cell = ({ kind, text, result, origin, isConflicting }: DiagramRow): Content =>
  h('td', { class: `line-${kind}${isConflicting ? ' conflicting' : ''}` }, [
    `${text} `,
    result && h('span', { class: 'line-result' }, `→ ${result}`),
    origin && h('div', { class: 'line-origin' }, origin),
  ]);

function differences({ differences: all, comparedWith }: RaceExplanation): Content {
  const rows = all.map(({ subject, here, serial }) => each('td', [subject, here, serial]));
  const tableOf = (some: Content[]): Content => table(['what differs', 'here', comparedWith], some, 'race-differences');
  return [
    tableOf(rows.slice(0, maxShownItems)),
    rows.length > maxShownItems && details('More differences', tableOf(rows.slice(maxShownItems))),
  ];
}

type Section = RaceEvidence['sections'][number];

const shortSection = ({ title, items }: Section): Section => ({
  title: items.length > maxShownItems ? `${title}, the first ${maxShownItems}` : title,
  items: items.slice(0, maxShownItems).map(({ subject, text }) => ({ subject, text: shortened(text, maxItemLength) })),
});

function section({ title, items }: Section): Content {
  const rows = items.map(({ subject, text }) => h('tr', null, h('th', { scope: 'row' }, subject), h('td', null, text)));
  return [h('h3', null, title), rows.length === 0 ? muted('Nothing.', 'p') : h('table', null, rows)];
}
