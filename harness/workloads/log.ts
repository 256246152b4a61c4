import type { Value } from '../../checkers/history/operation.ts';
import { isList } from '../../checkers/history/tables/values.ts';
import { log } from '../../checkers/properties/queues/log.ts';
import { nsPerMs } from '../support/time.ts';
import type { ClientOperation, Completed, Generator } from './generator/generator.ts';
import { overlapping } from './situations/overlaps.ts';
import type { Workload } from './workload.ts';

const logs = ['l1', 'l2'];
const produceChance = 0.6;
/** Most fetches continue where the last one ended. The others reread earlier records, which must not have changed. */
const rewindChance = 0.2;
/**
 * A replica may lag, so the final phase requires this many consecutive empty fetches per node and log, at this
 * interval.
 */
const requiredEmptyFetches = 8;
const pollIntervalMs = 250;
/** A node is abandoned after this many consecutive failures, once another node has been read to the end of that log. */
const maxFailures = 20;

export const logWorkload: Workload = {
  name: 'log',
  summary:
    'append records to logs, fetch them by offset, and finally read all; nothing lost, moved, repeated or skipped',
  operations: ['produce', 'fetch'],
  situations: [overlapping('concurrent appends to one log', ['produce'])],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') => streaming(new Map(logs.map((name) => [`${series}${name}`, 0])), 1),
  final: (nodes, keys) =>
    readingAll([...new Set(keys)].flatMap((key) => nodes.map((node) => ({ key, node, ...unread })))),
  checkers: () => [log()],
};

/** `positions` has, for each log, the offset after the last one fetched. */
const streaming = (positions: ReadonlyMap<Value, number>, element: number): Generator => ({
  next({ free, random }) {
    const [key, position] = [...positions][Math.floor(random() * positions.size)]!;
    const isProduce = random() < produceChance;
    const from = random() < rewindChance ? Math.floor(random() * position) : position;
    const operation: ClientOperation = isProduce
      ? { f: 'produce', key, value: element }
      : { f: 'fetch', key, value: from };
    return {
      kind: 'operation',
      worker: free[0]!,
      operation,
      rest: isProduce ? streaming(positions, element + 1) : this,
    };
  },
  update(completed) {
    const key = completed.operation.key!;
    const end = endOf(completed);
    return end > positions.get(key)! ? streaming(new Map(positions).set(key, end), element) : this;
  },
});

/** The progress of reading one log on one node. */
interface ReadCursor {
  readonly key: Value;
  readonly node: string;
  readonly position: number;
  /** The number of consecutive fetches that returned nothing new. */
  readonly empty: number;
  readonly failures: number;
  readonly isOpen: boolean;
  readonly notBeforeNs: number;
}

const unread = { position: 0, empty: 0, failures: 0, isOpen: false, notBeforeNs: 0 };

/** Reads each log on each node from its beginning to its end, one fetch at a time. */
const readingAll = (readings: readonly ReadCursor[]): Generator => ({
  next({ free, random, nowNs }) {
    const finished = new Set(readings.filter(({ empty }) => empty >= requiredEmptyFetches).map(({ key }) => key));
    const left = readings.filter(
      ({ key, empty, failures }) => empty < requiredEmptyFetches && (failures < maxFailures || !finished.has(key)),
    );
    if (left.length === 0) return { kind: 'done' };
    const idle = left.filter(({ isOpen }) => !isOpen);
    const ready = idle.find(({ notBeforeNs }) => notBeforeNs <= nowNs);
    if (ready === undefined) {
      const untilNs = Math.min(...idle.map(({ notBeforeNs }) => notBeforeNs));
      return { kind: 'wait', ...(Number.isFinite(untilNs) ? { untilNs } : {}), rest: this };
    }
    const inFlight = { ...ready, isOpen: true, notBeforeNs: nowNs + pollIntervalMs * nsPerMs };
    const operation: ClientOperation = { f: 'fetch', key: ready.key, value: ready.position, node: ready.node };
    const worker = free[Math.floor(random() * free.length)]!;
    return { kind: 'operation', worker, operation, rest: readingAll(readings.with(readings.indexOf(ready), inFlight)) };
  },
  update(completed) {
    const at = readings.findIndex(
      ({ key, node }) => key === completed.operation.key && node === completed.operation.node,
    );
    const known = readings[at];
    if (known === undefined) return this;
    const end = endOf(completed);
    const counts = completed.type === 'ok' ? { empty: known.empty + 1, failures: 0 } : { failures: known.failures + 1 };
    const progress = end > known.position ? { ...unread, position: end } : { ...counts, isOpen: false };
    return readingAll(readings.with(at, { ...known, ...progress }));
  },
});

/** The offset after the last record that an operation has fetched; 0 if there was none. */
function endOf({ operation, type, value }: Completed): number {
  const last = operation.f === 'fetch' && type === 'ok' && isList(value) ? value.at(-1) : undefined;
  return isList(last) && typeof last[0] === 'number' ? last[0] + 1 : 0;
}
