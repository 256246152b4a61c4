import { asEvent, fieldNames, type LooseEvent, NotAnOperation, RecordError } from '../event.ts';
import { isKafkaField } from '../kafka-fields.ts';
import { misspelledName } from '../misspelling.ts';
import type { HistoryEvent, Value } from '../operation.ts';
import type { Problem } from '../problem.ts';
import { previewJson } from '../record-error.ts';
import { isCommentLine, parseLoosely } from './loose-json.ts';
import { namedTransaction } from './transaction-event.ts';

/** Receives a reader's events, errors and warnings. Implemented by `Pairing`. */
export interface EventSink {
  take(event: LooseEvent, line: number): void;
  refuse(problem: Problem): void;
  warn(problem: Problem): void;
  /** Reports a record that is not an event and can be skipped. */
  skip?(problem: Problem): void;
  /** Whether completions may come without this unknown field, unless it is false. */
  ignores?(field: string): boolean;
}

/** Reports an invalid record to the sink. */
export function reportRecordError(sink: EventSink, error: RecordError, line: number): void {
  const problem = { line, what: error.what, right: error.right };
  if (error instanceof NotAnOperation && sink.skip !== undefined) sink.skip(problem);
  else sink.refuse(problem);
}

/** A parser for one format. Call `push` for each chunk of text, then `end`. */
export interface EventReader {
  push(text: string): void;
  end(): void;
}

/**
 * Reads JSON Lines, the format of `history.jsonl`, from text; `JsonBytesReader` does the same from bytes. Blank lines
 * are skipped, and every other line is one event. An unterminated last line that is not valid JSON is what a killed
 * harness leaves behind. It is dropped with a warning, because its event cannot have been acted upon.
 */
export class JsonLinesReader implements EventReader {
  private readonly lines: LineSplitter;

  constructor(sink: EventSink) {
    const line = new JsonLineParser(sink);
    this.lines = new LineSplitter((text, number, ended) => line.read(text, number, ended));
  }

  push(text: string): void {
    this.lines.push(text);
  }

  end(): void {
    this.lines.end();
  }
}

export const maxEventLength = 2 ** 28;

export const lineTooLong = {
  what: `the line has more than ${maxEventLength} bytes (the limit on the size of an event)`,
  right: 'expected one small JSON object per line',
};

/** Parses one line into an event, an error, or nothing. */
export class JsonLineParser {
  private readonly sink: EventSink;
  readonly unknownFields: UnknownFields;

  constructor(sink: EventSink) {
    this.sink = sink;
    this.unknownFields = new UnknownFields(sink);
  }

  /** `ended` is false for a last line without its newline. */
  read(text: string, line: number, ended: boolean): void {
    if (text.length > maxEventLength) this.sink.refuse({ line, ...lineTooLong });
    if (text.length > maxEventLength || text.trim() === '') return;
    let record: unknown;
    try {
      record = parseLoosely(text);
    } catch (error) {
      this.readNonJson(text, line, ended, (error as Error).message);
      return;
    }
    const event = asEvent(namedTransaction(record), this.unknownFields.onField(line));
    if (event instanceof RecordError) reportRecordError(this.sink, event, line);
    else this.sink.take(event, line);
  }

  /** Handles a line that is not valid JSON. */
  private readNonJson(text: string, line: number, ended: boolean, message: string): void {
    const lines = text.trimEnd().split('\r'); // classic Mac OS line endings
    const right = 'expected one JSON object per line';
    if (lines.length > 1)
      for (const [at, each] of lines.entries()) this.read(each, line + at, ended || at < lines.length - 1);
    else if (isCommentLine(text))
      reportRecordError(this.sink, new NotAnOperation(`${previewJson(text)} is not an event`, right), line);
    else if (!ended && (line > 1 || text.startsWith('{')))
      this.sink.warn({ line, what: 'the last line is incomplete', right: 'it is dropped' });
    else this.sink.refuse({ line, what: `not JSON (${message})`, right });
  }
}

