/** A field that is not read, such as `"swapped": false`, may say that an operation did not do what its type says. */
import { Columns } from '../../history/columns.ts';
import { isQuery } from '../../history/formats/operation-names.ts';
import { type History, UNKNOWN } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import { withUnknownOutcomes } from './doubtful-operations.ts';
import { valueFoundBy, valueWrittenBy } from './register-values.ts';
import { initialValueOf, type ReadObject, type SecondReading, type Violation } from './second-reading.ts';

/** What a client may record beside `"found": false`. */
const zeroValues: ReadonlySet<string> = new Set(['null', '""', '0', 'false', '[]']);

export function withoutFalseFields(
  history: History,
  violation: Violation,
  object: ReadObject,
): SecondReading | undefined {
  if (!(history instanceof Columns) || history.rare.falseFields.isEmpty) return undefined;
  const doubtful = doubtfulOperations(history, initialValueOf(object));
  const example = doubtful.find((op) => violation.operations.includes(history.index(op))) ?? doubtful[0];
  if (example === undefined) return undefined;
  const field = `${nameOf(history, example)}.${history.falseFields(example)?.[0]}`;
  const cause =
    `the ${nameOf(history, example)} at index ${history.index(example)} has false in a field that is not read ` +
    `(use faultline check FILE --model NAME --map-error '${field.replaceAll("'", "'\\''")}=MEANING', ` +
    'or in a program the read option errors: absent if the key is missing, fail if the operation had no effect, ' +
    'info if its outcome is unknown, or ok if the field says nothing about that)';
  return withUnknownOutcomes(history, doubtful, cause, violation);
}

/**
 * Fields are unrelated if they are false in an operation of the same name that had an effect. So are those that are false
 * in all responses, except that every compare-and-set of a short history can have failed.
 */
function doubtfulOperations(history: Columns, initial: Value): number[] {
  const completed = [...history.f.keys()].filter((op) => history.outcome[op] !== UNKNOWN);
  const fieldsOf = (op: number): string | undefined => history.falseFields(op)?.join();
  const isMiss = (op: number): boolean => isRead(history, op) && zeroValues.has(valueFoundBy(history, op) ?? '');
  const isConstant = new Set(completed.map(fieldsOf)).size === 1 && !completed.every(isMiss);
  const flagged = completed.filter((op) => (isConstant ? nameOf(history, op) === 'cas' : fieldsOf(op) !== undefined));
  const hadEffect = effectsIn(history, initial);
  const groups = Map.groupBy(flagged, (op) => `${history.f[op]} ${fieldsOf(op)}`);
  return [...groups.values()].filter((group) => !group.some(hadEffect)).flat();
}

const nameOf = ({ names, f }: History, op: number): string => names.get(f[op]!);

const isRead = (history: History, op: number): boolean => isQuery(nameOf(history, op));

/** Matches a read of elements or of a written value, and an update whose value was read and has no other source. */
function effectsIn(history: Columns, initial: Value): (op: number) => boolean {
  const ops = [...history.f.keys()];
  const { reads = [], updates = [] } = Object.groupBy(ops, (op) => (isRead(history, op) ? 'reads' : 'updates'));
  const plain = updates.filter((op) => history.falseFields(op) === undefined);
  const written = new Set(updates.map((op) => valueWrittenBy(history, op)));
  const otherSources = new Set([canonical(initial), ...plain.map((op) => valueWrittenBy(history, op))]);
  const read = new Set(reads.map((op) => valueFoundBy(history, op)));
  // Any other update, such as an `add`, can produce a value that it does not name.
  const isRegister = updates.every((op) => /^(?:write|put|cas|delete)$/.test(nameOf(history, op)));
  return (op) => {
    const value = isRead(history, op) ? valueFoundBy(history, op) : valueWrittenBy(history, op);
    if (value === undefined || zeroValues.has(value)) return false;
    if (isRead(history, op)) return written.has(value) || value.startsWith('[');
    return isRegister && read.has(value) && !otherSources.has(value);
  };
}
