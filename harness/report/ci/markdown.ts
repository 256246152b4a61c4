import type { CiProblem, CiResults } from './results.ts';

/**
 * Formats the results as GitHub Markdown of at most `maxBytes` bytes. Problems that do not fit are only counted.
 * Returns undefined if not even the heading and table fit.
 */
export function markdownOf(results: CiResults, tally: string, maxBytes: number): string | undefined {
  const { title, table, problems, notes = [] } = results;
  const head = [`### ${escapeInline(title)}: ${escapeInline(tally)}`, '', ...tableLines(table ?? []), ''].join('\n');
  const sections = [...problems.map(section), ...notes.map((note) => `\n${escapeInline(note)}\n`)];
  // Reserve space for the line that counts omitted problems.
  let left = maxBytes - bytesOf(head) - 100;
  if (left < 0) return undefined;
  const fitting: string[] = [];
  for (const one of sections) {
    left -= bytesOf(one);
    if (left < 0) break;
    fitting.push(one);
  }
  const rest = sections.length - fitting.length;
  return [head, ...fitting, ...(rest === 0 ? [] : [`\nand ${rest} more\n`])].join('');
}

const bytesOf = (text: string): number => Buffer.byteLength(text);

function tableLines([header, ...rows]: readonly (readonly string[])[]): string[] {
  if (header === undefined) return [];
  const line = (cells: readonly string[]): string => `| ${cells.map(escapeInline).join(' | ')} |`;
  return [line(header), `|${' --- |'.repeat(header.length)}`, ...rows.map(line)];
}

const section = ({ title, text, repeat }: CiProblem): string =>
  [
    '',
    `**${escapeInline(title)}**`,
    '',
    `<pre>${escapeBlock(text)}</pre>`,
    ...(repeat === undefined ? [] : ['', `<pre>${escapeBlock(repeat)}</pre>`]),
    '',
  ].join('\n');

/**
 * Escapes inline text as character references, which are never parsed as Markdown or HTML. GitHub would still autolink
 * URLs, mentions and issue numbers in a paragraph; a word joiner after `@`, `#` and `:` prevents that.
 */
const escapeInline = (text: string): string =>
  escapeBlock(text.replaceAll(/\s+/g, ' ')).replaceAll(/&#(?:64|35|58);/g, '$&&#8288;');

const escapeBlock = (text: string): string =>
  text
    .toWellFormed()
    .replaceAll(/(?!\n)\p{Cc}/gu, '\u{FFFD}')
    .replaceAll(/[^\p{L}\p{N}\s,-]/gu, (character) => `&#${character.codePointAt(0)};`);
