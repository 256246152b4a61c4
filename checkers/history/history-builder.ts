import { ABSENT } from './absent.ts';
import { Columns } from './columns.ts';
import { GivenUpBuilder } from './given-up.ts';
import type { NamedEvent } from './history.ts';
import type { HistoryEvent, ProcessId } from './operation.ts';
import { FAILED, NEVER, OK, UNKNOWN } from './outcome-codes.ts';
import { Names } from './tables/names.ts';
import { OptionalColumn } from './tables/optional-column.ts';
import { ValueTable } from './tables/values.ts';

/** The intern tables that the ids in a history's columns refer to. */
export interface Tables {
  readonly names: Names;
  readonly labels: Names;
  readonly keys: ValueTable;
  readonly values: ValueTable;
  readonly clients: Names;
}

const newTables = (): Tables => ({
  names: new Names(),
  labels: new Names(),
  keys: new ValueTable(),
  values: new ValueTable(),
  clients: new Names(),
});

/**
 * Builds a history event by event. It trusts its caller to pair events correctly; `readHistory` validates them.
 *
 * Columns grow by doubling.
 *
 * There are two APIs, which may be mixed: events as objects (`invoke`, `complete`), and, for readers that avoid
 * allocation, events as ids in this builder's tables (`open`, `close`, `giveUp`, `mark`).
 *
 * @example
 * import { HistoryBuilder } from 'faultline/checkers';
 *
 * const builder = new HistoryBuilder();
 * const write = builder.invoke({ index: 0, time: 0, process: 0, type: 'invoke', f: 'write', key: 'x', value: 1 });
 * builder.complete(write, { index: 1, time: 5, process: 0, type: 'ok', f: 'write', key: 'x', value: 1 });
 * console.log(builder.build().operation(0).outcome); // ok
 */
export class HistoryBuilder {
  /** @internal The history's intern tables, for callers of the numeric API. */
  readonly names: Names;
  /** @internal Names of nodes and phases. */
  readonly labels: Names;
  /** @internal */
  readonly keys: ValueTable;
  /** @internal */
  readonly values: ValueTable;
  /** Clients with string names. */
  private readonly clients: Names;

  private length = 0;
  private events = 0;
  private built = false;
  private capacity: number;
  private process: Int32Array;
  private f: Int32Array;
  private key: Int32Array;
  private input: Int32Array;
  private output: Int32Array;
  private result: Int32Array;
  private outcome: Uint8Array;
  private invokedAt: Int32Array;
  private completedAt: Int32Array;
  private invokedNs: Float64Array;
  private completedNs: Float64Array;
  private readonly nodes: OptionalColumn;
  private readonly phases: OptionalColumn;
  private readonly errors = new OptionalColumn();
  private readonly unreadFields = new OptionalColumn();
  private readonly indexes = new OptionalColumn();
  private readonly named: NamedEvent[] = [];
  private readonly givenUp = new GivenUpBuilder();

  /**
   * `operationsExpected` preallocates the columns, which avoids garbage from resizing. An overestimate costs only
   * address space, because untouched pages are never committed. Pass `tables` to share those of another history with
   * the same operations.
   */
  constructor(operationsExpected = 0, tables: Tables = newTables()) {
    this.names = tables.names;
    this.labels = tables.labels;
    this.keys = tables.keys;
    this.values = tables.values;
    this.clients = tables.clients;
    const rows = Math.max(64, Math.ceil(operationsExpected));
    this.capacity = rows;
    this.process = new Int32Array(rows);
    this.f = new Int32Array(rows);
    this.key = new Int32Array(rows);
    this.input = new Int32Array(rows);
    this.output = new Int32Array(rows);
    this.result = new Int32Array(rows);
    this.outcome = new Uint8Array(rows);
    this.invokedAt = new Int32Array(rows);
    this.completedAt = new Int32Array(rows);
    this.invokedNs = new Float64Array(rows);
    this.completedNs = new Float64Array(rows);
    this.nodes = new OptionalColumn(operationsExpected);
    this.phases = new OptionalColumn(operationsExpected);
  }

  /** Number of operations so far. */
  get size(): number {
    return this.length;
  }

  /** Appends an `invoke` event and returns the number of the operation. */
  invoke(event: HistoryEvent): number {
    const f = this.names.intern(event.f);
    const key = event.key === undefined ? ABSENT : this.keys.intern(event.key);
    const input = event.value === undefined ? ABSENT : this.values.intern(event.value);
    const op = this.open(this.processOf(event.process), f, key, input, event.index, event.time);
    this.annotate(op, event);
    return op;
  }

  /** Appends the `ok`, `fail` or `info` event of an operation. */
  complete(op: number, event: HistoryEvent): void {
    if (event.type === 'info') this.giveUp(op, event.time);
    else this.close(op, event.type === 'ok' ? OK : FAILED, event.time);
    this.annotate(op, event);
    if (event.unreadFields !== undefined) this.unreadFields.set(op, this.values.intern(event.unreadFields));
    if (event.type !== 'ok') return;
    const output = event.value === undefined ? ABSENT : this.values.intern(event.value);
    this.answer(op, output, event.result === undefined ? ABSENT : this.values.intern(event.result));
  }

  /** @internal The id of a client: its process number, or a negative number if it has a string name. */
  processOf(process: ProcessId | string): number {
    return typeof process === 'number' ? process : ~this.clients.intern(process);
  }

