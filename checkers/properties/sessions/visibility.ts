import { type Action, describeMiss } from './actions.ts';
import type { Collection, Step } from './collection.ts';
import { collections } from './collections.ts';
import type { StepsCheck } from './session-property.ts';

/** Returns the step that obliges a read to include the element, or `undefined` if there is none. */
export type Obligation = (collection: Collection, read: Step, element: number) => Step | undefined;

/**
 * Checks that each read includes every element that must be visible to its client (see `Collection`). Collections are
 * checked independently. `latest` finds the last step with the same obligation, and is used when a skipped write may
 * have lifted the first.
 *
 * Each read takes time linear in the size of its collection, so the check is linear in the history unless reads lag far
 * behind.
 */
export const visibilityCheck =
  (obligation: Obligation, latest: Obligation = obligation): StepsCheck =>
  (steps, budget, evidence) => {
    const { violations } = evidence;
    let keys = 0;
    let reads = 0;
    let isTested = false;
    for (const collection of collections(steps, budget, evidence)) {
      keys++;
      for (const read of collection.reads) {
        reads++;
        collection.load(read);
        for (let element = 0; element < collection.writes.length; element++) {
          budget.step();
          const isVisible = collection.includes(element);
          if (isVisible && isTested) continue;
          const first = obligation(collection, read, element);
          if (first === undefined) continue;
          isTested = true;
          if (isVisible) continue;
          const step = steps.isDisturbed(read.row, first.op) ? latest(collection, read, element)! : first;
          if (steps.isDisturbed(read.row, step.op)) continue;
          const action: Action = { collection, step, element };
          violations.add('missing', read.op, () => ({
            why: describeMiss(steps.history, [action], { read, missing: action }),
            operations: [step.op, read.op],
            despite: 'all-writes',
          }));
          break; // One violation per read is enough.
        }
      }
    }
    return { keys, reads, isTested };
  };
