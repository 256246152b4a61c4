import type { Value } from '../history/operation.ts';
import { isList } from '../history/tables/values.ts';
import { same, show } from './value.ts';

type Sequence = string | readonly Value[];
type Range = readonly [from: number, to: number];

/** Values whose JSON is at most this long are shown in full. */
const maxFullLength = { string: 60, list: 120 };
/** Characters or items shown on each side of a difference. */
const context = { string: 12, list: 2 };
/** More ranges than this make an excerpt harder to read than the start and end of the value. */
const maxRanges = 4;

/**
 * Like `show`, but shortens a long string or list to the parts that matter next to `others`: where it first differs
 * from one of them, where it contains one of them, and its end.
 */
export function excerpt(value: Value, others: readonly Value[]): string {
  if (typeof value !== 'string' && !isList(value)) return show(value);
  const kind = typeof value === 'string' ? 'string' : 'list';
  if (JSON.stringify(value).length <= maxFullLength[kind]) return show(value);
  const margin = context[kind];
  const relevant = others.flatMap((other) => relevantRanges(value, other, margin));
  if (relevant.length === 0) return show(value);
  const ranges = merged([...relevant, [value.length - margin, value.length]], margin);
  if (ranges.length > maxRanges) return show(value);
  const start = ranges[0]![0] > 0 ? ['…'] : [];
  const parts = ranges.map(([from, to]) => contentOf(value.slice(from, to)));
  if (kind === 'string') return `"${start.join('')}${parts.join('…')}"`;
  return `[${[...start, parts.join(',…,')].join(',')}]`;
}

/** The JSON without its quotes or brackets. */
const contentOf = (part: Sequence): string =>
  typeof part === 'string' ? JSON.stringify(part).slice(1, -1) : part.map((item) => show(item)).join(',');

function relevantRanges(value: Sequence, other: Value, margin: number): Range[] {
  if (same(value, other)) return [];
  if (typeof value === 'string' && typeof other !== 'string') return [];
  const found = occurrences(value, other, margin);
  if (found.length > 0 || (typeof value !== 'string' && !isList(other))) return found;
  const { length } = other as Sequence;
  let at = 0;
  while (at < value.length && at < length && same(value[at]!, (other as Sequence)[at]!)) at++;
  // A short value that differs early is unrelated, such as an append that the value lacks.
  return at > margin || length > 2 * margin ? [[at - margin, at + margin]] : [];
}

/** The first and last occurrence of an item or a short string. */
function occurrences(value: Sequence, other: Value, margin: number): Range[] {
  if (typeof value !== 'string') {
    const isOther = (item: Value) => same(item, other);
    const places = [value.findIndex(isOther), value.findLastIndex(isOther)];
    return places.filter((at) => at >= 0).map((at) => [at, at + 1]);
  }
  const text = other as string;
  if (text === '' || text.length > 2 * margin) return [];
  const places = [value.indexOf(text), value.lastIndexOf(text)];
  return places.filter((at) => at >= 0).map((at) => [at, at + text.length]);
}

/** Sorts the ranges, and closes the gaps that are too short to be worth an ellipsis. */
function merged(ranges: Range[], margin: number): Range[] {
  const result: [number, number][] = [];
  for (const [from, to] of ranges.sort((a, b) => a[0] - b[0])) {
    const last = result.at(-1);
    if (last !== undefined && from - last[1] <= margin / 2) last[1] = Math.max(last[1], to);
    else result.push([from <= margin / 2 ? 0 : from, to]);
  }
  return result;
}
