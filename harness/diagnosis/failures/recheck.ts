import type { History } from '../../../checkers/history/history.ts';
import { registerAnomalies } from '../../../checkers/linearizability/affected/affected.ts';
import type { AnyModel } from '../../../checkers/models/model.ts';
import { models } from '../../../checkers/models/models.ts';
import { properties } from '../../../checkers/properties/catalogue.ts';
import { fieldsOf } from './fields.ts';

/** A checker of linearizability is named after its model. */
export const linearizablePrefix = 'linearizable ';

/** The built-in model of the checker with this name. */
export const modelOf = (checker: string): AnyModel | undefined =>
  checker.startsWith(linearizablePrefix) ? models.get(checker.slice(linearizablePrefix.length)) : undefined;

/** All properties take linear time, or nearly. */
export const recheckLimits = {
  timeMs: 1,
  memoryBytes: 2 * 2 ** 30,
  now: () => 0,
  affectedMax: Number.POSITIVE_INFINITY,
};

/**
 * Reruns a checker to list all affected operations by kind of violation (`checkers/affected.ts`). This is needed for
 * verdicts that list only the first few, or none. Empty if it would take a search.
 */
export function recheckAffected(checker: string, history: History): Readonly<Record<string, unknown>> {
  const model = modelOf(checker);
  if (model !== undefined) return registerAnomalies(model, history);
  const property = properties.get(checker);
  // The strictest variant reports every kind of violation.
  const strictest = property?.create(property.takes.includes('linearizable') ? { linearizable: true } : {});
  return fieldsOf(strictest?.check(history, recheckLimits).details?.affected);
}
