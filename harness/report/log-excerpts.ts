import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { seconds } from '../support/format.ts';
import { printable } from '../support/terminal.ts';
import { parseVirtualTimestamp } from '../support/virtual-timestamp.ts';
import type { Report } from './data/report.ts';
import { parseLogTimestamp, zoneOffsetOf } from './log-time.ts';

export interface ExcerptOptions {
  /** ISO 8601: time 0 of the run. */
  readonly startedAt: string | undefined;
  /** The interval to extract; undefined selects the end of the log. */
  readonly window: { readonly fromNs: number; readonly toNs: number } | undefined;
  /** The lines start with virtual times. */
  readonly isSimulated?: boolean;
  /** The nodes to list first. */
  readonly nodes: readonly string[];
}

const maxLines = 200;
/** The number of lines shown before and after the window for a node that logged nothing inside it. */
const maxContextLines = 10;
const maxLineLength = 1_000;

/** Extracts the relevant part of each node's log, omitting empty logs. */
export async function logExcerpts(directory: string, excerpt: ExcerptOptions): Promise<Report['logs']> {
  const entries = await readdir(directory, { withFileTypes: true });
  const names = entries.filter((entry) => entry.isFile() && entry.name.endsWith('.log')).map(({ name }) => name);
  const place = (name: string): number => excerpt.nodes.indexOf(basename(name, '.log')) + 1 || names.length + 1;
  const sorted = names.sort().sort((a, b) => place(a) - place(b));
  const logs = await Promise.all(
    sorted.map(async (name) => ({
      node: basename(name, '.log'),
      ...(await excerptOf(join(directory, name), excerpt)),
    })),
  );
  return logs.filter(({ text }) => text !== '');
}

async function excerptOf(
  path: string,
  { startedAt, window, isSimulated }: ExcerptOptions,
): Promise<{ text: string; about: string }> {
  const startMs = startedAt === undefined ? Number.NaN : Date.parse(startedAt);
  const end = new TailBuffer(maxLines);
  const before = new TailBuffer(maxContextLines);
  const inside = new TailBuffer(maxLines);
  const after: string[] = [];
  let zoneMs: number | undefined;
  let atNs = Number.NaN;
  for await (let text of truncatedLines(path)) {
    const virtual = isSimulated ? parseVirtualTimestamp(text) : undefined;
    if (virtual !== undefined) {
      atNs = virtual.atNs;
      text = `${seconds(atNs).padStart(10)}  ${virtual.text}`;
    }
    const stamp = isSimulated ? undefined : parseLogTimestamp(text);
    // A line without a timestamp, such as part of a stack trace, inherits the previous one.
    if (stamp !== undefined && !Number.isNaN(startMs)) {
      zoneMs ??= stamp.zoned ? 0 : zoneOffsetOf(stamp.atMs - startMs);
      atNs = (stamp.atMs - (stamp.zoned ? 0 : zoneMs) - startMs) * 1e6;
      text = `${seconds(atNs).padStart(10)}  ${text}`;
    }
    end.push(text);
    if (window === undefined || Number.isNaN(atNs)) continue;
    if (atNs < window.fromNs) before.push(text);
    else if (atNs <= window.toNs) inside.push(text);
    else if (after.length < maxContextLines) after.push(text);
  }
  const near = [...before.lines, ...after];
  if (window === undefined || inside.lines.length + near.length === 0)
    return { text: joined(end.lines), about: 'the last lines' };
  const when = `${seconds(window.fromNs)} to ${seconds(window.toNs)}`;
  if (inside.lines.length > 0) return { text: joined(inside.lines), about: when };
  return { text: joined(near), about: `no output from ${when}; showing the lines before and after` };
}

/** Colour codes are common in logs and carry no information, so they are removed and not escaped. */
const joined = (lines: readonly string[]): string =>
  lines.map((line) => printable(stripVTControlCharacters(line))).join('\n');

/** Unlike `readline`, this never holds more of a line than it returns. */
async function* truncatedLines(path: string): AsyncGenerator<string> {
  let line = '';
  let afterCarriageReturn = false;
  for await (const chunk of createReadStream(path, 'utf8') as AsyncIterable<string>) {
    const parts = chunk.slice(afterCarriageReturn && chunk.startsWith('\n') ? 1 : 0).split(/\r\n?|\n/);
    afterCarriageReturn = chunk.endsWith('\r');
    for (const [index, part] of parts.entries()) {
      line += part.slice(0, maxLineLength - line.length);
      if (index === parts.length - 1) break;
      yield line;
      line = '';
    }
  }
  if (line !== '') yield line;
}

/** Keeps the last `max` lines. */
class TailBuffer {
  readonly #max: number;
  #lines: string[] = [];

  constructor(max: number) {
    this.#max = max;
  }

  push(line: string): void {
    this.#lines.push(line);
    if (this.#lines.length >= 2 * this.#max) this.#lines = this.lines;
  }

  get lines(): string[] {
    return this.#lines.slice(-this.#max);
  }
}
