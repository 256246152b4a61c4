import type { HistoryEvent, Outcome, ProcessId, Value } from './operation.ts';
import type { Problem } from './problem.ts';
import type { Names } from './tables/names.ts';
import type { ValueTable } from './tables/values.ts';

export { ABSENT } from './absent.ts';
export { FAILED, NEVER, OK, UNKNOWN } from './outcome-codes.ts';
export { Names } from './tables/names.ts';

/**
 * A whole history in memory: one row for each operation, in order of invocation. `operation(i)` returns a row as an
 * object; checkers of large histories read the columns instead.
 *
 * Checkers must handle tens of millions of operations, so the columns are typed arrays. An operation takes 49 bytes and
 * no other allocation (plus 4 bytes for each of node, phase and error, if any operation has one).
 *
 * Order: an event's *position* is its 0-based place in the sequence of events, and positions alone determine the order.
 * Times are only for display and for properties about durations. Intervals are closed: a precedes b only if the
 * completion of a comes before the invocation of b. An operation with an unknown outcome never completes.
 *
 * The columns are shared, not copied: treat them as read-only.
 *
 * @example
 * import { codes, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"x","value":1}
 * {"process":0,"type":"ok","f":"write","key":"x","value":1}
 * `);
 * if (read.kind === 'history') {
 *   const { f, key, keys, names, outcome } = read.history;
 *   if (outcome[0] === codes.OK) console.log(names.get(f[0]!), keys.get(key[0]!)); // write x
 *   console.log(read.history.operation(0).input); // 1
 * }
 */
export interface History {
  /** Number of operations. */
  readonly length: number;
  /** Number of events, including nemesis events. */
  readonly eventCount: number;
  /** Whether every event has a time, and times never decrease. */
  readonly timed: boolean;
  /**
   * False if the file has only completions, so that invocation times are unknown. Every operation is then treated as
   * invoked before the first completion.
   */
  readonly invocationsKnown: boolean;

  /** The process number, or a negative number if the client has a string name (see `processName`). */
  readonly process: Int32Array;
  /** The name of the operation, as an id in `names`. */
  readonly f: Int32Array;
  /** The key, as an id in `keys`, or `codes.ABSENT`. */
  readonly key: Int32Array;
  /** The `value` of the invocation, as an id in `values`, or `codes.ABSENT`. */
  readonly input: Int32Array;
  /** The `value` of the `ok`, as an id in `values`, or `codes.ABSENT`. */
  readonly output: Int32Array;
  /** The `result` of the `ok`, as an id in `values`, or `codes.ABSENT`. */
  readonly result: Int32Array;
  /** `codes.OK`, `codes.FAILED` or `codes.UNKNOWN`. */
  readonly outcome: Uint8Array;
  /** The position of the invocation among all events; ascending. */
  readonly invokedAt: Int32Array;
  /** The position of the `ok` or `fail`, or `codes.NEVER`. */
  readonly completedAt: Int32Array;
  /** The invocation time, in nanoseconds since the start of the run. */
  readonly invokedNs: Float64Array;
  /** The completion time, in nanoseconds since the start of the run; `Infinity` if the outcome is unknown. */
  readonly completedNs: Float64Array;

  /** @internal What a model's partition function returned, as an id in `keys`. */
  readonly part?: Int32Array;
  /** The names of operations. */
  readonly names: Names;
  /** All keys. */
  readonly keys: ValueTable;
  /** All values. */
  readonly values: ValueTable;
  /** The events of the nemesis and the evaluations of invariants, in order. */
  readonly named: readonly NamedEvent[];
  /** The `info` events of clients, in order. Checkers do not need them. */
  readonly givenUp: GivenUp;
  /** What the reader ignored or guessed, if the history was read from a file. */
  readonly warnings?: readonly Problem[];

  /** The client of an operation, as named in the file. */
  processName(op: number): ProcessId | string;
  /** Whether operation `a` completed before `b` was invoked. */
  precedes(a: number, b: number): boolean;
  /** The node that received the request, if known. */
  node(op: number): string | undefined;
  /** The phase of the run, such as `final`. */
  phase(op: number): string | undefined;
  /** The error, if there was one. */
  error(op: number): Value | undefined;
  /** The `index` of the invocation in the file, which messages use. */
  index(op: number): number;
  /** One row as an object: for messages and tests, not for loops over large histories. */
  operation(op: number): Operation;
}

/** The points at which clients gave up on indeterminate operations: one row per `info` event. */
export interface GivenUp {
  /** The operation number. */
  readonly op: Int32Array;
  /** The position of the event. */
  readonly at: Int32Array;
  /** Nanoseconds since the start of the run. */
  readonly ns: Float64Array;
}

/** The start or end of a fault, or an evaluation of an invariant, with its position among all events. */
export type NamedEvent = HistoryEvent & { readonly position: number };

/** One operation. Fields are missing if the file does not have them. */
export interface Operation {
  /** Its number in the history. */
  readonly op: number;
  /** The `index` of its invocation in the file. */
  readonly index: number;
  /** The client. */
  readonly process: ProcessId;
  /** The client's name, if the file identifies it by a string. */
  readonly processName?: string;
  /** The name of the operation. */
  readonly f: string;
  /** The key. */
  readonly key?: Value;
  /** The `value` of the invocation. */
  readonly input?: Value;
  /** The `value` of the `ok`. */
  readonly output?: Value;
  /** The `result` of the `ok`. */
  readonly result?: Value;
  /** The outcome as observed by the client. */
  readonly outcome: Outcome;
  /** The node that received the request. */
  readonly node?: string;
  /** The phase of the run. */
  readonly phase?: string;
  /** Why it failed, or why the outcome is unknown. */
  readonly error?: Value;
  /** The invocation time, in nanoseconds since the start of the run. */
  readonly invokedNs: number;
  /** The completion time; `Infinity` if the outcome is unknown. */
  readonly completedNs: number;
}
