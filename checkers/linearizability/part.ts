import { ABSENT, FAILED, type History, NEVER, OK, UNKNOWN } from '../history/history.ts';

/**
 * What a failed compare-and-set means. `ignore`: it was not executed. `assert`: it was executed and found another
 * value.
 */
export type FailedCas = 'ignore' | 'assert';

/**
 * A part of a history that can be checked independently: its operations, renumbered from 0 in order of invocation, and
 * its events in order. The arrays are views into storage shared by all parts, so a thousand keys cost no more than one.
 *
 * Failed operations are omitted, since they never take effect. The exception is a failed compare-and-set that *asserts*
 * that the value differed, which counts as definite.
 */
export interface Part {
  /** Number of the key in `history.keys`, or `ABSENT`. */
  readonly key: number;
  /** The operation's number in the history; ascending. */
  readonly ops: Int32Array;
  /**
   * 1: the operation returned and its recorded result counts. 0: it is indeterminate. It takes effect at some time
   * after its invocation, or never, and any recorded result is ignored.
   */
  readonly definite: Uint8Array;
  /** `2·op` for an invocation, `2·op + 1` for a return. Only definite operations return. */
  readonly events: Int32Array;
}

/** Whether an operation that returned must be treated as indeterminate anyway. */
export type HasUnknownResult = (op: number) => boolean;

/**
 * Splits a history by key. Sound and complete if every operation touches one key and each key is a separate object,
 * which the model declares. A history is then linearizable if and only if each key's part is (linearizability is local:
 * Herlihy and Wing 1990, theorem 1; Horn and Kroening 2015 call it P-compositionality). O(events).
 */
export function split(
  history: History,
  partition: 'key' | 'whole',
  failedCas: FailedCas,
  hasUnknownResult?: HasUnknownResult,
): Part[] {
  const assignment = assign(history, history.part === undefined ? partition : 'key', failedCas, hasUnknownResult);
  const { keys, opCounts, eventCounts, order } = assignment;
  const opsFrom = offsetsOf(opCounts, keys.length);
  const eventsFrom = offsetsOf(eventCounts, keys.length);
  const ops = new Int32Array(opsFrom[keys.length]!);
  const definite = new Uint8Array(ops.length);
  // The events of a single part only move towards the front, so they can stay in their array.
  const events = keys.length === 1 ? order : new Int32Array(eventsFrom[keys.length]!);
  distribute(assignment, opsFrom, eventsFrom.slice(), { ops, definite, events });
  return keys.map((key, part) => ({
    key,
    ops: ops.subarray(opsFrom[part], opsFrom[part + 1]),
    definite: definite.subarray(opsFrom[part], opsFrom[part + 1]),
    events: events.subarray(eventsFrom[part], eventsFrom[part + 1]),
  }));
}

const NO_EVENT = -1;
const NO_PART = -1;

interface Assignment {
  /** Per part. Parts are numbered in order of their first operation. */
  readonly keys: readonly number[];
  readonly opCounts: Int32Array;
  readonly eventCounts: Int32Array;
  /** Per operation: its part, and its number in that part. */
  readonly partOf: Int32Array;
  readonly local: Int32Array;
  /** At each position of the history, `2·op` or `2·op + 1` for the invocation or the return of an operation. */
  readonly order: Int32Array;
}

