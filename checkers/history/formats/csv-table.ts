import { asEvent, type LooseEvent } from '../event.ts';
import { misspelledName } from '../misspelling.ts';
import type { EventType, Flag, HistoryEvent, Value } from '../operation.ts';
import { describesError, isNoError, isPlaceholder, saysApplied } from '../placeholders.ts';
import { previewJson, RecordError } from '../record-error.ts';
import { CellParser, isNull } from './csv-cells.ts';
import { type Column, columns as columnNames, type Heading } from './csv-header.ts';
import { NullSpellings } from './csv-nulls.ts';
import {
  clientOf,
  emitIntervals,
  type Interval,
  sequentialClients,
  type Time,
  warnOfOverlaps,
  warnOfUnits,
} from './interval-events.ts';
import { type EventSink, reportRecordError } from './jsonl.ts';
import { eventTypeOf, isQuery, isUpdate, operationName, responseOf, resultOf } from './operation-names.ts';

export const expectedColumns =
  'expected the columns process, type, f, value (a row per event) or process, f, value, start, end (a row per operation)';

/** Returns an error if the header is invalid. */
export function validateHeader(headings: readonly Heading[]): RecordError | undefined {
  const columns = headings.map(({ column }) => column);
  const duplicate = headings.find(({ column }, at) => column !== undefined && columns.indexOf(column) < at);
  if (duplicate !== undefined) {
    const first = headings[columns.indexOf(duplicate.column)]!;
    const what = `the columns ${previewJson(first.name)} and ${previewJson(duplicate.name)} both mean ${duplicate.column}`;
    return new RecordError(what, 'rename or remove one of them');
  }
  const needed: Column[] = columns.includes('start') || columns.includes('end') ? ['f', 'start', 'end'] : ['f', 'type'];
  const missing = needed.find((column) => !columns.includes(column));
  const names = headings.map(({ name }) => name).filter(Boolean);
  return missing && new RecordError(`the header (${names.join(', ')}) has no column for ${missing}`, expectedColumns);
}

type Response = Pick<HistoryEvent, 'value' | 'result'>;

/**
 * Turns the rows of a table into events. Rows of events are passed on at once, until one has a doubtful response;
 * rows of operations are sorted at the end.
 */
export class CsvTable {
  private readonly sink: EventSink;
  private readonly headings: readonly Heading[];
  private readonly positions = new Map<Column, number>();
  private readonly unread: readonly { readonly name: string; readonly at: number }[];
  private readonly cells: CellParser;
  private readonly intervals: Interval[] = [];
  private readonly nulls: NullSpellings;
  private readonly held: (readonly [event: LooseEvent, line: number])[] = [];
  /** The columns that have caused a warning. */
  private readonly warned = new Set<Column>();
  private hasTrueResult = false;
  /** The line of the first successful `cas` with an empty result. */
  private casWithoutResult: number | undefined;
  private row: readonly string[] = [];
  private line = 0;

  constructor(headings: readonly Heading[], line: number, separator: string, sink: EventSink) {
    this.sink = sink;
    this.headings = headings;
    this.cells = new CellParser(sink, separator);
    for (const [at, { column }] of headings.entries()) if (column !== undefined) this.positions.set(column, at);
    this.nulls = new NullSpellings(sink);
    this.unread = headings.flatMap(({ name, column }, at) => (column === undefined && name !== '' ? { name, at } : []));
    const names = this.unread.map(({ name }) => name);
    const unread = names.map(previewJson);
    if (unread.length === 0) return;
    const what =
      unread.length === 1 ? `the column ${unread[0]} is not read` : `the columns ${unread.join(', ')} are not read`;
    const absent = columnNames.filter((column) => !this.positions.has(column));
    const meant = names.flatMap((name) => misspelledName(name, absent) ?? []);
    const right =
      meant.length === 0
        ? `columns are ${columnNames.join(', ')}`
        : `if that means ${meant.join(' and ')}, the verdict may be wrong`;
    sink.warn({ line, what, right });
  }

  get hasOperationRows(): boolean {
    return this.positions.has('start');
  }

