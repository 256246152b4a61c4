/** Puts the nodes' logs on the history's clock, and keeps the lines that are nearest to the violations. */
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { gapLine } from '../../environments/cluster/log-errors.ts';
import { files } from '../../store/names.ts';
import type { LogSearch } from '../../store/observations.ts';
import { printable } from '../../support/terminal.ts';
import { parseVirtualTimestamp } from '../../support/virtual-timestamp.ts';
import type { LogLine, NodeLog } from '../data/inspection.ts';
import { type Anchors, distanceTo } from './anchors.ts';
import { parseLogTimestamp, zoneOffsetOf } from './timestamps.ts';

export interface LogOptions {
  /** ISO 8601: time 0 of the run. */
  readonly startedAt: string | undefined;
  /** The lines start with virtual times. */
  readonly isSimulated?: boolean;
  readonly arrivals?: LogSearch['nodes'] | undefined;
  readonly anchors: Anchors;
  /** For all logs together, in characters. */
  readonly maxLength: number;
}

type Arrivals = LogSearch['nodes'][string]['arrivals'];

const maxLineLength = 1_000;
/** The number and the time of a line count towards the limit too. */
const lineOverhead = 40;
/** A container relays its log every 20 ms, and the harness looks at the file as often. */
const arrivalPrecisionNs = 40e6;

/** Empty logs are omitted. */
export async function readLogs(directory: string, options: LogOptions): Promise<NodeLog[]> {
  const entries = await readdir(directory, { withFileTypes: true });
  const names = entries.filter((entry) => entry.isFile() && entry.name.endsWith('.log')).map(({ name }) => name);
  const ofEach = { ...options, maxLength: options.maxLength / names.length };
  const logs: NodeLog[] = [];
  for (const name of names.sort()) {
    const path = join(directory, name);
    const [node = basename(name, '.log'), observed] =
      Object.entries(options.arrivals ?? {}).find(([one]) => files.nodeLog(one) === name) ?? [];
    const arrivals = options.isSimulated ? undefined : observed?.arrivals;
    const clock = arrivals && (await fits(path, arrivals)) ? arrivalClock(arrivals) : timestampClock(options);
    logs.push({ node, ...(await readLog(path, clock, ofEach)) });
  }
  return logs.filter(({ total }) => total > 0);
}

/** Arrivals go by line number, so they do not apply to a log that has lost lines since. */
async function fits(path: string, arrivals: Arrivals): Promise<boolean> {
  let total = 0;
  for await (const lines of truncatedLines(path)) {
    if (lines.includes(gapLine)) return false;
    total += lines.length;
  }
  return total >= (arrivals.at(-1)?.[0] ?? Infinity);
}

interface LogClock {
  readonly name: NodeLog['clock'];
  precisionNs: number;
  /** Must be called for each line, in order. */
  date(number: number, text: string): LogLine;
}

function arrivalClock(arrivals: Arrivals): LogClock {
  let at = 0;
  return {
    name: 'harness',
    precisionNs: arrivalPrecisionNs,
    date(number, text) {
      while (at < arrivals.length - 1 && arrivals[at]![0] < number) at++;
      return { number, atNs: arrivals[at]![1], text };
    },
  };
}

/** A line without a timestamp, such as part of a stack trace, inherits the previous one. */
function timestampClock({ startedAt, isSimulated }: LogOptions): LogClock {
  const startMs = Date.parse(startedAt ?? '');
  let zoneMs: number | undefined;
  let atNs: number | undefined;
  return {
    name: isSimulated ? 'harness' : 'node',
    precisionNs: 0,
    date(number, text) {
      const virtual = isSimulated ? parseVirtualTimestamp(text) : undefined;
      const stamp = isSimulated || Number.isNaN(startMs) ? undefined : parseLogTimestamp(text);
      if (virtual !== undefined) atNs = virtual.atNs;
      if (stamp !== undefined) {
        zoneMs ??= stamp.zoned ? 0 : zoneOffsetOf(stamp.atMs - startMs);
        const roundedNs = stamp.isInSeconds ? 999e6 : 0;
        this.precisionNs = Math.max(this.precisionNs, roundedNs);
        atNs = (stamp.atMs - (stamp.zoned ? 0 : zoneMs) - startMs) * 1e6 + roundedNs;
      }
      return { number, atNs, text: virtual?.text ?? text };
    },
  };
}

async function readLog(
  path: string,
  clock: LogClock,
  { anchors, maxLength }: LogOptions,
): Promise<Omit<NodeLog, 'node'>> {
  const kept: { readonly line: LogLine; readonly distance: number }[] = [];
  let length = 0;
  let maxDistance = Infinity;
  let total = 0;
  /** Among equally distant lines, the later ones stay. */
  function prune(): void {
    kept.sort((a, b) => a.distance - b.distance || b.line.number - a.line.number);
    while (length > maxLength) {
      const { line, distance } = kept.pop()!;
      length -= line.text.length + lineOverhead;
      maxDistance = distance;
    }
  }
  for await (const texts of truncatedLines(path)) {
    for (const text of texts) {
      const line = clock.date(++total, text);
      const distance = distanceTo(anchors, line, clock.precisionNs);
      if (distance > maxDistance) continue;
      kept.push({ line, distance });
      length += line.text.length + lineOverhead;
    }
    if (length > 2 * maxLength) prune();
  }
  prune();
  kept.sort((a, b) => a.line.number - b.line.number);
  // Color codes are common in logs and carry no information, so they are removed and not escaped.
  const lines = kept.map(({ line }) => ({
    ...line,
    text: printable(stripVTControlCharacters(line.text).replace(/\r$/, '')),
  }));
  return { clock: clock.name, precisionNs: clock.precisionNs, total, lines };
}

/** Unlike `readline`, this never holds more of a line than it returns. */
async function* truncatedLines(path: string): AsyncGenerator<string[]> {
  let partial = '';
  for await (const chunk of createReadStream(path, 'utf8') as AsyncIterable<string>) {
    const lines = (partial + chunk)
      .split('\n')
      .map((line) => (line.length > maxLineLength ? `${line.slice(0, maxLineLength)}…` : line));
    partial = lines.pop()!;
    yield lines;
  }
  if (partial !== '') yield [partial];
}
