import { none, type Operations } from '../../data/operations.ts';
import type { LaneAssignment } from './strips.ts';

/** So many lanes fit at their full height. */
const maxOwnLanes = 20;

/**
 * Assigns each process a lane for its lifetime. If there are many, a lane is reused after its process retires, so the
 * height stays constant although a worker gets a new process number after every indeterminate operation.
 */
export function byClient(operations: Operations, runEndNs: number): LaneAssignment {
  const { columns, length } = operations;
  const { number, ofProcess } = assignLanes(lifetimes(operations));
  const laneOf = new Int32Array(length);
  for (let row = 0; row < length; row++) laneOf[row] = ofProcess.get(columns.process[row]!)!;
  return { lanes: number, laneOf, endNs: endsOf(operations, laneOf, number, runEndNs) };
}

/** An operation ends with its completion or, if none came, with the lane's next operation or the run. */
function endsOf({ columns, length }: Operations, laneOf: Int32Array, lanes: number, runEndNs: number): Float64Array {
  const endNs = new Float64Array(length);
  const nextNs = new Float64Array(lanes).fill(runEndNs);
  for (let row = length - 1; row >= 0; row--) {
    const completedNs = columns.completedNs[row]!;
    endNs[row] = completedNs === none ? nextNs[laneOf[row]!]! : completedNs;
    nextNs[laneOf[row]!] = columns.invokedNs[row]!;
  }
  return endNs;
}

interface Lifetime {
  readonly process: number;
  readonly startNs: number;
  endNs: number;
}

/** In order of first invocation. */
function lifetimes({ columns, length }: Operations): Lifetime[] {
  const spans = new Map<number, Lifetime>();
  for (let row = 0; row < length; row++) {
    const process = columns.process[row]!;
    const startNs = columns.invokedNs[row]!;
    const endNs = columns.completedNs[row] === none ? Number.POSITIVE_INFINITY : columns.completedNs[row]!;
    const lifetime = spans.get(process);
    if (lifetime === undefined) spans.set(process, { process, startNs, endNs });
    else lifetime.endNs = endNs;
  }
  return [...spans.values()];
}

/** Orders lanes by the number of their first process, regardless of which process invoked first. */
function assignLanes(spans: readonly Lifetime[]): { number: number; ofProcess: ReadonlyMap<number, number> } {
  const freeAtNs: number[] = [];
  const firstProcess: number[] = [];
  const lanes = new Map<number, number>();
  for (const { process, startNs, endNs } of spans) {
    const free = spans.length <= maxOwnLanes ? -1 : freeAtNs.findIndex((at) => at <= startNs);
    const lane = free === -1 ? freeAtNs.length : free;
    freeAtNs[lane] = endNs;
    firstProcess[lane] ??= process;
    lanes.set(process, lane);
  }
  const order = [...firstProcess.keys()].sort((a, b) => firstProcess[a]! - firstProcess[b]!);
  const place = new Int32Array(order.length);
  for (const [to, lane] of order.entries()) place[lane] = to;
  return { number: order.length, ofProcess: new Map([...lanes].map(([process, lane]) => [process, place[lane]!])) };
}