  read(row: readonly string[], line: number): void {
    this.row = row;
    this.line = line;
    try {
      this.checkLength();
      if (this.hasOperationRows) this.intervals.push(this.interval());
      else {
        const event = this.event();
        if (this.nulls.hasDoubts) this.held.push([event, line]);
        else this.sink.take(event, line);
      }
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      reportRecordError(this.sink, error, line);
    }
  }

  end(): void {
    const { sink, nulls } = this;
    this.cells.end();
    nulls.end();
    if (this.hasTrueResult && this.casWithoutResult !== undefined)
      sink.warn({
        line: this.casWithoutResult,
        what: 'the cas has no result, although other operations have the result true',
        right: 'it counts as matched',
      });
    for (const [event, line] of this.held)
      sink.take(event.type === 'ok' && isQuery(event.f) ? nulls.resolve(event) : event, line);
    const intervals = this.intervals.map((interval) =>
      nulls.hasDoubts && isQuery(interval.call.f)
        ? { ...interval, completion: nulls.resolve(interval.completion) }
        : interval,
    );
    warnOfUnits(intervals, sink);
    warnOfOverlaps(emitIntervals(intervals, sink, sequentialClients(intervals)), sink);
  }

  /** Empty cells at the end of a row may be left out. If a time is among them, a cell before it is probably missing. */
  private checkLength(): void {
    const { row, headings } = this;
    if (row.length === headings.length && headings.at(-1)!.name !== '') return;
    const width = headings.findLastIndex(({ name }) => name !== '') + 1;
    const isLong = row.slice(width).some((cell) => cell !== '');
    const isShort = headings
      .slice(row.length)
      .some(({ column }) => /^(?:process|type|f|time|start|end)$/.test(column ?? ''));
    if (!isLong && !isShort) return;
    const right = isLong ? 'put a cell that contains the separator in double quotes' : 'write empty cells too';
    throw new RecordError(
      `the row ${previewJson(row)} has ${row.length} cell${row.length === 1 ? '' : 's'}, but the header has ${width}`,
      right,
    );
  }

  private event(): LooseEvent {
    const type = this.type();
    if (type === undefined)
      throw new RecordError(`${this.heading('type').name} is empty`, 'expected invoke, ok, fail or info');
    const call = this.call();
    const content = type === 'ok' ? this.response(call.f, true) : this.argument(call.f, type === 'invoke');
    const process = this.identifier('process');
    return checked({
      process,
      type,
      ...call,
      ...content,
      ...this.error(),
      ...this.unreadFields(type),
      time: this.time('time') ?? null,
      index: this.text('index') === '' ? null : this.name('index'),
    });
  }

  private interval(): Interval {
    const common = this.call();
    const { f } = common;
    const call = isQuery(f) && this.text('input') === '' ? common : { ...common, ...this.argument(f, true) };
    const from = this.time('start');
    const to = this.time('end');
    if (from === undefined)
      throw new RecordError(`${this.heading('start').name} is empty`, 'every operation has a start time');
    if (to !== undefined && to < from) {
      const what = `the operation ends at ${this.text('end')}, before its start at ${this.text('start')}`;
      throw new RecordError(what, 'both times must come from one monotonic clock');
    }
    const inResult = this.outcomeInResult();
    const error = this.error();
    const stated = inResult ?? this.type();
    const isOpen = to === undefined || 'error' in error;
    if (stated === 'invoke' || (stated === undefined && !isOpen && this.positions.has('type')))
      throw new RecordError(
        `${this.heading('type').name} is ${previewJson(this.text('type'))}`,
        'expected the outcome: ok, fail or info',
      );
    const type = stated ?? (isOpen ? 'info' : 'ok');
    if (stated === undefined && to !== undefined && 'error' in error && !describesError(this.text('error')))
      this.warnOnce(
        'error',
        `${this.heading('error').name} is ${previewJson(error.error)}, so the outcome of the operation counts as unknown`,
        'leave the cell empty if there was no error, or add a status column',
      );
    if (type !== 'info' && to === undefined)
      throw new RecordError(
        `the outcome is ${type}, but ${this.heading('end').name} is empty`,
        'an operation that returned has an end time',
      );
    const response = type === 'ok' ? this.response(f, inResult === undefined) : {};
    const completion = { type, ...response, ...error, ...this.unreadFields(type) };
    checked({ ...call, type: 'invoke' });
    checked({ f, ...completion });
    return { client: clientOf(this.identifier('process')), from, to, line: this.line, call, completion };
  }

