import { Columns } from '../history/columns.ts';
import type { History } from '../history/history.ts';
import { omittedValuesWarning } from '../history/omitted-values.ts';
import { withUnknownOutcomes } from './doubtful-operations.ts';
import { valueFoundBy } from './register-values.ts';
import { initialValueOf, type ReadObject, type SecondReading, type Violation } from './second-reading.ts';

const cause = 'a read without a Value may have found the initial value (record the Value of each read)';

/** The reader takes an omitted value as null, because it does not know that the object starts as 0 or "". */
export function withoutOmittedValues(
  history: History,
  violation: Violation,
  object: ReadObject,
): SecondReading | undefined {
  const initial = initialValueOf(object);
  const hasOmitted = history.warnings?.some(({ what }) => what === omittedValuesWarning.what);
  if (!hasOmitted || !(history instanceof Columns) || (initial !== 0 && initial !== '')) return undefined;
  const doubtful = [...history.f.keys()].filter((op) => valueFoundBy(history, op) === 'null');
  return withUnknownOutcomes(history, doubtful, cause, violation);
}
