import { ABSENT } from './absent.ts';
import type { GivenUp, History, NamedEvent, Operation } from './history.ts';
import type { Outcome, ProcessId, UnreadFields, Value } from './operation.ts';
import type { Names } from './tables/names.ts';
import type { OptionalColumn } from './tables/optional-column.ts';
import type { ValueTable } from './tables/values.ts';

/** A history without its methods. */
export type HistoryData = Omit<
  History,
  'processName' | 'precedes' | 'node' | 'phase' | 'error' | 'index' | 'operation'
>;

/** Optional per-operation columns that most histories do not use. */
export interface OptionalColumns {
  /** The strings that `nodes` and `phases` refer to. */
  readonly labels: Names;
  /** Clients with string names. A negative process number is the bitwise complement of an index into this table. */
  readonly clients: Names;
  readonly nodes: OptionalColumn;
  readonly phases: OptionalColumn;
  readonly errors: OptionalColumn;
  readonly indexes: OptionalColumn;
  /** Objects, as ids in `values`. */
  readonly unreadFields: OptionalColumn;
}

const outcomes: readonly Outcome[] = ['ok', 'failed', 'unknown'];

/** The columnar history that `HistoryBuilder` produces. */
export class Columns implements History {
  readonly length: number;
  readonly eventCount: number;
  readonly timed: boolean;
  readonly invocationsKnown: boolean;
  readonly process: Int32Array;
  readonly f: Int32Array;
  readonly key: Int32Array;
  readonly input: Int32Array;
  readonly output: Int32Array;
  readonly result: Int32Array;
  readonly outcome: Uint8Array;
  readonly invokedAt: Int32Array;
  readonly completedAt: Int32Array;
  readonly invokedNs: Float64Array;
  readonly completedNs: Float64Array;
  declare readonly part?: Int32Array;
  readonly names: Names;
  readonly keys: ValueTable;
  readonly values: ValueTable;
  readonly named: readonly NamedEvent[];
  readonly givenUp: GivenUp;
  readonly rare: OptionalColumns;

  constructor(data: HistoryData, rare: OptionalColumns) {
    this.length = data.length;
    this.eventCount = data.eventCount;
    this.timed = data.timed;
    this.invocationsKnown = data.invocationsKnown;
    this.process = data.process;
    this.f = data.f;
    this.key = data.key;
    this.input = data.input;
    this.output = data.output;
    this.result = data.result;
    this.outcome = data.outcome;
    this.invokedAt = data.invokedAt;
    this.completedAt = data.completedAt;
    this.invokedNs = data.invokedNs;
    this.completedNs = data.completedNs;
    if (data.part !== undefined) this.part = data.part;
    this.names = data.names;
    this.keys = data.keys;
    this.values = data.values;
    this.named = data.named;
    this.givenUp = data.givenUp;
    this.rare = rare;
  }

  /** A history that shares everything else with this one. */
  with(changes: Partial<HistoryData>): Columns {
    return new Columns({ ...this, ...changes }, this.rare);
  }

  processName(op: number): ProcessId | string {
    const { clients } = this.rare;
    const process = this.process[op]!;
    // An empty name means the only client. A partial history in a worker thread has no names.
    return process < 0 && ~process < clients.size ? clients.get(~process) || 0 : process;
  }

  precedes(a: number, b: number): boolean {
    return this.completedAt[a]! < this.invokedAt[b]!;
  }

  node(op: number): string | undefined {
    const id = this.rare.nodes.get(op);
    return id === ABSENT ? undefined : this.rare.labels.get(id);
  }

  phase(op: number): string | undefined {
    const id = this.rare.phases.get(op);
    return id === ABSENT ? undefined : this.rare.labels.get(id);
  }

  error(op: number): Value | undefined {
    const id = this.rare.errors.get(op);
    return id === ABSENT ? undefined : this.values.get(id);
  }

  /** See `HistoryEvent`. */
  unreadFields(op: number): UnreadFields | undefined {
    const id = this.rare.unreadFields.get(op);
    return id === ABSENT ? undefined : (this.values.get(id) as UnreadFields);
  }

  index(op: number): number {
    const index = this.rare.indexes.get(op);
    return index === ABSENT ? this.invokedAt[op]! : index;
  }

  operation(op: number): Operation {
    if (!(op >= 0 && op < this.length)) throw new RangeError(`no operation ${op}; the history has ${this.length}`);
    const node = this.node(op);
    const phase = this.phase(op);
    const error = this.error(op);
    const process = this.processName(op);
    return {
      op,
      index: this.index(op),
      process: this.process[op]!,
      ...(typeof process === 'string' ? { processName: process } : {}),
      f: this.names.get(this.f[op]!),
      ...(this.key[op] === ABSENT ? {} : { key: this.keys.get(this.key[op]!) }),
      ...(this.input[op] === ABSENT ? {} : { input: this.values.get(this.input[op]!) }),
      ...(this.output[op] === ABSENT ? {} : { output: this.values.get(this.output[op]!) }),
      ...(this.result[op] === ABSENT ? {} : { result: this.values.get(this.result[op]!) }),
      outcome: outcomes[this.outcome[op]!]!,
      ...(node === undefined ? {} : { node }),
      ...(phase === undefined ? {} : { phase }),
      ...(error === undefined ? {} : { error }),
      invokedNs: this.invokedNs[op]!,
      completedNs: this.completedNs[op]!,
    };
  }
}
