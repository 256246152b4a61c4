/** Reads a node's log: its stderr and, for third-party systems, its stdout. */

import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { withoutPasswords } from '../../../system-under-test/contract/service.ts';
import { oneLine } from '../../support/terminal.ts';
import { crashReportIn, withoutStackDumps } from './crash-reports.ts';
import { rawPathOf, redactedAsIn } from './log-capture.ts';
import { chunksOf } from './log-limit.ts';
import { messageOfLine, type Severity, severityOf } from './log-lines.ts';

const maxTailLength = 2000;
/** Enough to find the start of a long last line, which is where its message is. */
const searchedBytes = 256 * 1024;

/** The end of a node's output, without secrets. */
export interface NodeLog {
  /** Absent for output that is not in a file yet. */
  readonly path?: string;
  readonly text: string;
}

interface ReadOptions {
  /** Where the output of the latest incarnation starts. */
  readonly offset?: number | undefined;
  readonly redact?: ((text: string) => string) | undefined;
}

/** Redacts before any line is shortened, because a part of a secret is not recognized. A missing log is empty. */
export function readLog(path: string, { offset = 0, redact }: ReadOptions = {}): NodeLog {
  const text = redactedAsIn(path, withoutPasswords(endOfFile(rawPathOf(path), offset)));
  return { path, text: redact?.(text) ?? text };
}

/** The offset of the next output. */
export const logSize = (path: string): number => statSync(rawPathOf(path), { throwIfNoEntry: false })?.size ?? 0;

export const logTail = (path: string, options?: ReadOptions): string => tailOf(readLog(path, options).text);

/** The last lines, or the start of a last line that is too long. A stack dump does not displace the message above it. */
export function tailOf(log: string): string {
  const text = (log.length > maxTailLength ? withoutStackDumps(log) : log).trimEnd();
  if (text.length <= maxTailLength) return text;
  const lineBreak = text.indexOf('\n', text.length - maxTailLength);
  if (lineBreak >= 0) return text.slice(lineBreak + 1);
  const start = text.lastIndexOf('\n') + 1;
  // A line that fills the whole window is a flood, and a crash message would be at its end.
  const isFlood = start === 0 && Buffer.byteLength(text) > searchedBytes / 2;
  return isFlood ? text.slice(-maxTailLength) : text.slice(start, start + maxTailLength);
}

