/** One execution in the terminal: its sentence, its diagram, what differs, and the remedy. */

import { wrapText, wrapWithPrefix } from '../../../report/wrap.ts';
import type { RaceEvidence, RaceExplanation, RaceVerdict } from '../../../store/race-record.ts';
import { counted } from '../../../support/format.ts';
import { oneLine, type Paint } from '../../../support/terminal.ts';
import { type Diagram, diagramOf, missingSourcesIn } from './diagram.ts';
import { shortened } from './sql-outline.ts';

export interface Layout {
  readonly width: number;
  readonly paint: Paint;
  /** Each note is one line, and the report has the rest. */
  readonly isBrief?: true;
}

const styles = { request: 'bold', statement: 'reset', wait: 'yellow', fault: 'red', response: 'bold' } as const;
const minLaneWidth = 20;
export const maxShownItems = 3;

export function evidenceLines(evidence: RaceEvidence, requests: RaceVerdict['requests'], layout: Layout): string[] {
  const { explanation, lines, sections } = evidence;
  const wrap = (head: string, text: string): string[] => wrapWithPrefix(head, oneLine(text), layout.width);
  return [
    ...(explanation ? ['', ...wrap('  ', explanation.sentence).map((line) => layout.paint('bold', line))] : []),
    ...(lines.length === 0 ? [] : ['', ...diagramLines(diagramOf(evidence, requests), layout)]),
    ...missingSourcesIn(evidence).flatMap((note) => wrap('  ', note).map((line) => layout.paint('dim', line))),
    '',
    ...(explanation?.differences.length ? differenceLines(explanation, layout) : sectionLines(sections, layout)),
    ...(explanation?.remedy ? wrap('  Fix: ', `${explanation.remedy}.`) : []),
  ];
}

function wrapCell(text: string, width: number): string[] {
  const pieces = new RegExp(`.{1,${width}}`, 'gu');
  return wrapText(oneLine(text), width).flatMap((part) => part.match(pieces) ?? []);
}

/** Turns the lines of each column into rows of padded cells. */
const sideBySide = (columns: readonly string[][], widthOf: (column: number) => number): string[][] =>
  Array.from({ length: Math.max(...columns.map(({ length }) => length)) }, (_, line) =>
    columns.map((column, at) => (column[line] ?? '').padEnd(widthOf(at))),
  );

function diagramLines({ lanes, bystanders, rows, folded }: Diagram, { width, paint }: Layout): string[] {
  const laneWidth = Math.max(minLaneWidth, Math.floor((width + 1) / lanes.length) - 3);
  const join = (cells: readonly string[]): string => `  ${cells.join(' │ ')}`.trimEnd();
  const heads = lanes.map(({ title, request = '' }) => [title, request].flatMap((text) => wrapCell(text, laneWidth)));
  const body = rows.flatMap(({ lane, kind, text, result, origin = '' }) => {
    const parts = result === undefined ? [text] : [text, `→ ${result}`];
    const [first = '', ...rest] = parts.flatMap((part) => wrapCell(part, laneWidth - 2));
    const own = [first, ...rest.map((line) => `  ${line}`)];
    const tail = `${own.at(-2)} ${own.at(-1)!.trim()}`;
    if (own.at(-1)!.startsWith('  →') && tail.length <= laneWidth) own.splice(-2, 2, tail);
    const cells = [
      ...own.map((line) => paint(styles[kind], line.padEnd(laneWidth))),
      ...wrapCell(origin, laneWidth - 2).map((line) => paint('cyan', `  ${line}`.padEnd(laneWidth))),
    ];
    return cells.map((cell) => join(lanes.map((_, at) => (at === lane ? cell : ' '.repeat(laneWidth)))));
  });
  return [
    ...bystanders.flatMap((text) => wrapWithPrefix('  ', oneLine(text), width)),
    ...(bystanders.length > 0 ? [''] : []),
    ...sideBySide(heads, () => laneWidth).map(join),
    `  ${lanes.map(() => '─'.repeat(laneWidth)).join('─┼─')}`,
    ...body,
    ...(folded === 0 ? [] : [paint('dim', `  the report has ${counted(folded, 'more statement')}`)]),
  ];
}

function differenceLines({ differences, comparedWith = '' }: RaceExplanation, { width, paint }: Layout): string[] {
  const rows = [
    ['', 'here', comparedWith],
    ...differences.slice(0, maxShownItems).map(({ subject, here, serial }) => [subject, here, serial]),
  ];
  const widths = [0, 1, 2].map((at) => Math.max(1, ...rows.map((row) => row[at]!.length)));
  const room = Math.max(width - 8, 3 * minLaneWidth);
  while (widths[0]! + widths[1]! + widths[2]! > room) widths[widths.indexOf(Math.max(...widths))]!--;
  const [header, ...body] = rows.map((row) =>
    sideBySide(
      row.map((cell, at) => wrapCell(cell, widths[at]!)),
      (at) => widths[at]!,
    ).map((cells) => `  ${cells.join('   ')}`.trimEnd()),
  );
  const more = differences.length > maxShownItems ? [paint('dim', '  the report has more differences')] : [];
  return [...header!.map((line) => paint('dim', line)), ...body.flat(), ...more, ''];
}

function sectionLines(sections: RaceEvidence['sections'], { width }: Layout): string[] {
  const lines = sections.flatMap(({ title, items }) => [
    `  ${oneLine(title)}:${items.length === 0 ? ' nothing' : ''}`,
    ...items
      .slice(0, maxShownItems)
      .map(({ subject, text }) => shortened(`    ${oneLine(subject)}  ${oneLine(text)}`, 2 * width)),
    ...(items.length > maxShownItems ? [`    the report has ${items.length - maxShownItems} more`] : []),
  ]);
  return lines.length === 0 ? [] : [...lines, ''];
}
