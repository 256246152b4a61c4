/** A field that is not read, such as `"swapped": false`, may say that an operation did not do what its type says. */
import { Columns } from '../../history/columns.ts';
import { isQuery } from '../../history/formats/operation-names.ts';
import { type History, UNKNOWN } from '../../history/history.ts';
import { withUnknownOutcomes } from './doubtful-operations.ts';
import { valueFoundBy, valueWrittenBy } from './register-values.ts';
import type { SecondReading, Violation } from './second-reading.ts';

/** What a client may record beside `"found": false`. */
const zeroValues: ReadonlySet<string> = new Set(['null', '""', '0', 'false']);

export function withoutFalseFields(history: History, violation: Violation): SecondReading | undefined {
  if (!(history instanceof Columns) || history.rare.falseFields.isEmpty) return undefined;
  const doubtful = doubtfulOperations(history);
  const example = doubtful.find((op) => violation.operations.includes(history.index(op))) ?? doubtful[0];
  if (example === undefined) return undefined;
  const [field = ''] = history.falseFields(example) ?? [];
  const cause =
    `the ${history.operation(example).f} at index ${history.index(example)} has false in a field that is not read ` +
    `(use faultline check FILE --model NAME --map-error '${field.replaceAll("'", "'\\''")}=MEANING', ` +
    'or in a program the read option errors: absent if the key is missing, fail if the operation had no effect, ' +
    'info if its outcome is unknown, or ok if the field says nothing about that)';
  return withUnknownOutcomes(history, doubtful, cause, violation);
}

/** Fields are unrelated if they are false whatever the operation, or in one of the same name that had an effect. */
function doubtfulOperations(history: Columns): number[] {
  const completed = [...history.f.keys()].filter((op) => history.outcome[op] !== UNKNOWN);
  const fieldsOf = (op: number): string | undefined => history.falseFields(op)?.join();
  const flagged = completed.filter((op) => fieldsOf(op) !== undefined);
  const hasSeveralNames = new Set(completed.map((op) => history.f[op])).size > 1;
  if (hasSeveralNames && new Set(completed.map(fieldsOf)).size === 1) return [];
  const hadEffect = effectsIn(history);
  const groups = Map.groupBy(flagged, (op) => `${history.f[op]} ${fieldsOf(op)}`);
  return [...groups.values()].filter((group) => !group.some(hadEffect)).flat();
}

/** Matches a read of a written value, and an update whose value was read and has no other source. */
function effectsIn(history: Columns): (op: number) => boolean {
  const ops = [...history.f.keys()];
  const plain = ops.filter((op) => history.falseFields(op) === undefined);
  const isRead = (op: number): boolean => isQuery(history.names.get(history.f[op]!));
  const written = new Set(ops.map((op) => valueWrittenBy(history, op)));
  const writtenPlainly = new Set(plain.map((op) => valueWrittenBy(history, op)));
  const read = new Set(ops.filter(isRead).map((op) => valueFoundBy(history, op)));
  return (op) => {
    const value = isRead(op) ? valueFoundBy(history, op) : valueWrittenBy(history, op);
    if (value === undefined || zeroValues.has(value)) return false;
    return isRead(op) ? written.has(value) : read.has(value) && !writtenPlainly.has(value);
  };
}
