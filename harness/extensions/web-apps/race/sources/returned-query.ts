/**
 * A lazy query that an async function returns runs when the function has left the stack, so only the function is known.
 * Its end is found by indentation, which works for every dialect that compiles to JavaScript.
 */
import { existsSync, readFileSync } from 'node:fs';
import type { CallOrigin } from '../attribution/calls.ts';

const mayReturnQuery = /\breturn\b(?!\s*(?:(?:null|undefined|true|false|\d+|\[\])?;?\s*$|\{))/;

export function atReturn(origin: CallOrigin): CallOrigin {
  if ('why' in origin || !origin.isReturned) return origin;
  const start = origin.frames[0]!;
  const line = existsSync(start.file) ? onlyReturnIn(readFileSync(start.file, 'utf8'), start.line) : undefined;
  return line === undefined ? { why: 'returned' } : { frames: origin.frames.with(0, { ...start, line }) };
}

/** Undefined unless exactly one line of the async function at `startLine` can return a query. */
export function onlyReturnIn(code: string, startLine: number): number | undefined {
  const lines = code.split(/\r?\n/).slice(startLine - 1);
  const [header = ''] = lines;
  if (!/\basync\b/.test(header)) return undefined;
  if (/=>\s*$/.test(header)) return startLine + 1;
  if (/\basync *(\([^()]*\)|\w+) *=> *[\w$]/.test(header)) return startLine;
  const isOutside = (line: string): boolean => /\S/.test(line) && line.search(/\S/) <= header.search(/\S/);
  const endsParameters = (line: string): boolean => /^\s*[)}].*\{\s*$/.test(line);
  const end = lines.findIndex((line, at) => at > 0 && isOutside(line) && !endsParameters(line));
  if (!/^\s*\}[\s);,]*$/.test(lines[end] ?? '')) return undefined;
  const returns = lines.slice(0, end).flatMap((line, at) => (mayReturnQuery.test(line) ? startLine + at : []));
  return returns.length === 1 ? returns[0] : undefined;
}
