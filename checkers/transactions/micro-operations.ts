import { whyUnclearWrite } from '../framework/results.ts';
import { ABSENT, FAILED, type History, OK } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { EMPTY, ListIndex } from '../history/tables/list-index.ts';
import { canonical, type ValueTable } from '../history/tables/values.ts';

/** Kinds of micro-operations, followed by flags. */
export const READ = 0;
export const WRITE = 1;
/** Flag: the same transaction writes the key later, or wrote it before this read. */
export const UPDATED = 2;
/** Flag on `READ`: the row is excluded from the check. */
const OMITTED = 4;

/** How the micro-operations of a data type are written: `["append", key, value]`, `["r", key, null]`. */
export interface Notation {
  readonly model: string;
  /** The names of write micro-operations. */
  readonly writes: readonly string[];
  /** True if reads return lists. */
  readonly readsLists: boolean;
  /** Describes a row whose `value` is known, showing at most the last `maxItems` items of a list. */
  readonly describe: (micro: MicroOperations, row: number, maxItems: number) => string;
}

/** The key of an omitted row that names no key. No real key has this id. */
const NO_KEY = EMPTY;

const reads = ['r', 'read'];

/** Operation names of transactions. Jepsen's long-fork workload names them `read` or `write`, after their content. */
export const transactionNames = ['txn', 'read', 'write'];

/**
 * The micro-operations of all transactions of a history, one row each, in order: 21 bytes a row. The rows of operation
 * `op` are `first[op]` to `first[op + 1] - 1`.
 */
export class MicroOperations {
  readonly history: History;
  readonly notation: Notation;
  readonly first: Int32Array;
  /** The transaction of each row. */
  readonly op: Int32Array;
  /** The kind of each row: `READ` or `WRITE`, possibly with `UPDATED`. */
  readonly kind: Uint8Array;
  /** The key id of each row, below `keys`. */
  readonly key: Int32Array;
  /**
   * The value of each row, as an id in `atoms`; for a read of a list, as an id in `atoms.lists`. `ABSENT` for a read
   * without a response.
   */
  readonly value: Int32Array;
  /** For each row, the previous row with the same transaction and key, or `ABSENT`. */
  readonly previous: Int32Array;
  /** The intern table of key names, written values and read values. */
  readonly atoms: ValueTable;
  /** Interns each key as the list `[name]`, or `[event key id, name]` if the event has a key. */
  private readonly names = new ListIndex();
  /** Operations that may have changed a key in a way that is not understood, in order; `key` is `ABSENT` if unknown. */
  readonly unknownWrites: { readonly op: number; readonly key: number }[] = [];
  private readonly isTransactionName: readonly boolean[];
  private firstSkip: string | undefined;

  /** Whatever does not fit the notation is left out: see `skipped` and `unknownWrites`. */
  constructor(history: History, notation: Notation) {
    this.history = history;
    this.notation = notation;
    this.atoms = history.values.parts.parts;
    this.isTransactionName = Array.from({ length: history.names.size }, (_, f) =>
      transactionNames.includes(history.names.get(f)),
    );
    this.first = this.count();
    const rows = this.first[history.length]!;
    this.op = new Int32Array(rows);
    this.kind = new Uint8Array(rows);
    this.key = new Int32Array(rows);
    this.value = new Int32Array(rows);
    this.previous = new Int32Array(rows);
    this.fill();
    this.link();
  }

  /** An exclusive upper bound on key ids. */
  get keys(): number {
    return this.names.size;
  }

  /** Number of distinct keys. */
  get keyCount(): number {
    const isUsed = new Uint8Array(this.keys);
    for (const key of this.key) isUsed[key] = 1;
    isUsed[NO_KEY] = 0;
    return isUsed.reduce((sum, used) => sum + used, 0);
  }

  /** The names of all keys, as ids in `atoms`. */
  keyAtoms(): ReadonlySet<number> {
    const isUsed = new Uint8Array(this.keys);
    for (const key of this.key) isUsed[key] = 1;
    const atoms = new Set<number>();
    for (let key = 0; key < isUsed.length; key++)
      if (isUsed[key] === 1 && key !== NO_KEY) atoms.add(this.names.last(key));
    return atoms;
  }

  /** The name of the key in the history. */
  keyName(key: number): string {
    if (key === NO_KEY) return 'no key';
    const name = canonical(this.atoms.get(this.names.last(key)));
    const group = this.names.beginning(key);
    return group === EMPTY ? name : `${name} of ${canonical(this.history.keys.get(this.names.last(group)))}`;
  }

  /** The id in `history.keys` of the event key that a key belongs to, or else of the one with the same name. */
  eventKey(key: number): number {
    const group = this.names.beginning(key);
    return group === EMPTY ? this.history.keys.find(this.atoms.get(this.names.last(key))) : this.names.last(group);
  }

