import { ABSENT } from '../../history/history.ts';
import { hasMember } from '../../models/optional-members.ts';
import { field } from '../../models/value.ts';
import { unknownCountOf } from '../part.ts';
import type { Procedure } from '../procedure.ts';
import { ClassTable } from '../search/class-table.ts';
import { Transitions } from '../search/transitions.ts';
import { windowOf } from '../search/window.ts';
import { Beam, type Breadth } from './beam.ts';
import { planOf } from './plan.ts';

/** Without hints, and with fewer indeterminate operations than this, the search is as fast. */
const minUnknown = 7;

const passes: readonly Breadth[] = [
  { recentUnknown: 6, extraUnknown: 0 },
  { recentUnknown: 10, extraUnknown: 1 },
  { recentUnknown: 64, extraUnknown: 0 },
];

/**
 * Looks for a linearization that follows the model's hints and uses few indeterminate operations. The search would try
 * every sequence of those. The model verifies each step, and a failure decides nothing.
 */
export const likelyOrder: Procedure = {
  name: 'likely-order',
  decide({ model, history, part, initial }, checkpoint) {
    const isWorthwhile = (unknown: number) => hasMember(model, 'orderHint') || unknown >= minUnknown;
    if (!isWorthwhile(unknownCountOf(part))) return undefined;
    const classes = new ClassTable(model, history);
    const classOf = classes.classify(part, undefined, checkpoint);
    if ('kind' in classOf) return undefined;
    const window = windowOf(part, classOf);
    if (!isWorthwhile(window.unknown.length)) return undefined;
    const plan = planOf(window, classes);
    for (const breadth of window.unknown.length < minUnknown ? passes.slice(0, 1) : passes) {
      const order = new Beam({
        window,
        plan,
        breadth,
        transitions: new Transitions(initial, classes),
        checkpoint,
      }).run();
      if (order !== undefined)
        return { kind: 'linearizable', order: () => Int32Array.from(order, (op) => window.ops[op]!) };
    }
    return undefined;
  },
};

/** At each move, the search considers the indeterminate leases of all owners that are still active. */
const minUnknownOfSameOwners = 100;

export const likelyOrderOfLocks: Procedure = {
  name: likelyOrder.name,
  decide(subproblem, checkpoint) {
    const { history, part } = subproblem;
    const unknown = part.ops.filter((op, own) => part.definite[own] === 0 && history.input[op] !== ABSENT);
    const inputs = Array.from(unknown, (op) => history.values.get(history.input[op]!));
    const leases = inputs.filter((input) => field(input, 'ttlMs') !== undefined);
    const owners = new Set(leases.map((input) => field(input, 'owner')));
    return leases.length - owners.size < minUnknownOfSameOwners
      ? undefined
      : likelyOrder.decide(subproblem, checkpoint);
  },
};