  /** Appends a nemesis event: the start or end of a fault. */
  note(event: HistoryEvent): void {
    this.named.push({ ...event, position: this.nextPosition() });
  }

  /** @internal Numeric form of `invoke`, with ids from `names`, `keys` and `values`. */
  open(process: ProcessId, f: number, key: number, input: number, index: number, ns: number): number {
    const position = this.nextPosition();
    const op = this.length++;
    if (op === this.capacity) this.grow();
    this.process[op] = process;
    this.f[op] = f;
    this.key[op] = key;
    this.input[op] = input;
    this.output[op] = ABSENT;
    this.result[op] = ABSENT;
    this.outcome[op] = UNKNOWN;
    this.invokedAt[op] = position;
    this.completedAt[op] = NEVER;
    this.invokedNs[op] = ns;
    this.completedNs[op] = Number.POSITIVE_INFINITY;
    if (index !== position) this.indexes.set(op, index);
    return op;
  }

  /** @internal Appends the `ok` or `fail` event of an open operation. */
  close(op: number, outcome: typeof OK | typeof FAILED, ns: number): void {
    const position = this.nextPosition();
    this.assertOpen(op);
    this.outcome[op] = outcome;
    this.completedAt[op] = position;
    this.completedNs[op] = ns;
  }

  /** @internal Sets the output and result of an `ok`, as ids in `values`. */
  answer(op: number, output: number, result: number): void {
    this.output[op] = output;
    this.result[op] = result;
  }

  /** @internal Appends the `info` event of an open operation. */
  giveUp(op: number, ns: number): void {
    const position = this.nextPosition();
    this.assertOpen(op);
    this.givenUp.push(op, position, ns);
  }

  /**
   * @internal Sets the optional fields that are not `ABSENT`. `node` and `phase` are ids in `labels`, `error` in
   * `values`.
   */
  mark(op: number, node: number, phase: number, error: number): void {
    if (node !== ABSENT) this.nodes.set(op, node);
    if (phase !== ABSENT) this.phases.set(op, phase);
    if (error !== ABSENT) this.errors.set(op, error);
  }

  /** @internal The id of the operation's name in `names`. */
  functionOf(op: number): number {
    return this.f[op]!;
  }

  /** @internal The id of the operation's argument in `values`, or `ABSENT`. */
  inputOf(op: number): number {
    return this.input[op]!;
  }

  /** @internal The id of the operation's key in `keys`, or `ABSENT`. */
  keyOf(op: number): number {
    return this.key[op]!;
  }

  /** Returns the history; the builder cannot be used afterwards. See `History` for `timed` and `invocationsKnown`. */
  build(timed = true, invocationsKnown = true): Columns {
    this.assertNotBuilt();
    this.built = true;
    const { length, events, names, labels, keys, values, clients, named, nodes, phases, errors, indexes } = this;
    const rare = { labels, clients, nodes, phases, errors, indexes, unreadFields: this.unreadFields };
    return new Columns(
      {
        length,
        eventCount: events,
        timed,
        invocationsKnown,
        process: this.process.subarray(0, length),
        f: this.f.subarray(0, length),
        key: this.key.subarray(0, length),
        input: this.input.subarray(0, length),
        output: this.output.subarray(0, length),
        result: this.result.subarray(0, length),
        outcome: this.outcome.subarray(0, length),
        invokedAt: this.invokedAt.subarray(0, length),
        completedAt: this.completedAt.subarray(0, length),
        invokedNs: this.invokedNs.subarray(0, length),
        completedNs: this.completedNs.subarray(0, length),
        names,
        keys,
        values,
        named,
        givenUp: this.givenUp.columns(),
      },
      rare,
    );
  }

  private annotate(op: number, event: HistoryEvent): void {
    const node = event.node === undefined ? ABSENT : this.labels.intern(event.node);
    const phase = event.phase === undefined ? ABSENT : this.labels.intern(event.phase);
    const error = event.error === undefined ? ABSENT : this.values.intern(event.error);
    this.mark(op, node, phase, error);
  }

  private nextPosition(): number {
    this.assertNotBuilt();
    if (this.events === NEVER) throw new RangeError(`a history holds at most ${NEVER} events`);
    return this.events++;
  }

  private assertNotBuilt(): void {
    if (this.built) throw new Error('the history was already built; start a new builder');
  }

  private assertOpen(op: number): void {
    if (op >= this.length || this.completedAt[op] !== NEVER) throw new Error(`operation ${op} is not open`);
  }

  private grow(): void {
    const to = this.capacity * 2;
    this.capacity = to;
    this.process = copyInto(this.process, new Int32Array(to));
    this.f = copyInto(this.f, new Int32Array(to));
    this.key = copyInto(this.key, new Int32Array(to));
    this.input = copyInto(this.input, new Int32Array(to));
    this.output = copyInto(this.output, new Int32Array(to));
    this.result = copyInto(this.result, new Int32Array(to));
    this.outcome = copyInto(this.outcome, new Uint8Array(to));
    this.invokedAt = copyInto(this.invokedAt, new Int32Array(to));
    this.completedAt = copyInto(this.completedAt, new Int32Array(to));
    this.invokedNs = copyInto(this.invokedNs, new Float64Array(to));
    this.completedNs = copyInto(this.completedNs, new Float64Array(to));
  }
}

function copyInto<T extends Int32Array | Uint8Array | Float64Array>(column: T, replacement: T): T {
  replacement.set(column);
  return replacement;
}