function endOfFile(path: string, offset: number): string {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const { size } = fstatSync(file);
    // A log that has reached its size limit shrinks.
    const start = Math.max(offset > size ? 0 : offset, size - searchedBytes);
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

/** Command-line libraries print the usage beside any error that ends a program. */
function withoutUsage(log: string): string {
  const rest = log.replaceAll(/^usage(?: of \S+)?:.*\n(?:(?:[ \t].*|[a-z ]+:)?(?:\n|$))*/gim, '');
  return rest.trim() === '' ? log : rest;
}

/** A spinner erases its line and draws it again. */
const asDisplayed = (log: string): string =>
  log
    .split('\n')
    .map((line) => line.split('\x1b[2K').map(stripVTControlCharacters).findLast(Boolean) ?? '')
    .join('\n');

const linesOf = (log: string): string[] =>
  withoutStackDumps(withoutErrorProperties(withoutUsage(asDisplayed(log))))
    .split('\n')
    .filter((line) => line.trim() !== '' && !isScriptTrailer(line));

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
 * Extracts the likely reason for an exit, with its root cause: the message of an uncaught error or a runtime's crash
 * report, otherwise the first fatal line or else the first error among the last lines, otherwise the last line or ''.
 */
export function exitMessage(log: string): string {
  const message = reasonIn(linesOf(log));
  const cause = rootCauseOf(message, log);
  return cause === undefined ? message : `${message}: ${cause}`;
}

const isUncaughtInNode = (lines: readonly string[]): boolean => /^Node\.js v\d/.test(lines.at(-1) ?? '');

/** Whether a runtime has reported the error that ended the process, so that `exitMessage` is not a guess. */
export function hasCrashReport(log: string): boolean {
  const lines = linesOf(log);
  return isUncaughtInNode(lines) || crashReportIn(lines.filter((line) => !isFrame(line))) !== undefined;
}

function reasonIn(all: readonly string[]): string {
  if (isUncaughtInNode(all)) return uncaughtNodeError(all.slice(0, -1));
  const lines = all.filter((line) => !isFrame(line));
  const report = crashReportIn(lines);
  if (report !== undefined) return joined(report);
  const last = lines.slice(-2 * maxLinesBetweenErrors);
  const specific = pythonError(last) ?? redisSetting(last) ?? invalidVariables(last);
  return specific ?? messageOfLine(firstOfLastErrors(last) ?? last.at(-1) ?? '');
}

/** The JVM and Node print the causes of an error below its stack. */
function rootCauseOf(message: string, log: string): string | undefined {
  const at = log.lastIndexOf(message);
  const causes = at < 0 ? [] : [...log.slice(at + 1).matchAll(/^(?:Caused by| {2}\[?cause\]?): (.*?)(?: \{)?$/gm)];
  const cause = causes.at(-1)?.[1]?.replace(bracketedError, '$1');
  return cause === undefined || message.includes(cause) ? undefined : cause;
}

/** How Node prints an error that has no stack. */
const bracketedError = /^\[(\w*Error\b.*)\]$/;

/** Like `exitMessage`, for the output of one process, which starts at `offset`. */
export const exitMessageSince = (path: string, offset: number): string =>
  exitMessage(readLog(path, { offset }).text).replace(bracketedError, '$1').slice(0, maxMessageLength);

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

function describe({ path }: NodeLog, subject: string, verb: string, message: string): string {
  const quote = message === '' ? 'is empty' : `${verb}: ${oneLine(message)}`;
  return path === undefined ? `${subject} ${quote}` : `${subject} ${path} ${quote}`;
}

/** Names a log and the likely reason for an exit. It searches more than the tail, which a long error can fill. */
export function describeExitLog(log: NodeLog): string {
  const message = exitMessage(log.text);
  return describe(
    log,
    'its log',
    'ends with',
    message.length > maxTailLength ? exitMessage(tailOf(log.text)) : message,
  );
}

export const hasError = ({ text }: NodeLog): boolean => linesOf(text).some((line) => severityOf(line) !== 'other');

/** For a node that still runs. It may have logged the reason long before its last lines. */
export function describeWaitingLog(log: NodeLog, subject = 'its log'): string {
  const lines = linesOf(log.text);
  const error = lines.findLastIndex((line) => severityOf(line) !== 'other');
  // The next line may continue a crash report.
  const message = reasonIn(error < 0 ? lines : lines.slice(0, error + 2));
  return describe(log, subject, error < 0 ? 'ends with' : 'reports', message.slice(0, maxMessageLength));
}

const maxExcerptLines = 12;

/** The last error that a database has logged. Some migration tools print none themselves. */
export const databaseError = (path: string): string | undefined =>
  logTail(path)
    .match(/\bERROR: .*/g)
    ?.map(oneLine)
    .at(-1);

/** Like `describeExitLog`, with the last lines, since the error of a migration may span several. Stacks are left out. */
export function quoteLog(log: NodeLog): string {
  const lines = linesOf(log.text.replaceAll(/^ {2}File ".*", line \d+.*\n(?: {4}.*\n)*/gm, ''))
    .filter((line) => !isFrame(line))
    .slice(-maxExcerptLines);
  if (lines.length <= 1) return describeExitLog(log);
  const quoted = lines.map((line) => oneLine(line.slice(0, maxMessageLength)));
  return [`its log ${log.path} ends with:`, ...quoted].join('\n  ');
}

/** For a log in memory. */
export const describeTail = (text: string): string => describeExitLog({ text });

function firstOfLastErrors(lines: readonly string[]): string | undefined {
  const severities: Severity[] = lines.map(severityOf);
  const last = severities.findLastIndex((severity) => severity !== 'other');
  let first = last;
  for (let at = last; at >= 0 && first - at <= maxLinesBetweenErrors; at--) if (severities[at] !== 'other') first = at;
  if (first < 0) return undefined;
  const fatal = severities.indexOf('fatal', first);
  return lines[fatal < 0 ? first : fatal];
}
