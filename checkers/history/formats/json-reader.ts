import { JsonSplitter } from './json-splitter.ts';
import { type EventReader, type EventSink, JsonLineParser, maxEventLength } from './jsonl.ts';
import { isCommentLine } from './loose-json.ts';
import { isRecordedOperation, OperationsReader } from './operations-reader.ts';
import type { PorcupineOptions } from './porcupine-errors.ts';

/**
 * Reads a history that is one JSON array of events, as `elle-cli` uses, or a sequence of multi-line events. Values mean
 * the same as in JSON Lines. Files of operations instead of events are delegated to `OperationsReader`. Only one chunk
 * and one event are held in memory.
 *
 * Problems cite the line of the event, or its 1-based position if the event is on the first line.
 */
export class JsonReader implements EventReader {
  private readonly sink: EventSink;
  private readonly events: JsonLineParser;
  private readonly values = new JsonSplitter((text, line) => this.read(text, line));
  private operations: OperationsReader | undefined;
  private readonly porcupine: PorcupineOptions;
  private count = 0;
  private stopped = false;

  constructor(sink: EventSink, porcupine: PorcupineOptions = {}) {
    this.porcupine = porcupine;
    this.sink = sink;
    this.events = new JsonLineParser(sink);
  }

  push(text: string): void {
    if (this.stopped) return;
    this.values.push(text);
    if (this.values.bufferedLength <= maxEventLength) return;
    this.stopped = true;
    const line = this.values.unfinished!.line;
    const what = `the value that starts here has more than ${maxEventLength} characters (the limit on the size of an event)`;
    this.sink.refuse({ line, what, right: 'an event is a small object; is a bracket missing?' });
  }

  end(): void {
    if (this.stopped) return;
    this.values.end();
    const { unfinished } = this.values;
    if (unfinished !== undefined && this.count === 0) this.read(unfinished.text, unfinished.line);
    else if (unfinished !== undefined)
      this.sink.warn({ line: unfinished.line, what: 'the last event is incomplete', right: 'it is dropped' });
    else if (this.values.isOpen)
      this.sink.warn({
        line: this.values.currentLine,
        what: 'the array of events is not closed',
        right: 'expected ]',
      });
    this.operations?.end();
  }

  private read(text: string, line: number): void {
    if (isCommentLine(text)) {
      this.events.read(text, line, true);
      return;
    }
    if (this.count++ === 0 && isRecordedOperation(text))
      this.operations = new OperationsReader(this.sink, this.porcupine);
    const location = line === 1 ? this.count : line;
    if (this.operations === undefined) this.events.read(text, location, true);
    else this.operations.read(text, location);
  }
}
