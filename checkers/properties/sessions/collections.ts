import type { Budget } from '../../framework/budget.ts';
import { ABSENT } from '../../history/history.ts';
import { byKey } from '../../transactions/by-key.ts';
import { Collection } from './collection.ts';
import type { SessionEvidence } from './session-property.ts';
import type { Steps } from './session-steps.ts';

/** The sets or lists of a history, one at a time. One with an element that was written twice is skipped. */
export function* collections(steps: Steps, budget: Budget, { skipped, notes }: SessionEvidence): Generator<Collection> {
  for (const group of byKey(steps, (row) => steps.value[row] !== ABSENT)) {
    const collection = skipped.key(() => new Collection(steps, group, budget, notes));
    if (collection !== undefined) yield collection;
  }
}
