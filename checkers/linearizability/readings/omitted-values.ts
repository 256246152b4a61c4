import { Columns } from '../../history/columns.ts';
import type { History } from '../../history/history.ts';
import { omittedValuesWarning } from '../../history/omitted-values.ts';
import { initialValueOf, type ReadObject, type SecondReading } from './second-reading.ts';

/** The reader takes an omitted value as null, because it does not know that the object starts as 0 or "". */
export function omittedAsInitial(history: History, object: ReadObject): SecondReading | undefined {
  const initial = initialValueOf(object);
  const hasOmitted = history.warnings?.some(({ what }) => what === omittedValuesWarning.what);
  if (!hasOmitted || !(history instanceof Columns) || (initial !== 0 && initial !== '')) return undefined;
  const nil = history.values.find(null);
  const zero = history.values.intern(initial);
  return {
    history: history.with({ output: history.output.map((id) => (id === nil ? zero : id)) }),
    doubtOfKey: 'it may depend on the meaning of an omitted value',
    doubtOf: (second) => second,
  };
}
