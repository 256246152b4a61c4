import type { Checker } from '../../checker.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkNoOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { withRefusalsFailed } from '../../framework/results.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import { pass, undecided } from '../../verdict.ts';
import { type QueueElement, QueueElements, queueOperations } from './queue-elements.ts';
import { noteUnansweredFinalDequeues, refusable } from './queue-operations.ts';

const spec: PropertySpec = {
  name: 'queue-order',
  ...queueOperations,
  summary: 'enqueue, dequeue, acknowledge: elements are delivered in FIFO order',
  promise: 'messages arrive in order',
  violations: {
    overtaken: {
      kind: 'wrong order',
      headline: 'An element was dequeued before an earlier one',
      what: 'elements that overtook earlier ones',
    },
  },
};

/**
 * Checks that a queue delivers its elements in FIFO order.
 *
 * The operations are those of `queue`. A violation is an `overtaken` element: one enqueued after it was dequeued before it.
 * Only an element's first delivery counts, since a redelivered element may lose its position.
 *
 * An indeterminate dequeue may have removed an element unobserved. It explains one overtaken element, provided that it
 * started before the overtaking element was dequeued.
 *
 * Does not detect the violations that `queue` checks for. Runs in O(n log n) time.
 *
 * @example
 * import { queueOrder, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"enqueue","value":1}
 * {"process":0,"type":"ok","f":"enqueue","value":1}
 * {"process":0,"type":"invoke","f":"enqueue","value":2}
 * {"process":0,"type":"ok","f":"enqueue","value":2}
 * {"process":1,"type":"invoke","f":"dequeue"}
 * {"process":1,"type":"ok","f":"dequeue","value":2}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(queueOrder().check(read.history, limits).verdict.kind); // violation
 */
export function queueOrder(...none: []): Checker {
  checkNoOptions('queueOrder', none);
  return property(spec, (recorded, budget, { violations, skipped }) => {
    const history = withRefusalsFailed(recorded, refusable);
    const notes = new Notes(history);
    budget.claim(256 * history.values.size);
    let compared = 0;
    for (const { key, operations } of byKey(history)) {
      const queue = new QueueElements(history, key, operations, { budget, skipped, notes });
      if (queue.hasUnknownDrain) {
        skipped.partly(
          `the order of the queue${ofKey(history, key)} cannot be checked, because a drain has an unknown outcome`,
        );
        continue;
      }
      for (const { name, enqueue, deliveries } of queue.elements) {
        if (enqueue === ABSENT && deliveries.length > 0)
          notes.add('phantom', () => [
            `${name} was dequeued and never enqueued, so its order was not checked`,
            deliveries[0]!.op,
          ]);
      }
      const { overtaken, pairs } = overtakenIn(
        queue.elements.filter(({ hasCopies }) => !hasCopies),
        history,
      );
      compared += pairs;
      let explained = 0;
      let unknown = 0;
      for (const { element, by } of overtaken) {
        const out = firstDelivery(by, history);
        while (unknown < queue.unknown.length && !history.precedes(out, queue.unknown[unknown]!)) unknown++;
        if (explained < unknown) {
          explained++;
          notes.add('explained', () => [
            `${by.name} overtook ${element.name}, but an indeterminate dequeue may have removed the latter`,
            out,
          ]);
          continue;
        }
        const beyond = unknown === 0 ? '' : ', more often than indeterminate dequeues can explain';
        violations.add('overtaken', out, () => ({
          why: `${by.name} was dequeued before ${element.name}, which had been enqueued earlier${beyond}`,
          operations: [element.enqueue, by.enqueue, out],
        }));
      }
    }
    noteUnansweredFinalDequeues(history, notes);
    const details = { compared, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: compared > 0 ? pass : undecided('no two elements were enqueued one after the other'), details };
  });
}

interface Overtaken {
  readonly element: QueueElement;
  /** The first to be dequeued among the elements enqueued later. */
  readonly by: QueueElement;
}

/** Sorted by the dequeue of the overtaking element. `pairs` counts the elements that could have been overtaken. */
function overtakenIn(elements: readonly QueueElement[], history: History) {
  const { invokedAt, completedAt, outcome } = history;
  const later = elements
    .filter(({ enqueue, deliveries }) => enqueue !== ABSENT && deliveries.length > 0)
    .sort((a, b) => invokedAt[b.enqueue]! - invokedAt[a.enqueue]!);
  const earlier = elements
    .filter(({ enqueue }) => enqueue !== ABSENT && outcome[enqueue] === OK)
    .sort((a, b) => completedAt[b.enqueue]! - completedAt[a.enqueue]!);
  const overtaken: Overtaken[] = [];
  let at = 0;
  let pairs = 0;
  let by: QueueElement | undefined;
  for (const element of earlier) {
    for (; at < later.length && invokedAt[later[at]!.enqueue]! > completedAt[element.enqueue]!; at++)
      if (
        by === undefined ||
        completedAt[firstDelivery(later[at]!, history)]! < completedAt[firstDelivery(by, history)]!
      )
        by = later[at]!;
    if (by === undefined) continue;
    pairs++;
    const firstInvoked = element.deliveries[0]?.op;
    if (firstInvoked === undefined || history.precedes(firstDelivery(by, history), firstInvoked))
      overtaken.push({ element, by });
  }
  overtaken.sort((a, b) => completedAt[firstDelivery(a.by, history)]! - completedAt[firstDelivery(b.by, history)]!);
  return { overtaken, pairs };
}

/** The delivery that completed first. */
const firstDelivery = ({ deliveries }: QueueElement, { completedAt }: History): number =>
  deliveries.reduce((first, { op }) => (completedAt[op]! < completedAt[first]! ? op : first), deliveries[0]!.op);
