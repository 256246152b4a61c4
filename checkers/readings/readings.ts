import type { History } from '../history/history.ts';
import type { Verdict } from '../verdict.ts';
import { errorsAsResponses } from './errors-as-responses.ts';
import { withoutOmittedValues } from './omitted-values.ts';
import { pairsAsKeys } from './pairs-as-keys.ts';
import type { ReadObject, SecondReading } from './second-reading.ts';
import { withoutStoredValues } from './stored-values.ts';
import { withoutUnreadFields } from './unread-fields.ts';

/** The reading of the file that could change this verdict, if there is one. */
export function otherReadingOf(history: History, verdict: Verdict, object: ReadObject = {}): SecondReading | undefined {
  if (verdict.kind === 'pass') return errorsAsResponses(history, object);
  if (verdict.kind !== 'violation') return undefined;
  return (
    withoutOmittedValues(history, verdict, object) ??
    pairsAsKeys(history, verdict) ??
    withoutStoredValues(history, verdict, object) ??
    withoutUnreadFields(history, verdict, object)
  );
}
