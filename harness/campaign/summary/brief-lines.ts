/** Fits the parts of a campaign's summary into a few lines. What is left out is counted, and is on the page. */

import { width } from '../../report/terminal-lines.ts';
import { wrapWithPrefix } from '../../report/wrap.ts';
import { counted } from '../../support/format.ts';
import { oneLine } from '../../support/terminal.ts';
import { describeOmission, type Omission } from './left-out.ts';

const labelWidth = 10;

export const labelled = (label: string, text: string): string[] =>
  wrapWithPrefix(label.padEnd(labelWidth), oneLine(text), width);

const fits = (lines: readonly string[], maxLines: number): boolean =>
  lines.length <= maxLines && lines.every(({ length }) => length <= width);

/** Separates the items with commas, and breaks lines only between them. */
export function listLines(label: string, items: readonly string[], maxLines: number): string[] {
  const linesOf = (shown: number): string[] => {
    const all = [...items.slice(0, shown), ...(shown < items.length ? [`and ${items.length - shown} more`] : [])];
    const lines: string[] = [];
    for (const [at, item] of all.entries()) {
      const text = oneLine(item) + (at < all.length - 1 ? ',' : '');
      const last = lines.at(-1);
      if (last !== undefined && last.length + 1 + text.length <= width) lines[lines.length - 1] = `${last} ${text}`;
      else lines.push(...labelled(at === 0 ? label : '', text));
    }
    return lines;
  };
  let shown = items.length;
  while (shown > 1 && linesOf(shown).length > maxLines) shown--;
  return linesOf(shown);
}

/** Each entry is given in its forms, the longest first. `more` describes those of which no form fits. */
function entryLines(
  label: string,
  entries: readonly (readonly string[])[],
  maxLines: number,
  more: (left: number, hasOthers: boolean) => string,
): string[] {
  const fill = (room: number): { lines: string[]; left: number } => {
    const lines: string[] = [];
    let left = 0;
    for (const forms of entries) {
      const wrapped = forms.map((form) => labelled(lines.length === 0 ? label : '', form));
      const fitting = wrapped.find((one) => fits(one, Math.min(maxEntryLines, room - lines.length)));
      if (fitting === undefined) left++;
      else lines.push(...fitting);
    }
    return { lines, left };
  };
  if (fill(maxLines).left === 0) return fill(maxLines).lines;
  const { lines, left } = fill(maxLines - 1);
  return [...lines, ...labelled(lines.length === 0 ? label : '', more(left, lines.length > 0))];
}

const maxEntryLines = 2;

export function leftOutLines(omissions: readonly Omission[], maxLines: number): string[] {
  const entries = omissions.map((one) => {
    const { what, brief = what, how } = one;
    return [describeOmission(one), `${what} (${how})`, `${brief} (${how})`, `${brief} (the page says how to test it)`];
  });
  const more = (left: number, hasOthers: boolean): string =>
    `${hasOthers ? 'and ' : ''}${counted(left, hasOthers ? 'more gap' : 'gap')}; the page says how to test each`;
  return entryLines('left out', entries, maxLines, more);
}

export const noteLines = (notes: readonly string[], maxLines: number): string[] =>
  entryLines(
    'note',
    notes.map((note) => [note, note.replace(/, such as: .*/s, '')]),
    maxLines,
    (left, hasOthers) => `${hasOthers ? 'and ' : ''}${counted(left, hasOthers ? 'more note' : 'note')} on the page`,
  );
