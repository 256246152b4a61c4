/** Moves compiled code to the lines of its source, so that stacks, refusals and debuggers need no source map. */
import { SourceMap, type SourceMapping } from 'node:module';
import { parse, type Token } from 'acorn';

const mapComment = '//# sourceMappingURL=data:';
/** A line break between two such tokens never inserts a semicolon. */
const beforeBreak = /^([;{}()[,.?:=]|\?\.|=>|&&|\|\||\?\?|\+\/-|else)$/;
const neverAfterBreak = /^(=>|\+\+\/--|template|invalidTemplate)$/;

/** `code` ends with an inline source map. Code without one, or that does not parse, is returned as it is. */
export function onOriginalLines(code: string): string {
  const mapAt = code.lastIndexOf(mapComment);
  if (mapAt < 0) return code;
  const tokens: Token[] = [];
  const semicolons = new Set<number>();
  try {
    parse(code, {
      ecmaVersion: 'latest',
      locations: true,
      onToken: tokens,
      checkPrivateFields: false,
      allowImportExportEverywhere: true,
      allowAwaitOutsideFunction: true,
      allowReturnOutsideFunction: true,
      onInsertedSemicolon: (end) => semicolons.add(end),
    });
  } catch {
    return code;
  }
  const map = new SourceMap(JSON.parse(Buffer.from(code.slice(code.indexOf(',', mapAt) + 1), 'base64').toString()));
  const lines = tokens.map(({ loc }) => {
    const entry = map.findEntry(loc!.start.line - 1, loc!.start.column) as Partial<SourceMapping>;
    const isExact = entry.generatedLine === loc!.start.line - 1 && entry.generatedColumn === loc!.start.column;
    return isExact ? entry.originalLine : undefined;
  });
  const inOrder = longestAscending(lines);
  let result = '';
  let line = 0;
  for (const [at, { start, end, type }] of tokens.entries()) {
    const previous = tokens[at - 1];
    const mayBreak = !previous || (beforeBreak.test(previous.type.label) && !neverAfterBreak.test(type.label));
    const breaks = mayBreak && inOrder.has(at) ? Math.max(0, lines[at]! - line) : 0;
    const text = ('\n'.repeat(breaks) || (previous?.end === start ? '' : ' ')) + code.slice(start, end);
    result += semicolons.has(end) ? `${text};` : text;
    line += text.split('\n').length - 1;
  }
  return result;
}

/** The indexes of a longest subsequence that never descends. It leaves out what the compiler has moved, such as exports. */
function longestAscending(values: readonly (number | undefined)[]): Set<number> {
  const ends: number[] = [];
  const before: (number | undefined)[] = [];
  for (const [at, value] of values.entries()) {
    if (value === undefined) continue;
    const length = ends.findLastIndex((end) => values[end]! <= value) + 1;
    before[at] = ends[length - 1];
    ends[length] = at;
  }
  const indexes = new Set<number>();
  for (let at = ends.at(-1); at !== undefined; at = before[at]) indexes.add(at);
  return indexes;
}
