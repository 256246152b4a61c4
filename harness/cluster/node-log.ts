/** Reads a node's log: its stderr and, for third-party systems, its stdout. */
import { closeSync, fstatSync, openSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { withoutPasswords } from '../../system-under-test/contract/service.ts';
import { oneLine } from '../support/terminal.ts';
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

function endOfFile(path: string, offset = 0): string {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const start = Math.max(offset, fstatSync(file).size - searchedBytes);
    return Buffer.concat([...chunksOf(file, start, searchedBytes)]).toString();
  } catch {
    return '';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Node and Java, and Ruby. */
const isFrame = (line: string): boolean => /^\s+at |^(\s+from )?\S+:\d+:in [`']/.test(line);

/** What npm, Yarn and pnpm print when a script has failed. */
const isScriptTrailer = (line: string): boolean =>
  /^(npm (error|ERR!)( (code|errno|path|workspace|location|command|Lifecycle script|A complete log)\b.*)?|npm notice.*|error Command failed .*|info Visit https:.*|\s*ELIFECYCLE\s.*)$/.test(
    line,
  );

const withoutErrorProperties = (log: string): string =>
  log.replaceAll(/^( +at .*|\[\w*Error\b.*\]) \{\n(?: .*\n)*\}$/gm, '$1');

/** A spinner erases its line and draws it again. */
const asDisplayed = (log: string): string =>
  log
    .split('\n')
    .map((line) => line.split('\x1b[2K').map(stripVTControlCharacters).findLast(Boolean) ?? '')
    .join('\n');

const linesOf = (log: string): string[] =>
  withoutErrorProperties(asDisplayed(log))
    .split('\n')
    .filter((line) => line.trim() !== '' && !isScriptTrailer(line));

/** Matches the usual formats of error lines. An indented line continues the previous one. */
const isErrorLine = (line: string): boolean =>
  !/^\s/.test(line) &&
  /\b(fatal|panic|emerg|crit(ical)?|err(or)?|exception)\b|\w(Error|Exception)\b/i.test(line) &&
  !/\b(no|0|without) errors?\b/i.test(line);

/** Programs log cleanup steps after an error, so related errors can be this many lines apart. */
const maxLinesBetweenErrors = 5;

const maxMessageLength = 500;

const joined = (lines: readonly string[]): string =>
  lines.length === 1
    ? lines[0]!
    : lines
        .map((line) => line.trim())
        .join(' ')
        .slice(0, maxMessageLength);

/**
 * Extracts the likely reason for an exit: the message of an uncaught Node or Python error, otherwise the first error in
 * the final group of errors, otherwise the last non-empty line, otherwise ''.
 */
export function exitMessage(log: string): string {
  const lines = linesOf(log);
  if (/^Node\.js v\d/.test(lines.at(-1) ?? '')) return uncaughtNodeError(lines.slice(0, -1));
  const last = lines.filter((line) => !isFrame(line)).slice(-2 * maxLinesBetweenErrors);
  return (
    pythonError(last) ?? redisSetting(last) ?? invalidVariables(last) ?? firstOfLastErrors(last) ?? last.at(-1) ?? ''
  );
}

/**
 * Like `exitMessage`, for the output of one process, which starts at `offset`. It finds a Go panic above its long stack,
 * and adds the cause of a Node error.
 */
export function exitMessageSince(path: string, offset: number): string {
  const log = withoutPasswords(endOfFile(path, offset));
  const message = /^(panic|fatal error): .*/m.exec(log)?.[0] ?? exitMessage(log);
  const cause = /^ {2}\[?cause\]?: (.*?)(?: \{)?$/m.exec(log)?.[1];
  const parts = cause === undefined ? [message] : [message, cause];
  return parts
    .map((part) => part.replace(/^\[(\w*Error\b.*)\]$/, '$1'))
    .join(': ')
    .slice(0, maxMessageLength);
}

/** Node prints the location, the source line, a caret, the message and the stack. */
function uncaughtNodeError(lines: readonly string[]): string {
  const caret = lines.findLastIndex((line, at) => /^\s*\^+$/.test(line) && /:\d+$/.test(lines[at - 2] ?? ''));
  const frame = lines.findIndex((line, at) => at > caret && isFrame(line));
  if (caret >= 0 && frame > caret + 1) return joined(lines.slice(caret + 1, frame));
  // The simulated loader has no location, and for the main script no stack.
  const missing = lines.findLast((line) => /^\w*Error\b/.test(line));
  if (caret < 0 && /: Cannot find (module|package) /.test(missing ?? '')) return missing!.replace(/ \{$/, '');
  const until = lines.findLastIndex(isFrame) + 1 || lines.length;
  return lines.slice(0, until).findLast((line) => !isFrame(line) && !line.startsWith('(Use `node')) ?? '';
}

const isPythonFrame = (line: string): boolean => /^ {2}File ".*", line \d+/.test(line);

/** Python prints the message below the traceback. */
function pythonError(lines: readonly string[]): string | undefined {
  const frame = lines.findLastIndex(isPythonFrame);
  return frame < 0 ? undefined : lines.slice(frame).find((line) => !/^\s/.test(line));
}

/** Redis and Valkey quote an invalid setting, and give the reason on the next line. */
const redisSetting = (lines: readonly string[]): string | undefined =>
  lines.at(-2)?.startsWith(">>> '") ? lines.slice(-2).join(': ').slice('>>> '.length) : undefined;

/** Libraries that validate the environment print a heading, and the variables indented below it. */
function invalidVariables(lines: readonly string[]): string | undefined {
  const heading = lines.findLastIndex((line) => /\b(missing|invalid) environment variables:/i.test(line));
  if (heading < 0) return undefined;
  const end = lines.findIndex((line, at) => at > heading && !/^\s\s/.test(line));
  return joined(lines.slice(heading, end < 0 ? undefined : end));
}

/** Names a log and the likely reason for an exit. It searches more than `logTail`, which a long stack trace can fill. */
export function describeLog(path: string): string {
  const message = exitMessage(endOfFile(path));
  const shown = message.length > maxTailLength ? exitMessage(logTail(path)) : message;
  return `its log ${path} ${shown === '' ? 'is empty' : `ends with: ${oneLine(shown)}`}`;
}

const maxExcerptLines = 12;

/** The last error that a database has logged. Some migration tools print none themselves. */
export const databaseError = (path: string): string | undefined =>
  logTail(path)
    .match(/\bERROR: .*/g)
    ?.map(oneLine)
    .at(-1);

/** Like `describeLog`, with the last lines, since the error of a migration may span several. Stacks are left out. */
export function quoteLog(path: string): string {
  const log = endOfFile(path).replaceAll(/^ {2}File ".*", line \d+.*\n(?: {4}.*\n)*/gm, '');
  const lines = linesOf(log)
    .filter((line) => !isFrame(line))
    .slice(-maxExcerptLines);
  if (lines.length <= 1) return describeLog(path);
  return [`its log ${path} ends with:`, ...lines.map((line) => oneLine(line.slice(0, maxMessageLength)))].join('\n  ');
}

/** Like `describeLog`, for a log in memory. */
export function describeTail(tail: string): string {
  const last = oneLine(exitMessage(tail));
  return last === '' ? 'its log is empty' : `its log ends with: ${last}`;
}

function firstOfLastErrors(lines: readonly string[]): string | undefined {
  let found = lines.findLastIndex(isErrorLine);
  for (let at = found; at >= 0 && found - at <= maxLinesBetweenErrors; at--) if (isErrorLine(lines[at]!)) found = at;
  return lines[found];
}