  private unreadFields(type: EventType): Pick<HistoryEvent, 'unreadFields'> {
    if (type !== 'ok' && type !== 'fail') return {};
    const fields = this.unread.flatMap(({ name, at }): [string, Flag][] => {
      const cell = this.row[at]?.trim() ?? '';
      if (/^(?:f|false|t|true)$/i.test(cell)) return [[name, /^t/i.test(cell)]];
      const isNumber = Number.isFinite(Number(cell)) && String(Number(cell)) === cell;
      return isNull(cell) ? [] : [[name, isNumber ? Number(cell) : cell]];
    });
    return fields.length === 0 ? {} : { unreadFields: Object.fromEntries(fields) };
  }

  /** In a table without an outcome column, `result` often holds the outcome. */
  private outcomeInResult(): Exclude<EventType, 'invoke'> | undefined {
    const word = this.positions.has('type') ? '' : this.text('result');
    if (/^err(?:or)?$/i.test(word)) throw unclearOutcome(this.heading('result'), word);
    const outcome = eventTypeOf(word);
    if (outcome === undefined || outcome === 'invoke') return undefined;
    this.warnOnce(
      'result',
      `${this.heading('result').name} is ${previewJson(word)}, which is read as the outcome of the operation`,
      'name the column status if it has outcomes, or output if it has values',
    );
    return outcome;
  }

  private warnOnce(column: Column, what: string, right: string): void {
    if (this.warned.has(column)) return;
    this.warned.add(column);
    this.sink.warn({ line: this.line, what, right });
  }

  private type(): EventType | undefined {
    const word = this.text('type');
    const type = eventTypeOf(word);
    if (type === undefined && word !== '') throw unclearOutcome(this.heading('type'), word);
    return type;
  }

  private call(): Omit<Interval['call'], 'value'> {
    const f = operationName(this.cell('f').trim().replace(/^:/, ''));
    if (isNull(f)) throw new RecordError(`${this.heading('f').name} is empty`, 'expected the operation, such as read');
    const key = this.identifier('key');
    const node = this.text('node');
    const phase = this.isFinal() ? 'final' : this.text('phase');
    return {
      f,
      ...(key === null ? {} : { key }),
      ...(node === '' ? {} : { node }),
      ...(phase === '' ? {} : { phase }),
    };
  }

  private isFinal(): boolean {
    const word = this.text('final');
    const isFinal = /^(?:1|final)$/i.test(word) || (word === '' || word === '0' ? false : saysApplied(word));
    if (isFinal !== undefined) return isFinal;
    throw new RecordError(`${this.heading('final').name} is ${previewJson(word)}`, 'expected true or false');
  }

  /** Without an input or value column the event has no value, which differs from null. */
  private argument(f: string, isInvocation: boolean): Response {
    if (!this.hasAny('input', 'value')) return {};
    const column = this.firstFilled('input', 'value');
    const value = this.value(column);
    if (!isQuery(f) && !takesNoValue(f)) {
      this.nulls.noteWritten(value);
      if (value === null && isInvocation && isUpdate(f)) this.nulls.noteNull('written', this.cell(column), this.line);
    } else if (value !== null && this.text(column) === '') {
      this.nulls.noteFiller(this.cell(column), this.line);
      return { value: null };
    }
    return { value };
  }

