/** Reads a node's log: its stderr and, for third-party systems, its stdout. */
import { closeSync, fstatSync, openSync } from 'node:fs';
import { withoutPasswords } from '../../system-under-test/contract/service.ts';
import { chunksOf } from './log-limit.ts';

const maxTailLength = 2000;
/** Enough to find the start of a long last line, which is where its message is. */
const searchedBytes = 256 * 1024;

/** The last lines of a log, or the start of a last line that is too long; empty if there is no log. */
export const logTail = (path: string): string => tailOf(withoutPasswords(endOfFile(path)));

export function tailOf(log: string): string {
  const text = log.trimEnd();
  if (text.length <= maxTailLength) return text;
  const lineBreak = text.indexOf('\n', text.length - maxTailLength);
  if (lineBreak >= 0) return text.slice(lineBreak + 1);
  const start = text.lastIndexOf('\n') + 1;
  // A line that fills the whole window is a flood, and a crash message would be at its end.
  const isFlood = start === 0 && Buffer.byteLength(text) > searchedBytes / 2;
  return isFlood ? text.slice(-maxTailLength) : text.slice(start, start + maxTailLength);
}

function endOfFile(path: string): string {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const start = Math.max(0, fstatSync(file).size - searchedBytes);
    return Buffer.concat([...chunksOf(file, start, searchedBytes)]).toString();
  } catch {
    return '';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

const isFrame = (line: string): boolean => /^\s+at /.test(line);

/** Matches the usual formats of error lines. An indented line continues the previous one. */
const isErrorLine = (line: string): boolean =>
  !/^\s/.test(line) &&
  /\b(fatal|panic|emerg|crit(ical)?|err(or)?|exception)\b|\w(Error|Exception)\b/i.test(line) &&
  !/\b(no|0|without) errors?\b/i.test(line);

/** Programs log cleanup steps after an error, so related errors can be this many lines apart. */
const maxLinesBetweenErrors = 5;

/**
 * Extracts the likely reason for an exit: the first error in the final group of errors, otherwise the last non-empty
 * line, otherwise ''. For an uncaught Node error it is the message, without the stack or Node's trailer.
 */
export function exitMessage(log: string): string {
  const lines = log.trimEnd().split('\n');
  const endedByError = /^Node\.js v\d/.test(lines.at(-1) ?? '');
  // Node prints the error's properties below the stack.
  const until = endedByError ? lines.findLastIndex(isFrame) + 1 : lines.length;
  const messages = lines.slice(0, until || lines.length).filter((line) => line.trim() !== '' && !isFrame(line));
  if (endedByError) return messages.at(-1) ?? '';
  return firstOfLastErrors(messages.slice(-2 * maxLinesBetweenErrors)) ?? messages.at(-1) ?? '';
}

function firstOfLastErrors(lines: readonly string[]): string | undefined {
  let found = lines.findLastIndex(isErrorLine);
  for (let at = found; at >= 0 && found - at <= maxLinesBetweenErrors; at--) if (isErrorLine(lines[at]!)) found = at;
  return lines[found];
}
