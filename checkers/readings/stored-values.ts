import { Columns } from '../history/columns.ts';
import { ABSENT, type History, UNKNOWN } from '../history/history.ts';
import { canonical } from '../history/tables/values.ts';
import { withUnknownOutcomes } from './doubtful-operations.ts';
import { valueFoundBy, valueWrittenBy } from './register-values.ts';
import { initialValueOf, type ReadObject, type SecondReading, type Violation } from './second-reading.ts';

/**
 * Some clients complete a write with the form in which the server has stored it, such as with a version, and reads
 * return that form. The models use the value of the invocation, so all those reads would be violations.
 */
export function withoutStoredValues(
  history: History,
  violation: Violation,
  object: ReadObject,
): SecondReading | undefined {
  if (!(history instanceof Columns)) return undefined;
  const changed = isOfRegisters(history, object) ? writesWithOtherResponse(history) : [];
  if (changed.length === 0) return undefined;
  const ops = [...history.f.keys()];
  const onKey = (op: number, value: string | undefined): string => `${history.key[op]} ${value}`;
  const written = new Set(ops.map((op) => onKey(op, valueWrittenBy(history, op))));
  const needsNoWrite = new Set([undefined, 'null', canonical(initialValueOf(object))]);
  // The stored form of an indeterminate write is not in the file.
  const sources = [...changed, ...ops.filter((op) => history.outcome[op] === UNKNOWN)];
  const keys = new Set(sources.map((op) => history.key[op]));
  const doubtful = ops.filter((op) => {
    const value = valueFoundBy(history, op);
    return keys.has(history.key[op]) && !needsNoWrite.has(value) && !written.has(onKey(op, value));
  });
  const found = new Set(doubtful.map((op) => onKey(op, valueFoundBy(history, op))));
  const write = changed.find((op) => found.has(onKey(op, valueWrittenBy(history, op, history.output[op]))));
  if (write === undefined) return undefined;
  const cause =
    `the write at index ${history.index(write)} is invoked with ${valueWrittenBy(history, write)}, but completes with ` +
    `${valueWrittenBy(history, write, history.output[write])}, which is read later (record each value in one form)`;
  return withUnknownOutcomes(history, doubtful, cause, violation);
}

/** Without a model, as for session guarantees, a read that returns a list may be one of a set. */
function isOfRegisters({ names, f, output, values }: History, { model }: ReadObject): boolean {
  if (model !== undefined) return model.cell !== undefined;
  const read = names.find('read');
  const write = names.find('write');
  return f.every(
    (name, op) => name === write || (name === read && (output[op] === ABSENT || values.list(output[op]!) === ABSENT)),
  );
}

function writesWithOtherResponse({ names, f, input, output }: History): number[] {
  const writes = ['write', 'put', 'cas'].map((name) => names.find(name));
  const found: number[] = [];
  for (let op = 0; op < f.length; op++)
    if (output[op] !== input[op] && output[op] !== ABSENT && writes.includes(f[op]!)) found.push(op);
  return found;
}
