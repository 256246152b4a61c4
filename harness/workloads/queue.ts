import type { Value } from '../../checkers/history/operation.ts';
import { queue as judgeQueue } from '../../checkers/properties/queues/queue.ts';
import { queueOrder } from '../../checkers/properties/queues/queue-order.ts';
import { defined } from '../support/defined.ts';
import { nsPerMs } from '../support/time.ts';
import type { ClientOperation, Completed, Context, Generator } from './generator/generator.ts';
import { overlapping } from './situations/overlaps.ts';
import type { Adapt, Workload } from './workload.ts';

const queues = ['q1', 'q2', 'q3'];
/** The average queue depth. It ensures that losing a queue loses elements. */
const targetDepth = 60;
/** One of this many enqueues, and of this many dequeues, races with another. */
const raceInterval = 8;
const maxWorkMs = 20;
/** Occasionally a client works for longer than the redelivery timeout. */
const longWorkMs = 1500;
const longWorkChance = 0.02;
/**
 * The final phase requires this many consecutive empty dequeues per queue, at this interval, so that the elements of
 * crashed clients have time to be redelivered.
 */
const requiredEmptyDequeues = 20;
const pollIntervalMs = 250;

/** In a replay, a client acknowledges the element that it received in this run. */
const adapt: Adapt = (operation, _process, seen) => {
  if (operation.f !== 'acknowledge') return operation;
  const last = seen.findLast(({ operation: { f, key } }) => f === 'dequeue' && key === operation.key);
  return last !== undefined && needsAck(last) ? { ...operation, value: last.value! } : undefined;
};

export const queueWorkload: Workload = {
  name: 'queue',
  traits: { showsEveryLoss: true },
  summary: 'enqueue and dequeue elements, and finally drain the queues; no lost, repeated or phantom elements',
  operations: ['enqueue', 'dequeue', 'acknowledge'],
  optional: ['acknowledge'],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') => enqueueAndDequeue({ series, next: 1, waiting: 0, dequeues: 0, pendingAcks: new Map() }),
  final: (_nodes, keys) => draining(new Map([...new Set(keys)].map((key) => [key, initialDrainState])), new Map()),
  adapt,
  situations: [
    { ...overlapping('concurrent dequeues from one queue', ['dequeue']), isMain: true },
    overlapping('concurrent enqueues to one queue', ['enqueue']),
  ],
  checkers: () => [judgeQueue()],
};

export const fifoQueueWorkload: Workload = {
  ...queueWorkload,
  name: 'fifo-queue',
  summary: 'like queue, and also checks first-in, first-out order',
  onRequest: true,
  checkers: () => [judgeQueue(), queueOrder()],
};

/** The delivery that each worker's client has yet to acknowledge. */
type PendingAcks = ReadonlyMap<number, { readonly process: number; readonly key: Value; readonly value: Value }>;

interface LoadState {
  readonly series: string;
  /** The next element. */
  readonly next: number;
  /** The estimated number of elements in all queues. */
  readonly waiting: number;
  readonly dequeues: number;
  /** The previous operation, if another client must do the same at once. */
  readonly rival?: ClientOperation | undefined;
  readonly pendingAcks: PendingAcks;
}

const enqueueAndDequeue = (state: LoadState): Generator => ({
  next(context) {
    const { series, next, waiting, dequeues, rival, pendingAcks } = state;
    const due = rival === undefined ? acknowledgement(pendingAcks, context) : undefined;
    if (due !== undefined) return { ...due.next, rest: enqueueAndDequeue({ ...state, pendingAcks: due.loans }) };
    const { free, random } = context;
    const key = rival?.key ?? `${series}${queues[Math.floor(random() * queues.length)]}`;
    const enqueueChance = waiting < targetDepth * queues.length ? 0.6 : 0.4;
    const isEnqueue = rival === undefined ? random() < enqueueChance : rival.f === 'enqueue';
    const operation: ClientOperation = isEnqueue ? { f: 'enqueue', key, value: next } : { f: 'dequeue', key };
    const races = (isEnqueue ? next : dequeues) % raceInterval === 1;
    const counted = isEnqueue ? { next: next + 1 } : { dequeues: dequeues + 1 };
    const rest = enqueueAndDequeue({ ...state, ...counted, rival: races ? operation : undefined });
    return { kind: 'operation', worker: free[0]!, operation, ...(races && { isPaired: true }), rest };
  },
  update(completed) {
    const { f } = completed.operation;
    const isOut = f === 'dequeue' && completed.type === 'ok' && isElement(completed.value);
    const change = isOut ? -1 : f === 'enqueue' && completed.type === 'ok' ? 1 : 0;
    return enqueueAndDequeue({
      ...state,
      waiting: state.waiting + change,
      pendingAcks: withPendingAck(state.pendingAcks, completed),
    });
  },
});

