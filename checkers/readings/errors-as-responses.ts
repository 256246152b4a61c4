import type { History } from '../history/history.ts';
import { dependsOnErrors, unclearErrors } from '../history/unclear-errors.ts';
import { undecided } from '../verdict.ts';
import { initialValueOf, type ReadObject, type SecondReading } from './second-reading.ts';

/** The further history that a pass must hold for, if the file has unclear errors. A missing key reads as it does initially. */
export function errorsAsResponses(history: History, object: ReadObject): SecondReading | undefined {
  const errors = unclearErrors.get(history);
  if (errors === undefined) return undefined;
  return {
    history: errors.asResponses(initialValueOf(object)),
    doubtOfKey: 'it may depend on the meaning of an error',
    doubtOf: (second) => (second.kind === 'pass' ? undefined : undecided(dependsOnErrors(errors, second.why))),
  };
}
