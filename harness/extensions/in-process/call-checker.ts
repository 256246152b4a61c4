import { type AnyModel, checkLinearizability, type History } from '../../../checkers/index.ts';
import type { Call } from './call.ts';
import { asOperations, asTexts, historyOf } from './history.ts';
import type { Specification } from './specification.ts';

/** Checks whether some sequential order of the calls produces the same results. */
export interface CallChecker {
  /** Whether the model can express that a call blocks. */
  readonly supportsBlocking: boolean;
  /** With `waiting`, open calls are known to be blocked rather than indeterminate. */
  isLinearizable(calls: readonly Call[], waiting: boolean): Promise<boolean>;
  /** The results observed for a call in sequential executions, in any state. */
  answersTo(call: string): readonly string[];
}

/** Checks against an object whose methods are called sequentially. */
export function checkerForSpecification(specification: Specification): CallChecker {
  async function search(history: History): Promise<readonly number[] | undefined> {
    for (;;) {
      const order = orderOf(specification.model, history);
      if (order !== undefined || !(await specification.learn())) return order;
    }
  }
  return {
    supportsBlocking: true,
    answersTo: (call) => specification.answersTo(call),
    async isLinearizable(calls, waiting) {
      specification.register(calls);
      const history = historyOf(calls, asTexts, waiting);
      const answer = (operation: number) => {
        const { input, output } = history.operation(operation);
        return [input as string, output as string | undefined] as const;
      };
      const merged = specification.merging;
      const order = await search(history);
      if (!merged) return order !== undefined;
      if (specification.merging && order !== undefined && specification.produces(order.map(answer))) return true;
      // Merged states may have differed in hidden fields, so search again without merging.
      specification.merging = false;
      const legal = (await search(history)) !== undefined;
      specification.merging = order === undefined && !legal;
      return legal;
    },
  };
}

/** Checks against a faultline model, which cannot express blocking. */
export const checkerForModel = (model: AnyModel): CallChecker => ({
  supportsBlocking: false,
  answersTo: () => [],
  isLinearizable: async (calls) => orderOf(model, historyOf(calls, asOperations)) !== undefined,
});

/** Amounts to a few seconds of search. */
const stepLimit = 5_000_000;

/** Returns a linearization of the history, if there is one. */
function orderOf(model: AnyModel, history: History): readonly number[] | undefined {
  const options = { vacuous: 'pass', explain: 0, stepLimit, linearizations: true } as const;
  const { verdict, perKey } = checkLinearizability(model, history, options);
  if (verdict.kind === 'undecided') throw new Error(`these calls cannot be checked: ${verdict.why}`);
  return verdict.kind === 'pass'
    ? perKey.flatMap((key) => ('linearization' in key ? key.linearization : []))
    : undefined;
}