  private response(f: string, hasResult: boolean): Response {
    if (!this.hasAny('value', 'output', 'result')) return {};
    const result = hasResult ? this.filled('result') : null;
    if (isUpdate(f)) {
      const input = this.value(this.firstFilled('input', 'value')) ?? undefined;
      const column = hasResult ? this.firstFilled('result', 'output') : 'output';
      // Only a proposal returns a value of the object, which may resemble null.
      const response = responseOf(f, input, f === 'propose' ? this.value(column) : this.filled(column));
      this.hasTrueResult ||= response.result === true;
      if (f === 'cas' && response.result === undefined && this.text(column) === '') this.casWithoutResult ??= this.line;
      return response;
    }
    const isValueInput = this.positions.has('output') && !this.positions.has('input') && !isQuery(f);
    const column = isValueInput ? 'output' : this.firstFilled('output', 'value');
    // The result of a query is the value read, unless another column has one.
    const isInResult =
      isQuery(f) &&
      hasResult &&
      (this.value(column) === null
        ? this.value('result') !== null
        : this.text(column) === '' && result !== null && saysApplied(result) === undefined);
    if (isInResult) return { value: this.observed('result') };
    const value = isQuery(f) ? this.observed(column) : this.value(column);
    return { value, ...(result === null ? {} : { result: resultOf(f, result) }) };
  }

  /** The value that a query returned. */
  private observed(column: Column): Value {
    const value = this.value(column);
    const mayBeOutcome = column === 'result' && saysApplied(value) !== undefined;
    if (value === null) this.nulls.noteNull('read', this.cell(column), this.line);
    else if (mayBeOutcome || this.text(column) === '') this.nulls.noteDoubtful(value, this.line);
    return value;
  }

  /** Of two columns with the same meaning, the one that has a value, or else a placeholder, or else null. */
  private firstFilled(first: Column, second: Column): Column {
    if (this.text(first) !== '') return first;
    if (this.text(second) !== '' || !this.positions.has(first)) return second;
    return isNull(this.cell(first)) && !isNull(this.cell(second)) ? second : first;
  }

  /** The value in a column, or null for a placeholder. */
  private filled(column: Column): Value {
    return this.text(column) === '' ? null : this.value(column);
  }

  private error(): Pick<HistoryEvent, 'error'> {
    const error = this.cell('error').trim();
    return isNoError(error) ? {} : { error };
  }

  private hasAny(...columns: Column[]): boolean {
    return columns.some((column) => this.positions.has(column));
  }

  private heading(column: Column): Heading {
    return this.headings[this.positions.get(column)!]!;
  }

  private cell(column: Column): string {
    const at = this.positions.get(column);
    return at === undefined ? '' : (this.row[at] ?? '');
  }

  /** For columns in which a placeholder cannot be a real value. */
  private text(column: Column): string {
    const text = this.cell(column).trim();
    return isPlaceholder(text) ? '' : text;
  }

  /** A key or client that resembles null stays a name, since `NA` and `none` are plausible ones. */
  private identifier(column: 'key' | 'process'): Value {
    const name = this.name(column);
    if (name !== null && this.text(column) === '')
      this.warnOnce(
        column,
        `${this.heading(column).name} is ${previewJson(name)}, which is read as a name`,
        `leave the cell empty if the operation has no ${column}`,
      );
    return name;
  }

  private name(column: Column): Value {
    const cell = this.cell(column);
    return cell === '' ? null : this.cells.name(cell, this.heading(column));
  }

  private value(column: Column): Value {
    const cell = this.cell(column);
    return cell === '' ? null : this.cells.value(cell, this.heading(column), this.line);
  }

  private time(column: Column): Time | undefined {
    const text = this.text(column);
    return text === '' ? undefined : this.cells.time(text, this.heading(column), this.line);
  }
}

const takesNoValue = (f: string): boolean => f === 'delete' || f === 'acquire' || f === 'release' || f === 'renew';

const unclearOutcome = ({ name }: Heading, word: string): RecordError =>
  new RecordError(
    `${name} is ${previewJson(word)}`,
    'expected invoke, ok (it took effect), fail (it did not) or info (unknown)',
  );

/** Applies the rules that hold for the events of every format. */
function checked(record: object): LooseEvent {
  const event = asEvent(record, () => undefined);
  if (event instanceof RecordError) throw event;
  return event;
}