function assign(
  history: History,
  partition: 'key' | 'whole',
  failedCas: FailedCas,
  hasUnknownResult: HasUnknownResult | undefined,
): Assignment {
  const { length, outcome, f, invokedAt, completedAt } = history;
  const keyOf = history.part ?? history.key;
  const maxParts = partition === 'key' ? history.keys.size + 1 : 1;
  const keys: number[] = [];
  const opCounts = new Int32Array(maxParts);
  const eventCounts = new Int32Array(maxParts);
  const partOf = new Int32Array(length);
  const local = new Int32Array(length);
  const order = new Int32Array(history.eventCount).fill(NO_EVENT);
  const assignment = { keys, opCounts, eventCounts, partOf, local, order };
  const partOfKey = new Int32Array(maxParts).fill(NO_PART);
  const asserting = failedCas === 'assert' ? history.names.find('cas') : ABSENT;
  for (let op = 0; op < length; op++) {
    if (outcome[op] === FAILED && (asserting === ABSENT || f[op] !== asserting)) continue;
    const key = partition === 'key' ? keyOf[op]! : ABSENT;
    if (partOfKey[key + 1] === NO_PART) partOfKey[key + 1] = keys.push(key) - 1;
    const part = partOfKey[key + 1]!;
    const returns = completedAt[op] !== NEVER && hasUnknownResult?.(op) !== true;
    partOf[op] = part;
    local[op] = opCounts[part]!++;
    eventCounts[part]! += returns ? 2 : 1;
    order[invokedAt[op]!] = 2 * op;
    if (returns) order[completedAt[op]!] = 2 * op + 1;
  }
  return assignment;
}

function offsetsOf(counts: Int32Array, parts: number): Int32Array {
  const offsets = new Int32Array(parts + 1);
  for (let part = 0; part < parts; part++) offsets[part + 1] = offsets[part]! + counts[part]!;
  return offsets;
}

function distribute(
  { partOf, local, order }: Assignment,
  opsFrom: Int32Array,
  eventsEnd: Int32Array,
  { ops, definite, events }: Omit<Part, 'key'>,
): void {
  for (let at = 0; at < order.length; at++) {
    const event = order[at]!;
    if (event === NO_EVENT) continue;
    const op = event >>> 1;
    const part = partOf[op]!;
    const own = local[op]!;
    ops[opsFrom[part]! + own] = op;
    definite[opsFrom[part]! + own] = event & 1;
    events[eventsEnd[part]!++] = 2 * own + (event & 1);
  }
}

/** The number of indeterminate operations. */
export const unknownCountOf = ({ ops, events }: Part): number => 2 * ops.length - events.length;

/** The fate of an operation in `weakened`. */
export const GONE = 0;
export const MAYBE = 1;
export const KEPT = 2;

/**
 * Weakens a part: `KEPT` operations stay as they are, `MAYBE` ones become indeterminate, and `GONE` ones are removed. A
 * legal part stays legal if any operation becomes `MAYBE`, which only relaxes a constraint, or if a pure observer
 * becomes `GONE`, since it changed nothing. O(events).
 */
export function weakened(part: Part, fate: Uint8Array): Part {
  const numbers = new Int32Array(part.ops.length);
  let length = 0;
  for (let op = 0; op < numbers.length; op++) numbers[op] = fate[op] === GONE ? -1 : length++;
  const ops = new Int32Array(length);
  const definite = new Uint8Array(length);
  for (let op = 0; op < numbers.length; op++) {
    const own = numbers[op]!;
    if (own < 0) continue;
    ops[own] = part.ops[op]!;
    definite[own] = fate[op] === KEPT ? part.definite[op]! : 0;
  }
  const events = new Int32Array(part.events.length);
  let end = 0;
  for (let at = 0; at < events.length; at++) {
    const event = part.events[at]!;
    const op = numbers[event >>> 1]!;
    if (op < 0 || ((event & 1) === 1 && definite[op] === 0)) continue;
    events[end++] = 2 * op + (event & 1);
  }
  return { key: part.key, ops, definite, events: end === events.length ? events : events.slice(0, end) };
}

/** The outcome of an operation of a part, encoded as in the history's `outcome` column. */
export const outcomeIn = (history: History, part: Part, op: number): number =>
  part.definite[op] === 0 ? UNKNOWN : history.outcome[part.ops[op]!] === FAILED ? FAILED : OK;

/** The key of a part, or `undefined` if its operations have none. */
export const keyOfPart = (history: History, part: Part) =>
  part.key === ABSENT ? undefined : history.keys.get(part.key);
