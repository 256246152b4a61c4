import { defined } from '../../../support/defined.ts';
import { nsPerMs } from '../../../support/time.ts';
import type { Completed, Generator } from '../../../workloads/generator/generator.ts';
import { offsetsSeenBy, pollOperation } from './kafka-client.ts';
import { batchesOf } from './keys.ts';

/** The pause doubles with each round, so that the last round starts about 10 s after the first. */
const maxRounds = 9;
const firstPauseMs = 40;

/** Some keys on one node, each with the offset at which its next poll starts. */
interface Batch {
  readonly node: string;
  readonly positions: Readonly<Record<string, number>>;
}

interface Reader {
  readonly batch: Batch;
  readonly isAssigned: boolean;
}

interface Round {
  readonly number: number;
  /** Undefined until the next call of `next`, because `update` has no clock. */
  readonly startNs?: number;
  readonly waiting: readonly Batch[];
  /** By worker. */
  readonly readers: ReadonlyMap<number, Reader>;
  readonly finished: readonly Batch[];
}

/**
 * Polls every key on every node, from its beginning until the offset in `ends` is reached or nothing new arrives. Later
 * rounds retry the keys whose end no node has returned, because polls may lag.
 */
export function finalPolls(nodes: readonly string[], ends: ReadonlyMap<string, number>, batchSize: number): Generator {
  const isRead = ([key, position]: readonly [string, number]): boolean => position >= ends.get(key)!;

  function nextRound({ number, finished }: Round): Round {
    const read = new Set(
      finished.flatMap(({ positions }) => Object.entries(positions).filter(isRead)).map(([key]) => key),
    );
    // Smaller batches, in case the polls timed out.
    const size = Math.ceil(batchSize / 2 ** Math.min(number + 1, 3));
    const waiting = nodes.flatMap((node) => {
      const all = finished.flatMap((batch) => (batch.node === node ? Object.entries(batch.positions) : []));
      const unread = all.filter(([key]) => !read.has(key));
      return batchesOf(unread, size).map((entries) => ({ node, positions: Object.fromEntries(entries) }));
    });
    return { number: number + 1, waiting, readers: new Map(), finished: [] };
  }

  function after(round: Round, completed: Completed): Round {
    const { worker, type } = completed;
    const { batch, isAssigned } = defined(round.readers.get(worker), 'each worker of the round has a reader');
    const advanced = offsetsSeenBy(completed)
      .filter(([key, offset]) => Object.hasOwn(batch.positions, key) && offset >= batch.positions[key]!)
      .map(([key, offset]) => [key, offset + 1] as const);
    const moved = { ...batch, positions: { ...batch.positions, ...Object.fromEntries(advanced) } };
    const readers = new Map(round.readers);
    if (isAssigned ? advanced.length > 0 && !Object.entries(moved.positions).every(isRead) : type === 'ok')
      return { ...round, readers: readers.set(worker, { batch: moved, isAssigned: true }) };
    readers.delete(worker);
    // A node that does not reply must not cost a timeout for each batch.
    const { waiting = [], postponed = [] } = Object.groupBy(round.waiting, ({ node }) =>
      type === 'info' && node === batch.node ? 'postponed' : 'waiting',
    );
    return { ...round, waiting, readers, finished: [...round.finished, moved, ...postponed] };
  }

  const polling = (round: Round): Generator => ({
    next(context) {
      const { number, waiting, readers } = round;
      const { nowNs, free } = context;
      const reading = free.find((worker) => readers.has(worker));
      if (reading !== undefined) {
        const operation = {
          ...pollOperation,
          node: defined(readers.get(reading), 'each worker of the round has a reader').batch.node,
        };
        return { kind: 'operation', worker: reading, operation, rest: this };
      }
      const [batch, ...others] = waiting;
      if (batch === undefined) {
        if (readers.size > 0) return { kind: 'wait', rest: this };
        const next = nextRound(round);
        return next.number < maxRounds && next.waiting.length > 0 ? polling(next).next(context) : { kind: 'done' };
      }
      const startNs = round.startNs ?? nowNs + firstPauseMs * 2 ** (number - 1) * nsPerMs;
      if (nowNs < startNs) return { kind: 'wait', untilNs: startNs, rest: polling({ ...round, startNs }) };
      const worker = free[0]!;
      return {
        kind: 'operation',
        worker,
        operation: { f: 'assign', value: batch.positions, node: batch.node },
        rest: polling({
          ...round,
          waiting: others,
          readers: new Map(readers).set(worker, { batch, isAssigned: false }),
        }),
      };
    },
    update: (completed) => polling(after(round, completed)),
  });

  const waiting = batchesOf([...ends.keys()], batchSize).flatMap((keys) =>
    nodes.map((node) => ({ node, positions: Object.fromEntries(keys.map((key) => [key, 0])) })),
  );
  return polling({ number: 0, startNs: 0, waiting, readers: new Map(), finished: [] });
}
