import { asEvent, type LooseEvent, RecordError } from '../event.ts';
import type { HistoryEvent, Value } from '../operation.ts';
import { isList } from '../tables/values.ts';
import { type EdnExtensions, extensionFields, withoutExtensions } from './edn-extensions.ts';
import { EdnParser } from './edn-reader.ts';
import { EdnError } from './edn-text.ts';
import { type EventReader, type EventSink, maxEventLength, reportRecordError, UnknownFields } from './jsonl.ts';
import { isKeyedTransaction, isTransaction, namedTransaction } from './transaction-event.ts';

/**
 * Reads a Jepsen history in EDN: maps like `{:type :invoke, :f :read, :process 0, :value nil}`, in sequence or inside
 * one vector or list. Only one chunk and one event are held in memory. A truncated last event, as left by a full disk
 * or a killed process, is dropped with a warning if other events precede it.
 *
 * Input is buffered up to `minChunkLength` before it is parsed, because a truncated form must be parsed again.
 */
export class EdnReader implements EventReader {
  private readonly sink: EventSink;
  private readonly unknownFields: UnknownFields;
  private readonly forms = new EdnParser();
  private readonly minChunkLength: number;
  private chunks: string[] = [];
  private length = 0;
  /** Number of characters to buffer before the next parse. */
  private minLength: number;
  /** The closing bracket of the collection that encloses the events, if any. */
  private close = '';
  private taken = 0;
  private stopped = false;

  constructor(sink: EventSink, minChunkLength = 64 * 1024) {
    this.sink = sink;
    this.minChunkLength = minChunkLength;
    this.minLength = minChunkLength;
    this.unknownFields = new UnknownFields(sink);
  }

  push(text: string): void {
    if (this.stopped) return;
    this.chunks.push(text);
    this.length += text.length;
    if (this.length >= this.minLength) this.read(false);
  }

  end(): void {
    if (!this.stopped) this.read(true);
  }

  private read(isLast: boolean): void {
    const { forms } = this;
    forms.feed(this.chunks.join(''));
    this.chunks = [];
    this.length = 0;
    try {
      while (this.readNext(isLast));
    } catch (error) {
      if (!(error instanceof EdnError)) throw error;
      if (isLast && forms.reachedEnd && this.taken > 0) {
        this.sink.warn({ line: error.line, what: 'the last event is incomplete', right: 'it is dropped' });
      } else if (isLast || !forms.reachedEnd) {
        this.stopped = true;
        this.sink.refuse({ line: error.line, column: error.column, what: error.message, right: error.right });
        return;
      } else forms.rewind();
    }
    const roomLeft = maxEventLength - forms.remaining;
    this.minLength = Math.min(Math.max(this.minChunkLength, forms.remaining), roomLeft + 1);
    if (roomLeft >= 0) return;
    this.stopped = true;
    const what = `the form that starts here has more than ${maxEventLength} characters (the limit on the size of an event)`;
    this.sink.refuse({
      line: forms.currentLine,
      what,
      right: 'an event is a small map; is a quote or a bracket missing?',
    });
  }

  /** Reads an event or a bracket. Returns false if more input is needed or the input has ended. */
  private readNext(isLast: boolean): boolean {
    const { forms } = this;
    forms.mark();
    if (!forms.more()) {
      forms.rewind();
      if (isLast && this.close !== '')
        throw forms.fail('the collection of events is not closed', `expected ${this.close}`);
      return false;
    }
    const bracket = forms.peek();
    if (this.close === '' && (bracket === '[' || bracket === '(')) {
      this.close = bracket === '[' ? ']' : ')';
      forms.step();
    } else if (bracket === this.close) {
      this.close = '';
      forms.step();
    } else return this.readEvent(isLast);
    return true;
  }

  private readEvent(isLast: boolean): boolean {
    const { forms } = this;
    const line = forms.currentLine;
    const form = forms.next();
    if (forms.reachedEnd && !isLast) {
      forms.rewind();
      return false;
    }
    const event = asEvent(namedTransaction(withoutExtensions(form)), this.unknownFields.onField(line));
    if (event instanceof RecordError) reportRecordError(this.sink, event, line);
    else {
      this.taken++;
      this.sink.take(this.untupled(event), line);
    }
    return true;
  }

