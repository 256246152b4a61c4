/** Recognizes logs, sessions and times of change. */
import { isFields, itemOfResponse, itemOfRow, leavesOf } from './items.ts';
import { type Data, type Fields, idsOf, isAmong, nameOf, type Outcome, type RowChange } from './outcome.ts';
import { Tokenizer } from './tokens.ts';
import type { Tolerances } from './tolerances.ts';

const sessionColumns = ['sess', 'data', 'payload', 'session_data'];

const slackMs = 1000;
/** The offsets of all time zones are multiples of this. */
const zoneStepMs = 15 * 60_000;
const maxZoneMs = 14 * 3_600_000;

function isCurrentTime(value: Data, outcome: Outcome): boolean {
  const { startMs, endMs } = outcome;
  const ms = new Tokenizer({ ...outcome, changes: [] }).tokensOf(String(value))[0]?.ms;
  if (ms === undefined) return false;
  const zoneMs = Math.round((ms - startMs) / zoneStepMs) * zoneStepMs;
  return Math.abs(zoneMs) <= maxZoneMs && ms - zoneMs >= startMs - slackMs && ms - zoneMs <= endMs + slackMs;
}

/** Undoes the changes of columns such as `updated_at` that were set to the time of the execution. */
export function withoutTimesOfChange(outcome: Outcome, tolerances: Tolerances): Outcome {
  function undo(change: RowChange): RowChange {
    const { before, after } = change;
    if (after === undefined) return change;
    const columns = Object.keys(after).filter(
      (name) => tolerances.matches('time-of-change', name) && isCurrentTime(after[name]!, outcome),
    );
    const oldValues = Object.fromEntries(columns.map((name) => [name, before?.[name] ?? null]));
    return { ...change, after: { ...after, ...oldValues } };
  }
  return { ...outcome, changes: outcome.changes.map(undo) };
}

/** Removes the times in fields such as `updated_at` from the responses. */
export function withoutReportedTimesOfChange(outcome: Outcome, tolerances: Tolerances): Outcome {
  const tokenizer = new Tokenizer(outcome);
  const isTime = (value: Data): boolean => !isFields(value) && tokenizer.tokensOf(String(value))[0]?.kind === 'time';
  function strip(value: Data): Data {
    if (Array.isArray(value)) return value.map(strip);
    if (!isFields(value)) return value;
    const kept = Object.entries(value).filter(
      ([name, field]) => !(tolerances.matches('time-of-change', name) && isTime(field)),
    );
    return Object.fromEntries(kept.map(([name, field]) => [name, strip(field)]));
  }
  return { ...outcome, responses: outcome.responses.map((one) => one && { ...one, body: strip(one.body) }) };
}

/**
 * The names of the tables that are only appended to, that no known request reads, and whose new ids occur in no
 * response and no other table.
 */
export function logsIn(outcomes: readonly Outcome[], knownReads: readonly string[], tolerances: Tolerances): string[] {
  const reads = [...knownReads, ...outcomes.flatMap(({ responses }) => responses.flatMap((one) => one?.reads ?? []))];
  const byName = Map.groupBy(
    outcomes.flatMap(({ changes }) => changes),
    nameOf,
  );
  const isUnreadEntry = (change: RowChange): boolean => change.before === undefined && !isAmong(change, reads);
  const isLog = (name: string, changes: readonly RowChange[]): boolean =>
    changes.every(isUnreadEntry) &&
    !outcomes.some((outcome) => isReferenced(name, outcome)) &&
    tolerances.matches('log', changes[0]!.table ?? '');
  return [...byName].flatMap(([name, changes]) => (isLog(name, changes) ? name : []));
}

function isReferenced(name: string, { changes, responses }: Outcome): boolean {
  const ids = new Set(idsOf({ changes: changes.filter((change) => nameOf(change) === name) }));
  const others = [
    ...changes.flatMap((change) => (change.after && nameOf(change) !== name ? [itemOfRow(change, change.after)] : [])),
    ...responses.flatMap((response, at) => (response ? [itemOfResponse(response, at)] : [])),
  ];
  return others
    .flatMap((item) => leavesOf(item))
    .some(({ value }) =>
      String(value)
        .split(/\W+/)
        .some((word) => ids.has(word)),
    );
}

/** Frameworks load and save a session whole, so concurrent requests overwrite each other's flash messages. */
export function withoutSessionContent(outcome: Outcome, tolerances: Tolerances): Outcome {
  function undo(change: RowChange): RowChange {
    const column = sessionColumnOf(change, tolerances);
    return column === undefined ? change : { ...change, after: { ...change.after, [column]: change.before![column]! } };
  }
  return { ...outcome, changes: outcome.changes.map(undo) };
}

/** The column with the serialized content, if the change updates a session. */
export function sessionColumnOf({ table = '', before, after }: RowChange, tolerances: Tolerances): string | undefined {
  if (before === undefined || after === undefined || !tolerances.matches('session', table)) return undefined;
  return sessionColumns.find((column) => isSerialized(after, column));
}

function isSerialized(row: Fields, column: string): boolean {
  const value = row[column];
  return typeof value === 'string' ? /^\{|^\S{24}/.test(value) : typeof value === 'object' && value !== null;
}
