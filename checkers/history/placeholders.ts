import { eventTypeOf, normalizedName } from './formats/operation-names.ts';
import type { Value } from './operation.ts';

/** How languages, shells and spreadsheets print "no value": Go's `<nil>`, R's `NA`, redis-cli's `(nil)`, `#N/A`. */
const placeholder =
  /^(?:[-–—?∅␀]+|[<([:#\\]?(?:nil|null|none|n\/?a|n\.a\.|na[nt]|undef(?:ined)?|nothing|no value|missing|absent|empty|blank|unset|not ?found)[>)\]]?|\\N|Optional\.empty|%!\w\(<nil>\))$/i;

/** Whether a text may stand for null. It may also be a real value, which only the rest of the history can show. */
export const isPlaceholder = (text: string): boolean => text.length <= 16 && placeholder.test(text);

const successWords = new Set('true t yes y ack acked acknowledged applied stored committed'.split(' '));
const failureWords = new Set('false f no n notapplied notstored'.split(' '));

/** Whether a result says that the operation applied, or that it did not; `undefined` if it says neither. */
export function saysApplied(result: Value): boolean | undefined {
  if (typeof result === 'boolean') return result;
  if (typeof result !== 'string') return undefined;
  const word = normalizedName(result);
  if (successWords.has(word) || eventTypeOf(word) === 'ok') return true;
  return failureWords.has(word) || eventTypeOf(word) === 'fail' ? false : undefined;
}

/** Whether the content of an error field says that there was no error. */
export function isNoError(error: Value): boolean {
  if (typeof error !== 'string') return !error;
  const text = error.trim();
  // These are placeholders among values, but errors here.
  if (/missing|absent|empty|found|\?/i.test(text)) return false;
  return (
    /^(?:|0(?:\.0+)?|f|false|no?|no[ _-]?err(?:or)?s?|""|''|\[\])$/i.test(text) ||
    isPlaceholder(text) ||
    eventTypeOf(text) === 'ok'
  );
}

/** Whether a text is recognizably about a failure, rather than an unknown way to write "no error". */
export const describesError = (text: string): boolean =>
  /err|fail|time|deadline|refus|reset|clos|broken|unavail|unreach|unknown|indeterm|abort|cancel|exce|lost|crash|leader|conflict|denied|reject|conn|eof|^(?:true|t|yes|[45]\d\d)$/i.test(
    text,
  );