  isWrite(row: number): boolean {
    return (this.kind[row]! & WRITE) !== 0;
  }

  isUpdated(row: number): boolean {
    return (this.kind[row]! & UPDATED) !== 0;
  }

  /** Leaves a row out of the check: from now on it counts as a read without a response. */
  omit(row: number): void {
    this.kind[row] = READ | OMITTED;
    this.value[row] = ABSENT;
  }

  isOmitted(row: number): boolean {
    return (this.kind[row]! & OMITTED) !== 0;
  }

  /** Records that a part of the history is not checked. */
  skip(why: string): void {
    this.firstSkip ??= why;
  }

  /** Why the history cannot pass; undefined if all of it is checked. */
  get skipped(): string | undefined {
    return this.firstSkip;
  }

  /** The list of micro-operations in the response, or else in the invocation; `ABSENT` if neither has one. */
  private listOf(op: number): number {
    if (this.isTransactionName[this.history.f[op]!] !== true) return ABSENT;
    const { input, output, outcome } = this.history;
    const responseList = outcome[op] === OK ? this.listIn(output[op]!) : ABSENT;
    return responseList === ABSENT ? this.listIn(input[op]!) : responseList;
  }

  private listIn(id: number): number {
    return id === ABSENT ? ABSENT : this.history.values.list(id);
  }

  /** Computes the first row of each transaction. */
  private count(): Int32Array {
    const { history } = this;
    const { lists } = history.values;
    const first = new Int32Array(history.length + 1);
    let rows = 0;
    for (let op = 0; op < history.length; op++) {
      for (let list = this.listOf(op); list !== EMPTY && list !== ABSENT; list = lists.beginning(list)) rows++;
      first[op + 1] = rows;
    }
    return first;
  }

  private fill(): void {
    const { history } = this;
    const known = new StepCache(history.values.parts, this.notation);
    const txn = history.names.find('txn');
    for (let op = 0; op < history.length; op++) {
      const list = this.listOf(op);
      const id = history.outcome[op] === OK ? history.output[op]! : history.input[op]!;
      if (list === ABSENT || list !== this.listIn(id)) {
        const found = id === ABSENT ? 'it has no value' : `its value is ${show(history.values.get(id))}`;
        this.skipMalformed(op, history.f[op] === txn ? found : `it is a ${history.names.get(history.f[op]!)}`);
      }
      if (list === ABSENT) this.mayWrite(op, ABSENT);
      else this.fillRows(op, list, history.outcome[op] === OK && list === this.listIn(id), known);
      const unclear = list === ABSENT ? undefined : whyUnclearWrite(history, op);
      if (unclear !== undefined) this.omitTransaction(op, unclear);
    }
  }

  private omitTransaction(op: number, why: string): void {
    this.skip(why);
    for (let row = this.first[op]!; row < this.first[op + 1]!; row++) {
      if (this.isWrite(row)) this.mayWrite(op, this.key[row]!);
      this.omit(row);
    }
  }

  private fillRows(op: number, steps: number, hasResponse: boolean, known: StepCache): void {
    const { history, first } = this;
    const { lists } = history.values;
    const group = history.key[op] === ABSENT ? EMPTY : this.names.extend(EMPTY, history.key[op]!);
    const request = hasResponse ? this.listIn(history.input[op]!) : ABSENT;
    let list = steps;
    let requested = request;
    let isRepeated = true;
    for (let row = first[op + 1]! - 1; row >= first[op]!; row--) {
      const step = lists.last(list);
      const isUnderstood = known.isValid(step);
      this.op[row] = op;
      this.key[row] = known.key[step] === ABSENT ? NO_KEY : this.names.extend(group, known.key[step]!);
      if (isUnderstood) {
        this.kind[row] = known.kind[step]!;
        this.value[row] = hasResponse || known.kind[step] === WRITE ? known.value[step]! : ABSENT;
        if (hasResponse && known.value[step] === ABSENT)
          this.skipMalformed(op, `its ok has no response in ${show(history.values.parts.get(step))}`);
      } else {
        this.skipMalformed(op, `it has ${show(history.values.parts.get(step))}`);
        this.omit(row);
        if (!known.isRead(step)) this.mayWrite(op, known.key[step] === ABSENT ? ABSENT : this.key[row]!);
      }
      list = lists.beginning(list);
      if (requested === ABSENT || !isRepeated) continue;
      isRepeated = requested !== EMPTY && known.matches(step, lists.last(requested));
      if (isRepeated) requested = lists.beginning(requested);
    }
    if (requested === ABSENT || (isRepeated && requested === EMPTY)) return;
    this.skipMalformed(op, 'its ok does not match its invoke with the reads filled in');
    for (let row = first[op]!; row < first[op + 1]!; row++) this.omit(row);
    for (let rest of [steps, request]) {
      for (; rest !== EMPTY; rest = lists.beginning(rest)) {
        const step = lists.last(rest);
        if (known.isRead(step)) continue;
        this.mayWrite(op, known.key[step] === ABSENT ? ABSENT : this.names.extend(group, known.key[step]!));
      }
    }
  }

