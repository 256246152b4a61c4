/** Distinguishes a harmless difference in a response from a second winner, where the data is as after a serial order. */

import type { Baseline } from './baseline.ts';
import { sessionColumnOf, withoutReportedTimesOfChange } from './bookkeeping.ts';
import { itemOfResponse, itemOfRow, leavesOf, partsOf } from './items.ts';
import { isAmong, isRead, nameOf, type Outcome, type RowChange, type SerialOutcome } from './outcome.ts';
import { Tokenizer } from './tokens.ts';
import type { Tolerances } from './tolerances.ts';

const wordsIn = (text: string): string[] => text.match(/[\w@.-]+/g) ?? [];

/** Whether the request wrote to a table or key from which a row is now gone. */
export const hasRemovedRow = (outcome: Outcome, request: number): boolean => removedRows(outcome, request).length > 0;

/**
 * Whether the request asked to remove something, and got only an acknowledgement or the row that it named. Otherwise it
 * has been given something, as for a one-time code that is deleted when it is used.
 */
export function isPlainRemoval(outcome: Outcome, request: number, { generated, tolerances }: Baseline): boolean {
  const response = outcome.responses[request]!;
  const { kind, request: sent = '' } = response;
  const phrases = sent.match(/[\w-]+(\/close)?/gi) ?? [];
  if (kind !== 'ok' || !phrases.some((phrase) => tolerances.matches('removal', phrase))) return false;
  const isRequestToken = (name: string): boolean => tolerances.matches('request-token', name);

  const removed = removedRows(outcome, request);
  const named = new Set(wordsIn(sent));
  const ofRows = new Set(
    removed.flatMap((change) => leavesOf(itemOfRow(change, change.before!))).map(({ value }) => String(value)),
  );
  const leaves = leavesOf(itemOfResponse(response, request));
  const isEcho = leaves.some(({ value }) => wordsIn(String(value)).some((word) => named.has(word) && ofRows.has(word)));
  // A response may have a column in another format, such as an interval in seconds.
  const columns = new Set(removed.flatMap(({ before }) => Object.keys(before!)));
  return leaves.every(({ location, value }) => {
    if (value === null || value === '' || typeof value === 'boolean' || named.has(String(value))) return true;
    if (isEcho && columns.has(location.split('.').at(-1)!)) return true;
    if (ofRows.has(String(value))) return isEcho;
    if (typeof value === 'number')
      return [0, removed.length, 1, response.status].includes(value) || generated.clocks.has(location);
    if (!generated.renamed.has(location) || isRequestToken(location)) return true;
    // Every page with a form has a new token against request forgery.
    const rest = value.replaceAll(/<(input|meta) [^<>]*>/gi, (tag) => (wordsIn(tag).some(isRequestToken) ? '' : tag));
    const tokens = new Tokenizer(outcome).tokensOf(rest);
    return rest !== value && !tokens.some(({ kind, text }) => kind === 'word' && generated.has(location, text));
  });
}

/** In a table without a key, an update appears as a removed row and a new one. */
function removedRows({ changes, responses }: Outcome, request: number): RowChange[] {
  const written = changes.filter((change) => isAmong(change, responses[request]!.writes));
  return [...Map.groupBy(written, nameOf).values()].flatMap((own) => {
    const removed = own.filter(({ after }) => after === undefined);
    return removed.length > own.filter(({ before }) => before === undefined).length ? removed : [];
  });
}

/** Whether the request changed data, other than what a read may change. */
export function hasActed(outcome: Outcome, request: number, { tolerances }: Baseline): boolean {
  const response = outcome.responses[request]!;
  const written = outcome.changes.filter((change) => isAmong(change, response.writes));
  const isCached = ({ table, after }: RowChange): boolean => tolerances.has('cache') && !table && after !== undefined;
  // A page removes the flash message that it shows.
  const isSession = (change: RowChange): boolean => sessionColumnOf(change, tolerances) !== undefined;
  return written.length > 0 && !(isRead(response) && (written.every(isCached) || written.every(isSession)));
}

/**
 * Whether a request, whose response differs from that in `serial`, has acted although it has no effect there. That does
 * not depend on the status with which the application refuses.
 */
export function isSecondWinner(outcome: Outcome, serial: SerialOutcome, request: number, baseline: Baseline): boolean {
  const { latest, tolerances } = baseline;
  if (!hasActed(outcome, request, baseline)) return false;
  if (writesMore(outcome, serial, request)) return true;
  // Its token differs only in that another request has replaced it, where a serial order hands out the same one.
  if (!baseline.compareResponses(outcome, serial, [request]))
    return serial.order.some((at) => writesMore(outcome, serial, at));
  const [found, expected] = [outcome, serial].map((one) => withoutReportedTimesOfChange(one, tolerances));
  if (!baseline.compareResponses(found!, expected!, [request])) return false;

  if (!latest.some((one) => one.order[0] === request && !baseline.compareResponses(outcome, one, [request])))
    return false;
  const rest = `${serial.order.filter((other) => other !== request)}`;
  const hasNoEffect = latest.some((one) => `${one.order}` === rest && !baseline.compare(serial, one, { requests: [] }));
  return hasNoEffect || isDeniedIn(serial, outcome, request, baseline);
}

/** Whether the request changed a table or key that it does not write in `serial`. */
const writesMore = (outcome: Outcome, serial: Outcome, request: number): boolean =>
  outcome.changes.some(
    (change) =>
      isAmong(change, outcome.responses[request]!.writes) && !isAmong(change, serial.responses[request]?.writes),
  );

/**
 * Whether `serial` answers with a `false`, a 0 or a word, where the outcome has the answer that another request got too.
 * A value that the requests stored is only a newer view of the data.
 */
function isDeniedIn(serial: SerialOutcome, outcome: Outcome, request: number, baseline: Baseline): boolean {
  const stored = new Set(
    serial.changes.flatMap(({ before, after = {} }) =>
      Object.entries(after).flatMap(([column, value]) => (value === before?.[column] ? [] : [value])),
    ),
  );
  const valuesOf = ({ responses }: Outcome, at: number) =>
    new Map(
      partsOf(itemOfResponse(responses[at]!, at), baseline.ignored)[0]!.leaves.map(({ location, value }) => [
        location,
        value,
      ]),
    );
  const expected = valuesOf(serial, request);
  const found = valuesOf(outcome, request);
  const ofWinner = valuesOf(serial, serial.order[0]!);
  return baseline.compareResponses(outcome, serial, [request])!.fields.some((field) => {
    const denial = expected.get(field);
    const isShared = found.get(field) === ofWinner.get(field) || baseline.generated.renamed.has(field);
    return found.get(field) && isShared && !stored.has(denial!) && (!denial || /^\D{1,40}$/.test(String(denial)));
  });
}

/** The cookies, such as a login, that the request got for a write that it does not make in `serial`. */
export function gainedCookies(outcome: Outcome, serial: Outcome, request: number, tolerances: Tolerances): string[] {
  const { kind, cookies = [] } = outcome.responses[request] ?? {};
  const expected = serial.responses[request];
  if (kind !== 'ok' || !expected || request === outcome.faulted || !writesMore(outcome, serial, request)) return [];
  return cookies
    .filter((name) => !expected.cookies?.includes(name))
    .filter((name) => !tolerances.matches('request-token', name) && !tolerances.matches('flash-cookie', name));
}
