import { createReadStream } from 'node:fs';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { OwnHistoryReader } from '../../checkers/history/chunk-reader.ts';
import type { History } from '../../checkers/history/history.ts';
import { HistoryBuilder } from '../../checkers/history/history-builder.ts';
import { isNamedEvent } from '../../checkers/history/named-events.ts';
import type { HistoryEvent } from '../../checkers/history/operation.ts';
import { migrateHistory } from '../store/migrate.ts';
import { files } from '../store/names.ts';
import { readPlainHistory } from '../store/read-plain-history.ts';

export interface RunHistory {
  readonly history: History;
  /** Messages about the parts that could not be read. */
  readonly problems: readonly string[];
}

/**
 * Reads whatever is left of a run's history, because a report must also show histories that the checkers would reject.
 * An intact history is parsed exactly as it is for checking.
 */
export async function readRunHistory(path: string): Promise<RunHistory> {
  try {
    const read = readPlainHistory(
      path,
      (operationsExpected) => new OwnHistoryReader({ operationsExpected, keyed: false }),
    );
    if (read.kind === 'history' && read.warnings.length === 0)
      return { history: migrateHistory(read.history, dirname(path)), problems: [] };
    return await readLeniently(path);
  } catch (error) {
    return { history: new HistoryBuilder().build(), problems: [unreadable(error)] };
  }
}

const unreadable = (error: unknown): string => `${files.history} cannot be read: ${(error as Error).message}`;

/**
 * Reads line by line, skipping and reporting malformed lines; an interrupted run often ends with one. Completions
 * without an invocation are ignored.
 */
async function readLeniently(path: string): Promise<RunHistory> {
  const builder = new HistoryBuilder();
  const open = new Map<HistoryEvent['process'], number>();
  const malformed: number[] = [];
  let line = 0;
  for await (const text of createInterface({ input: createReadStream(path), crlfDelay: Number.POSITIVE_INFINITY })) {
    line++;
    if (text.trim() === '') continue;
    const event = eventOf(text);
    if (event === undefined) malformed.push(line);
    else if (isNamedEvent(event)) builder.note(event);
    else if (event.type === 'invoke') open.set(event.process, builder.invoke(event));
    else if (open.has(event.process)) {
      builder.complete(open.get(event.process)!, event);
      open.delete(event.process);
    }
  }
  return {
    history: migrateHistory(builder.build(), dirname(path)),
    problems: malformed.length === 0 ? [] : [describeMalformedLines(malformed, line)],
  };
}

function describeMalformedLines(malformed: readonly number[], lastLine: number): string {
  if (malformed.length === 1 && malformed[0] === lastLine) return `the last line of ${files.history} is truncated`;
  return `${malformed.length} lines of ${files.history} are not valid events; the first is line ${malformed[0]}`;
}

function eventOf(line: string): HistoryEvent | undefined {
  try {
    const event = JSON.parse(line) as Partial<HistoryEvent> | null;
    const isEvent =
      typeof event?.index === 'number' &&
      typeof event.time === 'number' &&
      typeof event.f === 'string' &&
      (typeof event.process === 'number' || typeof event.process === 'string');
    return isEvent ? (event as HistoryEvent) : undefined;
  } catch {
    return undefined;
  }
}