  /** Records that an operation may have changed a key in an unknown way; `ABSENT` if it does not name the key. */
  private mayWrite(op: number, key: number): void {
    const { outcome, names, f } = this.history;
    if (outcome[op] === FAILED || (key === ABSENT && names.get(f[op]!) === 'read')) return;
    this.unknownWrites.push({ op, key });
  }

  /** Links the rows in which a transaction accesses the same key. */
  private link(): void {
    const { first, op, key, kind, previous } = this;
    const latest = new Int32Array(this.keys).fill(ABSENT);
    for (let row = 0; row < previous.length; row++) {
      const before = latest[key[row]!]!;
      latest[key[row]!] = row;
      previous[row] = before >= first[op[row]!]! ? before : ABSENT;
      if (kind[row] !== WRITE) continue;
      for (let at = previous[row]!; at !== ABSENT && !this.isUpdated(at); at = previous[at]!) kind[at]! |= UPDATED;
    }
  }

  private skipMalformed(op: number, what: string): void {
    const { model, writes } = this.notation;
    const right = `a txn is a list of ["r", key, null] and ["${writes[0]}", key, value]`;
    this.skip(`${model} cannot check the operation at index ${this.history.index(op)}: ${what}; ${right}`);
  }
}

/** Caches the parsed form of each distinct micro-operation, by its id. */
class StepCache {
  readonly kind: Uint8Array;
  readonly key: Int32Array;
  readonly value: Int32Array;
  private readonly table: ValueTable;
  private readonly notation: Notation;
  private readonly kinds: Int32Array;
  private readonly nil: number;

  constructor(table: ValueTable, notation: Notation) {
    this.table = table;
    this.notation = notation;
    this.kind = new Uint8Array(table.size).fill(UNPARSED);
    this.key = new Int32Array(table.size).fill(ABSENT);
    this.value = new Int32Array(table.size);
    this.nil = table.parts.find(null);
    this.kinds = new Int32Array(table.parts.size).fill(ABSENT);
    const named = (name: string, kind: number) => {
      const id = table.parts.find(name);
      if (id !== ABSENT) this.kinds[id] = kind;
    };
    for (const name of reads) named(name, READ);
    for (const name of notation.writes) named(name, WRITE);
  }

  /** Parses the step on first use. Returns false if it is not a valid micro-operation. */
  isValid(step: number): boolean {
    if (this.kind[step] === UNPARSED) this.parse(step);
    return this.kind[step]! <= WRITE;
  }

  /** A read, even one with a malformed response. */
  isRead(step: number): boolean {
    this.isValid(step);
    return this.kind[step] === READ || this.kind[step] === MALFORMED_READ;
  }

  /** True if a step of an `ok` matches the invoked step, apart from the value that a read returned. */
  matches(step: number, requested: number): boolean {
    if (step === requested) return true;
    return this.isRead(step) && this.isRead(requested) && this.key[step] === this.key[requested];
  }

  /** Parses `[name, key, value]`. A read may omit its value, and then has no known response. */
  private parse(step: number): void {
    const { lists } = this.table;
    this.kind[step] = NONE;
    const list = this.table.list(step);
    if (list === ABSENT || list === EMPTY) return;
    const prefix = lists.beginning(list);
    const isShort = prefix !== EMPTY && lists.beginning(prefix) === EMPTY;
    const named = isShort ? list : prefix;
    const name = named === EMPTY ? EMPTY : lists.beginning(named);
    if (name === EMPTY || lists.beginning(name) !== EMPTY) return;
    if (typeof this.table.parts.get(lists.last(name)) !== 'string') return;
    this.key[step] = lists.last(named);
    const kind = this.kinds[lists.last(name)]!;
    if (kind === ABSENT || (isShort && kind !== READ)) return;
    const value = isShort ? ABSENT : lists.last(list);
    this.value[step] = kind === READ && this.notation.readsLists && !isShort ? this.listRead(value) : value;
    this.kind[step] = this.value[step] !== ABSENT || isShort ? kind : MALFORMED_READ;
  }

  /** A key that was never written reads as null, which is the empty list. */
  private listRead(value: number): number {
    return value === this.nil ? EMPTY : this.table.parts.list(value);
  }
}

/** Sentinel kinds: not parsed yet, not a micro-operation, and a read with a malformed response. */
const UNPARSED = 255;
const NONE = 254;
const MALFORMED_READ = 253;

const show = (value: Value): string => {
  const text = canonical(value);
  return text.length <= 80 ? text : `${text.slice(0, 77)}...`;
};