  /** Splits a value that is tagged as a tuple into key and value. */
  private untupled(event: LooseEvent): LooseEvent {
    const { value } = event;
    const isTuple = isList(value) && value.length === 2 && this.forms.tuples.has(value);
    return isTuple && event.key === undefined ? { ...event, key: value[0]!, value: value[1]! } : event;
  }
}

/** An event with the fields that only EDN has. */
export type EdnEvent = HistoryEvent & {
  readonly 'final?'?: true;
} & EdnExtensions;

/** One event as an EDN map, in Jepsen's order of fields. */
export function serializeEdnEvent(event: EdnEvent): string {
  const fields = [
    `:index ${event.index}`,
    `:time ${number(event.time)}`,
    `:type :${event.type}`,
    `:process ${typeof event.process === 'number' ? event.process : keyword(event.process)}`,
    `:f ${keyword(event.f)}`,
  ];
  if (event.key !== undefined) fields.push(`:key ${write(event.key)}`);
  if (event.value !== undefined) fields.push(`:value ${writeValue(event.f, event.value)}`);
  if (event.result !== undefined) fields.push(`:result ${write(event.result)}`);
  if (event.node !== undefined) fields.push(`:node ${text(event.node)}`);
  if (event.error !== undefined) fields.push(`:error ${write(event.error)}`);
  if (event.phase !== undefined) fields.push(`:phase ${text(event.phase)}`);
  for (const [name, flag] of Object.entries(event.unreadFields ?? {})) fields.push(`${keyword(name)} ${write(flag)}`);
  for (const name of ['final?', ...extensionFields] as const) {
    const content = event[name];
    if (content !== undefined) fields.push(`:${name} ${write(content)}`);
  }
  return `{${fields.join(', ')}}`;
}

/** A whole history as EDN, one map per line. */
export function writeEdn(events: Iterable<HistoryEvent>): string {
  let written = '';
  for (const event of events) written += `${serializeEdnEvent(event)}\n`;
  return written;
}

function write(value: Value): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') return text(value);
  if (typeof value === 'number') return number(value);
  if (typeof value === 'boolean') return String(value);
  if (isList(value)) return `[${value.map(write).join(' ')}]`;
  return `{${Object.entries(value)
    .map(([name, content]) => `${mapKey(name)} ${write(content)}`)
    .join(', ')}}`;
}

/** Map keys are strings in a history, but Jepsen's checkers, such as bank, expect integers. */
const mapKey = (name: string): string =>
  /^(0|-?[1-9]\d*)$/.test(name) && Number.isSafeInteger(Number(name)) ? name : keyword(name);

/** The value of an operation named `f`, in EDN. */
export function writeValue(f: string, value: Value): string {
  if (isKeyedTransaction(value)) return `[${write(value[0])} ${writeTransaction(value[1])}]`;
  const isKafkaStep =
    (f === 'send' || f === 'poll') && isList(value) && value.every((step) => isList(step) && step[0] === f);
  return f === 'txn' || isKafkaStep || isTransaction(value) ? writeTransaction(value) : write(value);
}

/** Jepsen names micro-operations with keywords: `[[:r 1 nil] [:append 1 2]]`. */
function writeTransaction(value: Value): string {
  if (!isList(value)) return write(value);
  return `[${value.map(writeMicroOperation).join(' ')}]`;
}

function writeMicroOperation(value: Value): string {
  if (!isList(value) || typeof value[0] !== 'string') return write(value);
  return `[${[keyword(value[0]), ...value.slice(1).map(write)].join(' ')}]`;
}

/** Round-trips: both notations write 1e21 and above with an exponent. */
const number = (value: number): string => String(value);

/** Writes a keyword if the name is a valid one, and a string otherwise. Both read back as the same string. */
const keyword = (name: string): string => (/^[A-Za-z*!_?][\w*!?.-]*$/.test(name) ? `:${name}` : text(name));

/** EDN has the same escapes as JSON, which writes other control characters as \u. */
const text = (value: string): string => JSON.stringify(value);
