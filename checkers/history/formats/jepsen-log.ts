import { asEvent, RecordError } from '../event.ts';
import type { EventType, Value } from '../operation.ts';
import { previewJson } from '../record-error.ts';
import { detached } from './edn-atoms.ts';
import { EdnParser } from './edn-reader.ts';
import { EdnError } from './edn-text.ts';
import { type EventReader, type EventSink, LineSplitter, reportRecordError } from './jsonl.ts';
import { namedTransaction } from './transaction-event.ts';

/**
 * Matches the process, the type and the rest of an operation, at the start of the line or after the logger's prefix:
 * `... jepsen.util: ` in `jepsen.log` (`jepsen.print` since 0.3.12), `... jepsen.util ` on the console, and `...
 * jepsen.util - ` in older versions.
 */
const operation =
  /^(?:.*?\bjepsen\.(?:util|print)(?: -|:)?\s+|\s*)(\d+|:[\w-]+)\s+:(invoke|ok|fail|info)\s+(:\S+|"[^"]*"|nil)(?:\s+(.*?))?\s*$/;

/** Matches a line that is an operation except for one of its first three words. */
const damagedOperation =
  /^(?:.*?\bjepsen\.(?:util|print)(?: -|:)?\s+|\s*)(?:\d+\s+:?(?:invoke|ok|fail|info)(?:\s|$)|\d+\s+\S+\s+:[a-z]|[\w"-]+\s+:(?:invoke|ok|fail|info)\s+:[a-z])/;

/**
 * Reads Jepsen's text output: `history.txt`, `jepsen.log` and the console. Values are EDN. Other lines are skipped,
 * including the continuation lines of an error. A completion that is not ok may carry its error instead of the value
 * (`:info :cas :timed-out`), or after the value as arbitrary text.
 */
export class JepsenLogReader implements EventReader {
  private readonly sink: EventSink;
  /** A lone carriage return also ends a line, as in classic Mac OS files and terminal recordings. */
  private readonly lines = new LineSplitter((text, line) => {
    if (!text.includes('\r')) this.read(text, line);
    else for (const [at, each] of text.split('\r').entries()) this.read(each, line + at);
  });
  private found = 0;

  constructor(sink: EventSink) {
    this.sink = sink;
  }

  push(text: string): void {
    this.lines.push(text);
  }

  end(): void {
    this.lines.end();
    if (this.found > 0) return;
    this.sink.refuse({ line: 1, what: 'no line is an operation', right: 'expected lines such as: 0 :invoke :write 3' });
  }

  private read(text: string, line: number): void {
    const parts = operation.exec(text);
    if (parts === null) {
      const right = 'expected a process, a type and an operation, as in 0 :ok :read 3';
      if (damagedOperation.test(text))
        this.sink.skip?.({ line, what: `${previewJson(text)} is not an operation`, right });
      return;
    }
    this.found++;
    try {
      const event = asEvent(namedTransaction(record(parts, line)), () => {});
      if (event instanceof RecordError) reportRecordError(this.sink, event, line);
      else this.sink.take(event, line);
    } catch (error) {
      if (!(error instanceof EdnError)) throw error;
      this.sink.refuse({ line, what: error.message, right: error.right });
    }
  }
}

/** The commonest forms. They need no parser, which would take half the time of reading a short file. */
const plainKeyword = /^:[a-z][\w-]*$/;
const plainValue = /^(?:nil|0|[1-9]\d{0,14})$/;

function record([, process, type, f, rest]: RegExpExecArray, line: number): unknown {
  const isClient = !process!.startsWith(':');
  const base = {
    process: isClient ? Number(process) : process!.slice(1),
    type: type as EventType,
    f: plainKeyword.test(f!) ? detached(f!.slice(1)) : new EdnParser(f!, line).next(),
  };
  const content = rest ?? '';
  if (plainValue.test(content)) {
    const value: Value = content === 'nil' ? null : Number(content);
    return { process: base.process, type: base.type, f: base.f, value };
  }
  const forms = new EdnParser(content, line);
  if (!forms.more()) return base;
  const mayBeError = (type === 'info' || type === 'fail') && isClient && forms.peek() === ':';
  const first = forms.next();
  const isAlone = !forms.more();
  if (mayBeError && isAlone) return { ...base, error: first };
  return isAlone
    ? { ...base, value: first }
    : { ...base, value: first, error: errorOf(content.slice(-forms.remaining), line) };
}

/** Jepsen prints errors in free form: unquoted text, exceptions, or forms that contain such text. */
function errorOf(text: string, line: number): Value {
  const forms = new EdnParser(text, line);
  try {
    const form = forms.next();
    return forms.more() ? text : form;
  } catch (error) {
    if (error instanceof EdnError) return text;
    throw error;
  }
}
