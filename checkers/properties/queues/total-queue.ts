import type { Checker } from '../../checker.ts';
import { byKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, jsonList } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { withRefusalsFailed } from '../../framework/results.ts';
import type { Value } from '../../history/operation.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { QueueHistory } from './queue-history.ts';
import { noteUnansweredFinalDequeues, noteUnemptied, refusable } from './queue-operations.ts';

/** Options of the `total-queue` checker. */
export interface QueueOptions {
  /** The elements in the queue before the first operation. Default: none. */
  readonly initial?: readonly Value[];
}

const spec: PropertySpec = {
  name: 'total-queue',
  writes: ['enqueue', 'dequeue', 'drain'],
  reads: [],
  summary: 'enqueue, dequeue, drain: every enqueued element is dequeued; --initial LIST',
  promise: 'every message is delivered',
  promiseByKind: { phantom: onlyWritten, unexpected: onlyWritten },
  violations: {
    lost: {
      kind: 'lost element',
      headline: 'An element[ of {key}] was lost',
      many: '{count} queue elements were lost',
      what: 'lost elements',
    },
    phantom: {
      kind: 'failed write took effect',
      headline: 'An element was dequeued although its enqueue failed',
      what: 'dequeues of failed elements',
    },
    unexpected: {
      kind: 'phantom value',
      headline: 'A dequeued element was never enqueued',
      what: 'dequeues of unknown elements',
    },
  },
};

/**
 * Checks that every enqueued element is dequeued, in any order.
 *
 * This is Jepsen's `total-queue`: `enqueue`, `dequeue` (null, or a failure, if the queue is empty), and `drain`, which
 * removes all remaining elements and returns them as a list.
 *
 * Violations, per element:
 * - `lost`: its enqueue was acknowledged, the queue was found empty later, and it was never dequeued. An indeterminate
 *   dequeue may have removed one element, and an indeterminate drain any number, so only the excess is definitely lost;
 * - `unexpected`: it was dequeued without an enqueue, or before any enqueue of it started;
 * - `phantom`: it was dequeued although every enqueue of it failed.
 *
 * An element dequeued more often than enqueued produces a note, because most queues deliver at least once. The queue is
 * proven empty by a drain, or by a final dequeue that returns null or fails without another error, unless an older element
 * was dequeued afterwards. A missing element that was enqueued after that makes the verdict undecided.
 *
 * Does not detect reordering or spuriously empty dequeues; `fifo-queue` and `unordered-queue` do. Runs in linear time.
 *
 * @example
 * import { readHistory, totalQueue } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"enqueue","value":1}
 * {"process":0,"type":"ok","f":"enqueue","value":1}
 * {"process":0,"type":"invoke","f":"enqueue","value":2}
 * {"process":0,"type":"ok","f":"enqueue","value":2}
 * {"process":1,"type":"invoke","f":"drain"}
 * {"process":1,"type":"ok","f":"drain","value":[2]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(totalQueue().check(read.history, limits).verdict.kind); // violation
 */
export function totalQueue(options: QueueOptions = {}): Checker {
  checkOptions('totalQueue', options, { initial: jsonList });
  const { initial = [] } = options;
  return property(spec, (recorded, budget, { violations, skipped }) => {
    const history = withRefusalsFailed(recorded, refusable);
    budget.claim(128 * history.values.size);
    const notes = new Notes(history);
    const tally = { attempted: 0, acknowledged: 0, out: 0, lost: 0, duplicated: 0, recovered: 0 };
    let undecidedReason: string | undefined;
    for (const { key, operations } of byKey(history)) {
      const queue = new QueueHistory(history, key, operations, { budget, skipped }, initial);
      const reason = queue.check({ breaches: violations, notes, tally });
      undecidedReason ??= reason ?? queue.unread(operations);
      noteUnemptied(history, operations, queue.emptiedBy, notes);
    }
    noteUnansweredFinalDequeues(history, notes);
    const details = { ...tally, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (tally.acknowledged === 0) return { verdict: undecided('no enqueue is known to have succeeded'), details };
    return { verdict: undecidedReason === undefined ? pass : undecided(undecidedReason), details };
  });
}