/** Warns about unknown event fields, once per name. */
export class UnknownFields {
  private readonly sink: EventSink;
  private readonly seen = new Set<string>();
  private line = 0;

  constructor(sink: EventSink) {
    this.sink = sink;
  }

  /** Returns the callback for the unknown fields of the event on this line. */
  onField(line: number): (field: string) => void {
    this.line = line;
    return this.note;
  }

  /** Whether the field has no meaning in any event, and its warning has been given. */
  readonly canSkip = (field: string): boolean =>
    this.seen.has(field) && !field.startsWith('final') && !isKafkaField(field, 'poll');

  private readonly note = (field: string): void => {
    if (this.seen.has(field)) return;
    this.seen.add(field);
    this.sink.warn({ line: this.line, what: `the field ${JSON.stringify(field)} is not read`, right: adviceOn(field) });
  };
}

function adviceOn(field: string): string {
  if (field === 'final' || field === 'final?') return 'expected true or false';
  const meant = misspelledName(field, fieldNames);
  return meant === undefined ? `fields are ${fieldNames.join(', ')}` : `if it means ${meant}, the verdict may be wrong`;
}

/** Splits chunked text into lines. `ended` is false for a last line without a newline. */
export class LineSplitter {
  private readonly onLine: (text: string, line: number, ended: boolean) => void;
  private rest = '';
  private line = 0;

  constructor(onLine: (text: string, line: number, ended: boolean) => void) {
    this.onLine = onLine;
  }

  push(text: string): void {
    let from = 0;
    for (;;) {
      const to = text.indexOf('\n', from);
      if (to === -1) break;
      const line = this.rest === '' ? text.slice(from, to) : this.rest + text.slice(from, to);
      this.rest = '';
      this.onLine(line, ++this.line, true);
      from = to + 1;
    }
    this.rest += text.slice(from);
  }

  end(): void {
    if (this.rest !== '') this.onLine(this.rest, ++this.line, false);
    this.rest = '';
  }
}

/**
 * Serializes an event as one line of JSON, without the newline. The field order is fixed, so equal histories produce
 * identical bytes. This is on the recorder's hot path.
 */
export function serializeEvent(event: HistoryEvent): string {
  const process = typeof event.process === 'number' ? event.process : JSON.stringify(event.process);
  let line = `{"index":${event.index},"time":${decimal(event.time)},"process":${process},"type":"${event.type}","f":${quoted(event.f)}`;
  if (event.key !== undefined) line += `,"key":${toJson(event.key)}`;
  if (event.value !== undefined) line += `,"value":${toJson(event.value)}`;
  if (event.result !== undefined) line += `,"result":${toJson(event.result)}`;
  if (event.node !== undefined) line += `,"node":${quoted(event.node)}`;
  if (event.error !== undefined) line += `,"error":${JSON.stringify(event.error)}`;
  if (event.phase !== undefined) line += `,"phase":${quoted(event.phase)}`;
  return `${line}}`;
}

/** V8 formats numbers above 2^31 as floating-point numbers, which is several times slower than two small integers. */
function decimal(ns: number): string {
  if (ns < 1e9 || !Number.isSafeInteger(ns)) return `${ns}`;
  const rest = ns % 1e9;
  return `${(ns - rest) / 1e9}${`${(rest | 0) + 1e9}`.slice(1)}`;
}

function toJson(value: Value): string {
  if (typeof value === 'string' && value.length < 10) return quoted(value);
  return Number.isInteger(value) || typeof value === 'boolean' ? `${value}` : JSON.stringify(value);
}

/** Cache for the few names that occur on every line. A lookup is cheaper than quoting. */
const quotedNames = new Map<string, string>();

function quoted(name: string): string {
  const known = quotedNames.get(name);
  if (known !== undefined) return known;
  const text = JSON.stringify(name);
  if (quotedNames.size < 1000) quotedNames.set(name, text);
  return text;
}

/** A whole history as JSON lines. */
export function writeJsonLines(events: Iterable<HistoryEvent>): string {
  let text = '';
  for (const event of events) text += `${serializeEvent(event)}\n`;
  return text;
}
