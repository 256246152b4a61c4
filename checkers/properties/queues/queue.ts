import type { Checker } from '../../checker.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkNoOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { withRefusalsFailed } from '../../framework/results.ts';
import type { Violations } from '../../framework/violations.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { isWrittenAndUnread, readStartOf } from '../common/final-reads.ts';
import { type QueueElement, QueueElements, queueOperations } from './queue-elements.ts';
import { noteUnansweredFinalDequeues, noteUnemptied, refusable } from './queue-operations.ts';

const spec: PropertySpec = {
  name: 'queue',
  ...queueOperations,
  summary: 'enqueue, dequeue, acknowledge: every element is delivered, and never again once acknowledged',
  promise: 'every message is delivered',
  promiseByKind: { phantom: onlyWritten },
  violations: {
    lost: {
      kind: 'lost element',
      headline: 'An element[ of {key}] was lost',
      many: '{count} queue elements were lost',
      what: 'lost elements',
    },
    repeated: {
      kind: 'repeated element',
      headline: 'An element was redelivered after its acknowledgement',
      what: 'dequeues of acknowledged elements',
    },
    phantom: {
      kind: 'phantom value',
      headline: 'A dequeued element was never in the queue',
      what: 'dequeues of elements that were never enqueued',
    },
  },
};

/**
 * Checks that every enqueued element is delivered, and is not redelivered once it has been consumed.
 *
 * `enqueue` adds a unique element. `dequeue` returns null if the queue is empty; the element, if it is removed permanently;
 * or `{"element": E}`, if it is redelivered unless the client calls `acknowledge` with the same value in time. `acknowledge`
 * returns true if the element is permanently removed and false if it was too late; any other response leaves it
 * unconfirmed. `drain` removes all remaining elements and returns them as a list.
 *
 * Violations, per element:
 * - `lost`: its enqueue was acknowledged, it never left the queue, and the queue was found empty later (in the final phase,
 *   if the history has phases);
 * - `repeated`: it was delivered after its permanent removal;
 * - `phantom`: it was delivered without having been enqueued.
 *
 * An element with an indeterminate acknowledgement is in doubt, and each indeterminate dequeue may have removed one element.
 * Only elements missing beyond these are lost. A delivered but unacknowledged element must be back in the queue after its
 * `returnsWithinMs`, counted from the first operation marked as final (`phase`). If the system reports no such timeout, the
 * element is never counted as lost.
 *
 * Does not detect reordering; `queue-order` does. Runs in O(n log n) time.
 *
 * @example
 * import { queue, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"enqueue","value":1}
 * {"process":0,"type":"ok","f":"enqueue","value":1}
 * {"process":1,"type":"invoke","f":"dequeue"}
 * {"process":1,"type":"ok","f":"dequeue","value":null}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(queue().check(read.history, limits).verdict.kind); // violation
 */
