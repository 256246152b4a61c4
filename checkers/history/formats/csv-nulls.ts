import { MAX_DEPTH } from '../event.ts';
import type { HistoryEvent, Value } from '../operation.ts';
import { isPlaceholder, saysApplied } from '../placeholders.ts';
import { previewJson } from '../record-error.ts';
import { isList } from '../tables/values.ts';
import type { EventSink } from './jsonl.ts';

type Response = Pick<HistoryEvent, 'value' | 'result'>;

/**
 * Decides which responses in a table mean null. A table has no types, so `NA` or `<nil>` may be a value or its absence.
 * It is a value if some operation writes it, which is known only at the end of the file.
 */
export class NullSpellings {
  private readonly sink: EventSink;
  /** Only values that could be mistaken for null or for an outcome. */
  private readonly written = new Set<Value>();
  private hasWrites = false;
  /** The first line in which each doubtful value was read. */
  private readonly doubtful = new Map<Value, number>();
  /** The first line with each cell that is certainly null, in writes and in reads. */
  private readonly nulls = { written: new Map<string, number>(), read: new Map<string, number>() };
  /** Placeholders in cells that can have no value, such as the argument of a read. */
  private readonly fillers = new Map<string, number>();

  constructor(sink: EventSink) {
    this.sink = sink;
  }

  /** Whether some response cannot be resolved before the end of the file. */
  get hasDoubts(): boolean {
    return this.doubtful.size > 0;
  }

  noteWritten(value: Value, depth = 0): void {
    if (depth > MAX_DEPTH) return; // the event is refused
    this.hasWrites = true;
    if (isList(value)) for (const part of value) this.noteWritten(part, depth + 1);
    else if ((typeof value === 'string' && isPlaceholder(value)) || saysApplied(value) !== undefined)
      this.written.add(value);
  }

  /** Notes a response that is a placeholder, or that may be an outcome rather than the value read. */
  noteDoubtful(value: Value, line: number): void {
    if (!this.doubtful.has(value)) this.doubtful.set(value, line);
  }

  noteNull(side: 'written' | 'read', cell: string, line: number): void {
    if (!this.nulls[side].has(cell)) this.nulls[side].set(cell, line);
  }

  noteFiller(cell: string, line: number): void {
    if (!this.fillers.has(cell)) this.fillers.set(cell, line);
  }

  /** The final form of a query's response. Call this once all rows were read. */
  resolve<Event extends Response>(event: Event): Event {
    const { value } = event;
    if (value === undefined || !this.meansNull(value)) return event;
    return { ...event, value: null, ...(saysApplied(value) === undefined ? {} : { result: value }) };
  }

  /** Warns of every guess. */
  end(): void {
    const { sink, nulls } = this;
    for (const [value, line] of this.doubtful) {
      const cell = previewJson(value);
      const filler = typeof value === 'string' ? this.fillers.get(value) : undefined;
      if (this.meansNull(value))
        sink.warn({ line, what: `${cell} is read as null, because no operation writes it`, right: nullOrText });
      else if (filler !== undefined) {
        const what = `${cell} is read as a value, because it is written, but it also fills an unused cell in line ${filler}`;
        sink.warn({ line, what, right: nullOrText });
      }
    }
    for (const [cell, line] of nulls.written) {
      const other = Array.from(nulls.read.keys()).find((spelling) => spelling !== cell);
      if (cell === '') sink.warn({ line, what: 'the update has an empty value', right: 'it counts as writing null' });
      else if (other !== undefined) {
        const what = `the written ${previewJson(cell)} is read as null, and so equals the response ${previewJson(other)}`;
        sink.warn({ line, what, right: nullOrText });
      }
    }
  }

  private meansNull(value: Value): boolean {
    if (!this.doubtful.has(value) || this.written.has(value)) return false;
    // Without writes of values, as for a flag, true or false is the response itself.
    return this.hasWrites || saysApplied(value) === undefined;
  }
}

const nullOrText = 'leave a cell empty for null, and write text that resembles null as a JSON string';