interface DrainState {
  /** The number of consecutive empty dequeues. */
  readonly empty: number;
  readonly open: number;
  readonly notBeforeNs: number;
}

const initialDrainState: DrainState = { empty: 0, open: 0, notBeforeNs: 0 };

/** Dequeues all remaining elements. A queue that appears empty is polled by one client at a time. */
const draining = (queues: ReadonlyMap<Value, DrainState>, pendingAcks: PendingAcks): Generator => ({
  next(context) {
    const due = acknowledgement(pendingAcks, context);
    if (due !== undefined) return { ...due.next, rest: draining(queues, due.loans) };
    const left = [...queues].filter(([, { empty }]) => empty < requiredEmptyDequeues);
    if (left.length === 0 && pendingAcks.size === 0) return { kind: 'done' };
    const idle = left.filter(([, { empty, open }]) => empty === 0 || open === 0);
    const ready = idle.find(([, { notBeforeNs }]) => notBeforeNs <= context.nowNs);
    if (ready === undefined) {
      const untilNs = Math.min(...idle.map(([, { notBeforeNs }]) => notBeforeNs));
      return { kind: 'wait', ...(Number.isFinite(untilNs) ? { untilNs } : {}), rest: this };
    }
    const [key, { empty, open }] = ready;
    const notBeforeNs = empty === 0 ? 0 : context.nowNs + pollIntervalMs * nsPerMs;
    const rest = draining(new Map(queues).set(key, { empty, open: open + 1, notBeforeNs }), pendingAcks);
    return { kind: 'operation', worker: context.free[0]!, operation: { f: 'dequeue', key }, rest };
  },
  update(completed) {
    const { f, key } = completed.operation;
    const known = queues.get(key ?? null);
    if (f !== 'dequeue' || known === undefined) return this;
    const isEmpty = completed.type === 'ok' && !isElement(completed.value);
    const after = { ...known, open: known.open - 1, empty: isEmpty ? known.empty + 1 : 0 };
    return draining(new Map(queues).set(key!, after), withPendingAck(pendingAcks, completed));
  },
});

/** The pending acknowledgement of a free client, if any. */
function acknowledgement(pendingAcks: PendingAcks, { free, random, processOf }: Context) {
  const worker = free.find((worker) => pendingAcks.get(worker)?.process === processOf(worker));
  if (worker === undefined) return undefined;
  const { key, value } = defined(pendingAcks.get(worker), 'the worker has an element to acknowledge');
  const thinkMs = random() < longWorkChance ? longWorkMs : random() * maxWorkMs;
  const operation: ClientOperation = { f: 'acknowledge', key, value, thinkMs };
  return { next: { kind: 'operation', worker, operation } as const, loans: without(pendingAcks, worker) };
}

const without = (pendingAcks: PendingAcks, worker: number): PendingAcks =>
  new Map([...pendingAcks].filter(([one]) => one !== worker));

function withPendingAck(pendingAcks: PendingAcks, completed: Completed): PendingAcks {
  if (!needsAck(completed)) return pendingAcks;
  const { worker, process, operation, value } = completed;
  return new Map(pendingAcks).set(worker, { process, key: operation.key!, value: value! });
}

const isElement = (value: Value | undefined): boolean => value !== undefined && value !== null;

/** Only a delivery with a receipt can be acknowledged. */
const needsAck = ({ operation, type, value }: Completed): boolean =>
  operation.f === 'dequeue' && type === 'ok' && typeof value === 'object' && value !== null && 'receipt' in value;