export function queue(...none: []): Checker {
  checkNoOptions('queue', none);
  return property(spec, (recorded, budget, { violations, skipped }) => {
    const history = withRefusalsFailed(recorded, refusable);
    budget.claim(256 * history.values.size);
    const notes = new Notes(history);
    const finalNs = finalPhaseStartNs(history);
    const tally = { enqueued: 0, dequeued: 0, inDoubt: 0 };
    let waiting: string | undefined;
    let unread: string | undefined;
    for (const { key, operations } of byKey(history)) {
      const parsed = new QueueElements(history, key, operations, { budget, skipped, notes });
      noteUnemptied(history, operations, parsed.emptiedBy, notes);
      if (isWrittenAndUnread(history, operations, ['enqueue'], ['dequeue', 'drain']))
        unread ??= `the queue${ofKey(history, key)} was written and never read`;
      const missing: QueueElement[] = [];
      for (const element of parsed.elements) {
        budget.step();
        checkDeliveries(element, history, violations);
        if (element.deliveries.length > 0) tally.dequeued++;
        if (element.enqueue === ABSENT || history.outcome[element.enqueue] !== OK) continue;
        tally.enqueued++;
        const status = statusOf(element, { history, emptiedBy: parsed.emptiedBy, finalNs });
        if (status === 'missing') missing.push(element);
        else if (status === 'waiting') waiting ??= element.name;
        else if (status === 'in doubt') {
          tally.inDoubt++;
          notes.add('unconfirmed', () => [
            `${element.name} was delivered, but nothing confirms its removal, so its loss or redelivery was not checked`,
            element.enqueue,
          ]);
        }
      }
      const explained = parsed.hasUnknownDrain ? Number.POSITIVE_INFINITY : mayHaveTaken(parsed, history);
      if (missing.length > explained) reportLost(missing, { parsed, explained, breaches: violations });
      else {
        tally.inDoubt += missing.length;
        for (const { name, enqueue } of missing)
          notes.add('in doubt', () => [
            `${name} was never dequeued, but an indeterminate dequeue may have removed it`,
            enqueue,
          ]);
      }
    }
    noteUnansweredFinalDequeues(history, notes);
    const details = { ...tally, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (tally.enqueued === 0) return { verdict: undecided('no enqueue is known to have succeeded'), details };
    if (waiting !== undefined) return { verdict: undecided(`${waiting} ${mayStillBeQueued}`), details };
    if (unread !== undefined) return { verdict: undecided(unread), details };
    return { verdict: tally.dequeued > 0 ? pass : undecided('no element is known to have been dequeued'), details };
  });
}

const mayStillBeQueued =
  'may still be in the queue: it was never dequeued, and no client found the queue empty after it was enqueued';

type ElementStatus = 'gone' | 'in doubt' | 'missing' | 'waiting';

interface End {
  readonly history: History;
  readonly emptiedBy: number;
  readonly finalNs: number;
}

/** Classifies an element whose enqueue was acknowledged. */
function statusOf(element: QueueElement, { history, emptiedBy, finalNs }: End): ElementStatus {
  const { deliveries, acknowledgements, confirmed, enqueue } = element;
  if (confirmed !== ABSENT || deliveries.some(({ needsAck }) => !needsAck)) return 'gone';
  if (acknowledgements.length > 0) return 'in doubt';
  if (emptiedBy === ABSENT || readStartOf(history, emptiedBy) < history.completedAt[enqueue]!) return 'waiting';
  const hasReturned = deliveries.every(({ op, returnsWithinMs }) => {
    if (returnsWithinMs === undefined) return false;
    const sinceNs = Math.max(finalNs, history.completedNs[op]!);
    return history.invokedNs[emptiedBy]! > sinceNs + returnsWithinMs * 1e6;
  });
  return hasReturned ? 'missing' : 'in doubt';
}

/** The time at which the final phase started; infinity if the history does not record it. */
function finalPhaseStartNs(history: History): number {
  for (let op = 0; op < history.length && history.timed; op++)
    if (history.phase(op) === 'final') return history.invokedNs[op]!;
  return Number.POSITIVE_INFINITY;
}

/**
 * The number of missing elements that indeterminate dequeues can explain: one per dequeue that started before the queue
 * was found empty.
 */
const mayHaveTaken = ({ unknown, emptiedBy }: QueueElements, history: History): number =>
  emptiedBy === ABSENT
    ? unknown.length
    : unknown.filter((op) => history.invokedAt[op]! < history.completedAt[emptiedBy]!).length;

interface LossContext {
  readonly parsed: QueueElements;
  readonly explained: number;
  readonly breaches: Violations;
}

function reportLost(missing: readonly QueueElement[], { parsed, explained, breaches }: LossContext): void {
  const beyond =
    explained === 0
      ? ''
      : `; it is one of ${missing.length} missing elements, of which indeterminate dequeues can explain only ${explained}`;
  for (const { name, enqueue, deliveries } of missing) {
    const last = deliveries.at(-1);
    const course =
      last === undefined ? 'was enqueued but never dequeued' : 'was dequeued but neither acknowledged nor redelivered';
    breaches.add('lost', enqueue, () => ({
      why: `${name} ${course}, and the queue was found empty${beyond}`,
      operations: [enqueue, ...(last === undefined ? [] : [last.op]), parsed.emptiedBy],
      ...(explained === 0 ? { despite: 'earlier-writes' } : {}),
    }));
  }
}

/** Checks that an element is delivered only after its enqueue, and never after its permanent removal. */
function checkDeliveries(element: QueueElement, history: History, breaches: Violations): void {
  const { name, enqueue, deliveries, confirmed } = element;
  const isRefused = enqueue !== ABSENT && history.outcome[enqueue] === FAILED;
  const early = deliveries.find(({ op }) => enqueue === ABSENT || isRefused || history.precedes(op, enqueue));
  if (early !== undefined) {
    const why =
      enqueue === ABSENT
        ? 'though no client had enqueued it'
        : isRefused
          ? 'though its enqueue failed'
          : 'before it was enqueued';
    const operations = enqueue === ABSENT ? [early.op] : [enqueue, early.op];
    breaches.add('phantom', early.op, () => ({ why: `${name} was dequeued, ${why}`, operations }));
  }
  if (element.hasCopies) return;
  const taken = deliveries.filter(({ needsAck }) => !needsAck);
  const gone = [...taken.map(({ op }) => op), confirmed].filter((op) => op !== ABSENT);
  const again = taken[1] ?? deliveries.find(({ op }) => gone.some((left) => history.precedes(left, op)));
  if (again === undefined) return;
  const left = gone.find((left) => history.precedes(left, again.op)) ?? taken[0]!.op;
  breaches.add('repeated', again.op, () => ({
    why: `${name} was dequeued again after it had been permanently removed`,
    operations: [enqueue, left, again.op].filter((op) => op !== ABSENT),
  }));
}
