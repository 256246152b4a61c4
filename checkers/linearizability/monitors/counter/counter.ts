import type { Decision, Procedure } from '../../procedure.ts';
import { intervalsOf } from '../intervals.ts';
import { CounterSweep } from './count.ts';
import { plainEvidence, prefixEvidence } from './evidence.ts';
import { orderByGaps } from './gap-search.ts';
import { tallyOf } from './tally.ts';

/**
 * Decides a monotonic counter on which every add either returned its new total or adds the same amount as all that did
 * not (see `CounterSweep` for the proof). Indeterminate adds count among the latter. If their amounts differ, choosing
 * which of them fill a gap is a subset-sum problem, so the monitor decides only histories that `orderByGaps` explains
 * or that contain a simple contradiction.
 *
 * O(n log p) for p concurrent operations.
 */
export const counterMonitor: Procedure = {
  name: 'counter',
  decide(subproblem, checkpoint): Decision | undefined {
    const tally = tallyOf(subproblem, checkpoint);
    if (tally === undefined) return undefined;
    const intervals = intervalsOf(subproblem.part);
    if (tally.mixed) {
      const plain = plainEvidence(subproblem, tally, intervals);
      const order = plain ? undefined : orderByGaps(subproblem.part, tally, intervals, checkpoint);
      return order === undefined ? plain : { kind: 'linearizable', order: () => Int32Array.from(order) };
    }
    const count = new CounterSweep(subproblem.part, tally, intervals);
    const stop = count.run(checkpoint);
    if (stop === undefined) return { kind: 'linearizable', order: () => Int32Array.from(count.order) };
    return plainEvidence(subproblem, tally, intervals) ?? prefixEvidence(subproblem, tally, intervals, stop);
  },
};
