/** Searches the nodes' logs for the system's `logErrors`, or else for the usual signs of a failed assertion. */

import { closeSync, openSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import { withoutPasswords } from '../../../system-under-test/contract/service.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { files } from '../../store/names.ts';
import type { LogMatch, LogSearch } from '../../store/observations.ts';
import { diskFailure } from '../../support/disk-errors.ts';
import type { Time } from '../../support/time.ts';
import { rawPathOf } from './log-capture.ts';
import { chunksOf, gapMarker, logLimit } from './log-limit.ts';

/** A match makes a run suspect, so these must not occur when a correct program loses a peer or shuts down. */
const usualErrors = [
  // Go
  /^(panic|fatal error): |\bhttp: panic serving /,
  // Rust
  /\bthread '.*'( \(\d+\))? panicked at /,
  // The JVM
  /\bException in thread "(?!.*(Interrupt|RejectedExecution|\bjava\.net\.))/,
  /(?<!=)\bjava\.lang\.(AssertionError|OutOfMemoryError|StackOverflowError)\b/,
  // C
  /\bAssertion [`'].*' failed|\bAssertion failed: |\bERROR: AddressSanitizer\b/,
  // Node.js, as the last line of a process that has died of an uncaught exception
  /^Node\.js v\d+\.\d+\.\d+$/,
  // Erlang. A crash report with "exception exit" is the usual end of a process that has lost a connection.
  /\bexception error: /,
];

/** Since 1.73, Rust prints the message on the next line. */
const panicHeading = / panicked at .*:$/;

/** A longer line is searched in overlapping parts, because the time of a search can grow quadratically. */
export const maxLineLength = 10_000;
const overlapLength = 1000;
export const maxQuotedLength = 300;
export const gapLine = gapMarker(logLimit.maxBytes).trim();

/** The start of a line, without colors. */
export const plainLine = (raw: string): string =>
  stripVTControlCharacters(raw.slice(0, maxLineLength)).replace(/\r$/, '');

/** An ellipsis keeps `^` from matching inside the line. */
function partsOf(raw: string): string[] {
  const parts = [plainLine(raw)];
  for (let at = maxLineLength - overlapLength; at + overlapLength < raw.length; at += maxLineLength - overlapLength)
    parts.push(`…${plainLine(raw.slice(at))}`);
  return parts;
}

export const withoutSecrets = (line: string, system: Pick<System, 'redact'>): string =>
  withoutPasswords(system.redact?.(line) ?? line).trim();

/** Matches within this time are stored as one. The verdict needs the later ones if a fault explains the first. */
const matchGroupNs = 1e9;
const maxMatchGroups = 1000;

/** The times of an event only have to distinguish the steps of a walk. */
const eventGroupNs = 1e8;
const maxEventTimes = 1000;

interface LogEvent {
  readonly name: string;
  readonly pattern: RegExp;
  count: number;
  readonly timesNs: number[];
}

export const maxArrivals = 10_000;

/** The times at which a log reached each size. In a long run, the older ones become sparser. */
class Growth {
  points: (readonly [size: number, atNs: number])[] = [];

  record(size: number, atNs: number): void {
    if (size > (this.points.at(-1)?.[0] ?? 0)) this.points.push([size, Math.round(atNs)]);
    if (this.points.length > maxArrivals)
      this.points = this.points.filter((_, at) => at % 2 === 0 || at > maxArrivals / 2);
  }
}

/** Searches the output of one node, which arrives in pieces. */
export class LogScanner {
  readonly #node: string;
  readonly #system: System;
  readonly #patterns: readonly RegExp[];
  readonly #events: readonly LogEvent[];
  readonly #arrivals = new Growth();
  #partialLine = '';
  #lineNumber = 0;
  #lastNs = 0;
  /** A matching line whose message follows. */
  #heading: LogMatch | undefined;
  #hasGap = false;
  readonly #matches: LogMatch[] = [];
  readonly #diskErrorsNs: number[] = [];

  constructor(node: string, system: System) {
    this.#node = node;
    this.#system = system;
    this.#events = Object.entries(system.logPatterns?.events ?? {}).map(([name, text]) => ({
      name,
      pattern: new RegExp(text),
      count: 0,
      timesNs: [],
    }));
    const isPluggedIn = (system.simulation ?? system.stdio) === undefined;
    this.#patterns =
      system.logPatterns?.errors?.map((pattern) => new RegExp(pattern)) ?? (isPluggedIn ? usualErrors : []);
  }

  write(text: string, atNs: number): void {
    const lines = text.split('\n');
    lines[0] = this.#partialLine + lines[0];
    const rest = lines.pop()!;
    this.#partialLine = rest.length > logLimit.maxBytes ? '' : rest;
    this.#lastNs = atNs;
    if (this.#patterns.length + this.#events.length === 0) this.#lineNumber += lines.length;
    else for (const line of lines) this.#search(line);
    if (lines.some((line) => diskFailure.test(line))) this.#recordDiskError();
    this.#arrivals.record(this.#lineNumber, atNs);
  }

  #search(raw: string): void {
    const parts = partsOf(raw);
    const [line = ''] = parts;
    const isFound = (pattern: RegExp): boolean => parts.some((part) => pattern.test(part));
    this.#endHeading(line);
    this.#lineNumber++;
    this.#hasGap ||= line === gapLine && this.#patterns.length > 0;
    for (const event of this.#events) if (isFound(event.pattern)) this.#recordEvent(event);
    if (line === gapLine || !this.#patterns.some(isFound)) return;
    if (panicHeading.test(line)) this.#heading = this.#matchOf(line);
    else this.#record(this.#matchOf(line), raw);
  }

  #recordEvent(event: LogEvent): void {
    const { timesNs } = event;
    event.count++;
    if (timesNs.length < maxEventTimes && this.#lastNs - (timesNs.at(-1) ?? -Infinity) >= eventGroupNs)
      timesNs.push(Math.round(this.#lastNs));
  }

  #endHeading(message: string): void {
    if (this.#heading !== undefined) this.#record(this.#heading, message);
    this.#heading = undefined;
  }

  #recordDiskError(): void {
    const times = this.#diskErrorsNs;
    if (this.#lastNs - (times.at(-1) ?? -Infinity) < matchGroupNs) times.pop();
    if (times.push(Math.round(this.#lastNs)) > maxMatchGroups) times.shift();
  }

  #record(match: LogMatch, text: string): void {
    const namesDiskError = diskFailure.test(text) || undefined;
    const last = this.#matches.findLast((one) => one.namesDiskError === namesDiskError);
    const isFull = this.#matches.length >= maxMatchGroups;
    if (last !== undefined && (isFull || match.atNs - last.atNs < matchGroupNs)) {
      last.count++;
      last.lastNs = match.atNs;
    } else this.#matches.push({ ...match, ...(namesDiskError && { namesDiskError }) });
  }

  #matchOf(line: string): LogMatch {
    const redacted = withoutSecrets(line, this.#system);
    const quoted = redacted.length > maxQuotedLength ? `${redacted.slice(0, maxQuotedLength)}…` : redacted;
    return { node: this.#node, atNs: Math.round(this.#lastNs), lineNumber: this.#lineNumber, line: quoted, count: 1 };
  }

  /** Ends the output of these nodes. */
  static finish(scanners: readonly LogScanner[]): LogSearch {
    for (const scanner of scanners) if (scanner.#partialLine !== '') scanner.write('\n', scanner.#lastNs);
    for (const scanner of scanners) scanner.#endHeading('');
    const events = new Map<string, number>();
    const eventsNs = new Map<string, number[]>();
    for (const { name, count, timesNs } of scanners.flatMap((one) => one.#events)) {
      events.set(name, (events.get(name) ?? 0) + count);
      eventsNs.set(name, [...(eventsNs.get(name) ?? []), ...timesNs]);
    }
    return {
      ...(events.size > 0 && { events: Object.fromEntries(events), eventsNs: Object.fromEntries(eventsNs) }),
      matches: scanners.flatMap((scanner) => scanner.#matches).sort((a, b) => a.atNs - b.atNs),
      nodes: Object.fromEntries(scanners.map((one) => [one.#node, one.#summary])),
    };
  }

  get #summary(): LogSearch['nodes'][string] {
    const diskErrorsNs = this.#diskErrorsNs;
    const logged = this.#events.filter(({ count }) => count > 0);
    return {
      state: this.#lineNumber === 0 ? 'empty' : 'read',
      arrivals: this.#arrivals.points,
      ...(this.#hasGap && { hasGap: true }),
      ...(logged.length > 0 && { eventsNs: Object.fromEntries(logged.map(({ name, timesNs }) => [name, timesNs])) }),
      ...(diskErrorsNs.length > 0 && { diskErrorsNs }),
    };
  }
}

const sampleEveryMs = 20;

/**
 * Records how the logs grow, and searches them when the returned function is called, after the nodes have stopped. A search
 * during the run would delay the event loop that orders the history.
 */
export function watchLogFiles(
  directory: string,
  system: System,
  nodes: readonly string[],
  time: Time,
): () => LogSearch {
  const logs = nodes.map((node) => ({ node, path: join(directory, files.nodeLog(node)), sizes: new Growth() }));
  const sample = (): void => {
    for (const { path, sizes } of logs) sizes.record(sizeOf(path) ?? 0, time.nowNs());
  };
  sample();
  const timer = setInterval(sample, sampleEveryMs);
  return () => {
    clearInterval(timer);
    const scanners = logs.flatMap(({ node, path, sizes }) => {
      const bytes = sizeOf(path);
      if (bytes === undefined) return [];
      return scanFile(new LogScanner(node, system), path, [...sizes.points, [bytes, time.nowNs()]]);
    });
    const search = LogScanner.finish(scanners);
    for (const node of nodes) search.nodes[node] ??= { state: 'missing', arrivals: [] };
    return search;
  };
}

const sizeOf = (path: string): number | undefined => statSync(rawPathOf(path), { throwIfNoEntry: false })?.size;

function scanFile(scanner: LogScanner, path: string, sizes: Growth['points']): LogScanner {
  const file = openSync(rawPathOf(path), 'r');
  const decoder = new StringDecoder();
  let offset = 0;
  try {
    for (const [bytes, atNs] of sizes)
      for (const chunk of chunksOf(file, offset, bytes - offset)) {
        offset += chunk.length;
        scanner.write(decoder.write(chunk), atNs);
      }
  } finally {
    closeSync(file);
  }
  return scanner;
}
