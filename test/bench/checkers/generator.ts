import type { History } from '../../../checkers/history/history.ts';
import { HistoryBuilder } from '../../../checkers/history/history-builder.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { Random } from '../../checkers/linearizability/random.ts';
import {
  Cell,
  type Completion,
  Counter,
  GrowingSet,
  type Invocation,
  type Mix,
  Queue,
  type SharedObject,
} from './objects.ts';

/** A kind of history to generate. */
export interface Workload {
  readonly name: string;
  readonly object: 'cell' | 'queue' | 'counter' | 'set';
  /** The model to check against. */
  readonly model: string;
  readonly operations: number;
  readonly processes: number;
  /** Number of shared objects, one per key. Default: 1. */
  readonly keys?: number;
  /** A key is replaced by a new one after this many operations. */
  readonly rotate?: number;
  /** For a cell: the number of distinct values. By default, every write has a unique value. */
  readonly values?: number;
  /**
   * For a cell: the operation mix, by default half reads and half writes. For a set: the share of reads, by default 1%,
   * since each read lists every element.
   */
  readonly mix?: Mix;
  /** The share of indeterminate operations. Half of them take effect. */
  readonly unknown?: number;
  /** A process's idle time between calls, relative to the duration of a call. Default: 0, always busy. */
  readonly think?: number;
  /** The position in the history (0 to 1) of the first wrong result. */
  readonly lieAt?: number;
  /** The number of wrong results. Default: 1. If values repeat, a single one may still be linearizable. */
  readonly lies?: number;
  /** The share of events whose time is before that of the previous event, as when threads share a log. */
  readonly earlyTimestamps?: number;
}

interface Shared {
  readonly key: number;
  readonly object: SharedObject;
  used: number;
}

interface Open {
  readonly invocation: Invocation;
  readonly of: Shared;
  /** Set once the call has taken effect. */
  answer: Completion | undefined;
}

/**
 * Deterministically runs correct objects under concurrent clients, one event at a time. A call is invoked, takes effect
 * and returns in three steps of its process, and processes take steps at random. Times are in nanoseconds, ten
 * microseconds per event.
 */
export function generate(workload: Workload, seed: number, sink: (event: HistoryEvent) => void): void {
  const {
    operations,
    processes,
    keys = 1,
    rotate = Number.POSITIVE_INFINITY,
    unknown = 0,
    think = 0,
    lieAt,
    earlyTimestamps = 0,
  } = workload;
  const random = new Random(seed);
  let keysUsed = 0;
  const fresh = (): Shared => ({ key: keysUsed++, object: objectOf(workload, random), used: 0 });
  const shared = Array.from({ length: keys }, fresh);
  const names = Array.from({ length: processes }, (_, process) => process);
  const open = new Array<Open | undefined>(processes).fill(undefined);
  const lyingFrom = lieAt === undefined ? Number.POSITIVE_INFINITY : Math.floor(lieAt * operations);
  let lies = workload.lies ?? 1;
  let invoked = 0;
  let busy = 0;
  let index = 0;
  while (invoked < operations || busy > 0) {
    const worker = random.below(processes);
    const call = open[worker];
    if (call === undefined) {
      if (invoked === operations || (think > 0 && !random.chance(1 / (1 + think)))) continue;
      const at = random.below(keys);
      if (shared[at]!.used === rotate) shared[at] = fresh();
      const of = shared[at]!;
      of.used++;
      const invocation = of.object.ask(names[worker]!);
      open[worker] = { invocation, of, answer: undefined };
      emit('invoke', worker, invocation, of.key, { value: invocation.value });
      invoked++;
      busy++;
    } else if (call.answer === undefined) {
      if (!random.chance(unknown / 2)) call.answer = call.of.object.apply(call.invocation, worker);
      else retire(worker, call);
    } else if (random.chance(unknown / 2)) {
      retire(worker, call);
    } else {
      open[worker] = undefined;
      busy--;
      const lie = lies > 0 && invoked >= lyingFrom ? call.of.object.lie(call.invocation, call.answer) : undefined;
      if (lie !== undefined) lies--;
      emit('ok', worker, call.invocation, call.of.key, lie ?? call.answer);
    }
  }

  function retire(worker: number, call: Open): void {
    open[worker] = undefined;
    busy--;
    emit('info', worker, call.invocation, call.of.key, {});
    names[worker]! += processes;
  }

  function emit(
    type: HistoryEvent['type'],
    worker: number,
    invocation: Invocation,
    key: number,
    answer: Completion,
  ): void {
    const early = earlyTimestamps > 0 && index > 1 && random.chance(earlyTimestamps) ? 15_000 : 0;
    const common = { index, time: index * 10_000 - early, process: names[worker]!, type, f: invocation.f };
    sink({ ...common, key, ...answer });
    index++;
  }
}

/** The generated events as a history. */
export function generatedHistory(workload: Workload, seed: number): History {
  const builder = new HistoryBuilder();
  const open = new Map<HistoryEvent['process'], number>();
  generate(workload, seed, (event) => {
    if (event.type === 'invoke') open.set(event.process, builder.invoke(event));
    else builder.complete(open.get(event.process)!, event);
  });
  return builder.build(true);
}

function objectOf({ object, mix, values }: Workload, random: Random): SharedObject {
  switch (object) {
    case 'cell':
      return new Cell(random, mix ?? { read: 0.5, write: 0.5, cas: 0 }, values);
    case 'queue':
      return new Queue(random);
    case 'counter':
      return new Counter(random);
    case 'set':
      return new GrowingSet(random, mix?.read ?? 0.01);
    default:
      return object satisfies never;
  }
}
