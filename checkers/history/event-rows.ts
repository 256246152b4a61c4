import { ABSENT } from './absent.ts';
import type { EventType, HistoryEvent, Value } from './operation.ts';
import { Names } from './tables/names.ts';
import { ValueTable } from './tables/values.ts';

const types: readonly EventType[] = ['invoke', 'ok', 'fail', 'info'];
const fields = ['key', 'value', 'result', 'error', 'unreadFields'] as const;

/** Cells per row: type, line, index, f, process, node, phase, and the fields above. */
const WIDTH = 7 + fields.length;

/** An event that may have neither index nor time. */
export type BareEvent = Omit<HistoryEvent, 'index' | 'time'> & Partial<Pick<HistoryEvent, 'index' | 'time'>>;

/**
 * Buffers events for sorting, in numeric columns: about 50 bytes per event, plus its values. Process names and process
 * numbers remain distinct.
 */
export class EventRows {
  private count = 0;
  private cells = new Int32Array(64 * WIDTH);
  private times = new Float64Array(64);
  private readonly texts = new Names();
  private readonly values = new ValueTable();
  private indexed = true;
  private timed = true;

  get length(): number {
    return this.count;
  }

  push(event: BareEvent, line: number): void {
    if (this.count === this.times.length) this.grow();
    const row = this.count++;
    this.times[row] = event.time ?? Number.NaN;
    this.indexed &&= event.index !== undefined;
    this.timed &&= event.time !== undefined;
    const { process } = event;
    const cells = [
      types.indexOf(event.type),
      line,
      event.index ?? ABSENT,
      this.text(event.f),
      typeof process === 'number' ? process : ~this.text(process),
      this.text(event.node),
      this.text(event.phase),
      ...fields.map((field) => (event[field] === undefined ? ABSENT : this.values.intern(event[field]))),
    ];
    this.cells.set(cells, row * WIDTH);
  }

  line(row: number): number {
    return this.cells[row * WIDTH + 1]!;
  }

  get(row: number): BareEvent {
    const [type, , index, f, process, node, phase, ...values] = this.cells.subarray(row * WIDTH, (row + 1) * WIDTH);
    const time = this.times[row]!;
    const event: { -readonly [Field in keyof BareEvent]: BareEvent[Field] } = {
      process: process! >= 0 ? process! : this.texts.get(~process!),
      type: types[type!]!,
      f: this.texts.get(f!),
    };
    if (index !== ABSENT) event.index = index!;
    if (!Number.isNaN(time)) event.time = time;
    if (node !== ABSENT) event.node = this.texts.get(node!);
    if (phase !== ABSENT) event.phase = this.texts.get(phase!);
    for (const [at, field] of fields.entries())
      if (values[at] !== ABSENT) (event as Record<string, Value>)[field] = this.values.get(values[at]!);
    return event;
  }

  /** The rows sorted by index, if every row has a unique one. */
  byIndex(): Int32Array | undefined {
    if (!this.indexed) return undefined;
    const index = (row: number) => this.cells[row * WIDTH + 2]!;
    const order = this.order((a, b) => index(a) - index(b));
    return order.some((row, at) => at > 0 && index(row) === index(order[at - 1]!)) ? undefined : order;
  }

  /** The rows sorted by time, if every row has one. */
  byTime(): Int32Array | undefined {
    return this.timed ? this.order((a, b) => this.times[a]! - this.times[b]!) : undefined;
  }

  private order(compare: (a: number, b: number) => number): Int32Array {
    return Int32Array.from({ length: this.count }, (_, row) => row).sort((a, b) => compare(a, b) || a - b);
  }

  private text(text: string | undefined): number {
    return text === undefined ? ABSENT : this.texts.intern(text);
  }

  private grow(): void {
    const { cells, times } = this;
    this.cells = new Int32Array(2 * cells.length);
    this.times = new Float64Array(2 * times.length);
    this.cells.set(cells);
    this.times.set(times);
  }
}
