import { ABSENT } from '../../../history/history.ts';
import type { Value } from '../../../history/operation.ts';
import { isList } from '../../../history/tables/values.ts';
import type { Key } from '../../../models/model.ts';
import { keyOf } from '../../../models/value.ts';
import type { Subproblem } from '../../procedure.ts';
import { checkpointMask } from '../evidence.ts';
import { intervalsOf } from '../intervals.ts';

/** Denotes the initial value as a write that is invoked and returns before all events. */
export const INITIAL = -1;

/** Each read considers every operation with a value that it contains, so more repetitions go to the search. */
const maxRepetitions = 16;

/** Operations grouped by their value, each group in order of invocation. */
class ByValue {
  /** The distinct values. */
  readonly values: Value[] = [];
  readonly stringLengths = new Set<number>();
  readonly listLengths = new Set<number>();
  private readonly groups = new Map<Key, number[]>();

  /** Returns false if the value is repeated too often. */
  add(value: Value, op: number): boolean {
    if (typeof value === 'string') this.stringLengths.add(value.length);
    else if (isList(value)) this.listLengths.add(value.length);
    const group = this.get(value);
    if (group !== undefined) return group.push(op) <= maxRepetitions;
    this.groups.set(keyOf(value), [op]);
    this.values.push(value);
    return true;
  }

  get(value: Value): number[] | undefined {
    return this.groups.get(keyOf(value));
  }
}

/** The reads, writes and appends of a key. */
export class Operations {
  readonly subproblem: Subproblem;
  readonly writes = new ByValue();
  readonly appends = new ByValue();
  /** The definite reads, in order of return. */
  readonly reads: number[] = [];
  /** The definite writes and appends. */
  readonly updates: number[] = [];
  /** For each read, the write invoked last among those that returned before the read was invoked. */
  readonly lastWrite: Int32Array;
  private readonly calls: Int32Array;
  private readonly returns: Int32Array;
  private readonly ids: { readonly read: number; readonly write: number; readonly append: number };

  /** Returns `undefined` unless the key has an append, and every append is legal in, and changes, every state. */
  static of(subproblem: Subproblem, checkpoint: () => void): Operations | undefined {
    const { history, part } = subproblem;
    const append = history.names.find('append');
    if (append === ABSENT || !part.ops.some((op) => history.f[op] === append)) return undefined;
    const operations = new Operations(subproblem);
    if (!operations.groupValues(checkpoint)) return undefined;
    operations.sweep();
    return operations;
  }

  private constructor(subproblem: Subproblem) {
    const { names } = subproblem.history;
    const { call, ret } = intervalsOf(subproblem.part);
    this.subproblem = subproblem;
    this.calls = call;
    this.returns = ret;
    this.lastWrite = new Int32Array(call.length);
    this.ids = { read: names.find('read'), write: names.find('write'), append: names.find('append') };
  }

  call(op: number): number {
    return op === INITIAL ? -1 : this.calls[op]!;
  }

  ret(op: number): number {
    return op === INITIAL ? -1 : this.returns[op]!;
  }

  /** Whether `first` returned before `second` was invoked. */
  precedes(first: number, second: number): boolean {
    return this.ret(first) < this.call(second);
  }

  is(kind: 'read' | 'write' | 'append', op: number): boolean {
    const { history, part } = this.subproblem;
    return op === INITIAL ? kind === 'write' : history.f[part.ops[op]!] === this.ids[kind];
  }

  /** The value that an operation read, wrote or appended. */
  value(op: number): Value {
    const { history, part, initial } = this.subproblem;
    if (op === INITIAL) return initial as Value;
    return history.values.get((this.is('read', op) ? history.output : history.input)[part.ops[op]!]!);
  }

  private groupValues(checkpoint: () => void): boolean {
    const { history, part } = this.subproblem;
    let appendsOnlyText = true;
    for (let op = INITIAL; op < part.ops.length; op++) {
      if ((op & checkpointMask) === 0) checkpoint();
      if (this.is('read', op)) {
        if (part.definite[op] === 1 && history.output[part.ops[op]!] === ABSENT) return false;
        continue;
      }
      const isWrite = this.is('write', op);
      if (!isWrite && !this.is('append', op)) return false;
      if (op !== INITIAL && history.input[part.ops[op]!] === ABSENT) return false;
      const value = this.value(op);
      if (isWrite && value !== null && typeof value !== 'string' && !isList(value)) return false;
      if (!isWrite && (typeof value !== 'string' || value === '')) appendsOnlyText = false;
      if (!(isWrite ? this.writes : this.appends).add(value, op)) return false;
    }
    return appendsOnlyText || this.writes.stringLengths.size === 0;
  }

  private sweep(): void {
    const { events } = this.subproblem.part;
    let lastWrite = INITIAL;
    for (let at = 0; at < events.length; at++) {
      const op = events[at]! >>> 1;
      if ((events[at]! & 1) === 0) this.lastWrite[op] = lastWrite;
      else if (this.is('read', op)) this.reads.push(op);
      else {
        this.updates.push(op);
        if (op > lastWrite && this.is('write', op)) lastWrite = op;
      }
    }
  }
}
