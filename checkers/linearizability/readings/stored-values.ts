import { Columns } from '../../history/columns.ts';
import { ABSENT, type History } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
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
  const changed = object.model?.cell === undefined ? [] : writesWithOtherResponse(history);
  if (changed.length === 0 || !(history instanceof Columns)) return undefined;
  const ops = [...history.f.keys()];
  const known = new Set(ops.map((op) => valueWrittenBy(history, op)));
  for (const value of [undefined, 'null', canonical(initialValueOf(object))]) known.add(value);
  const doubtful = ops.filter((op) => !known.has(valueFoundBy(history, op)));
  const found = new Set(doubtful.map((op) => valueFoundBy(history, op)));
  const write = changed.find((op) => found.has(valueWrittenBy(history, op, history.output)));
  if (write === undefined) return undefined;
  const cause =
    `the write at index ${history.index(write)} is invoked with ${valueWrittenBy(history, write)}, but completes with ` +
    `${valueWrittenBy(history, write, history.output)}, which is read later (record each value in one form)`;
  return withUnknownOutcomes(history, doubtful, cause, violation);
}

function writesWithOtherResponse({ names, f, input, output }: History): number[] {
  const writes = ['write', 'put', 'cas'].map((name) => names.find(name));
  const found: number[] = [];
  for (let op = 0; op < f.length; op++)
    if (output[op] !== input[op] && output[op] !== ABSENT && writes.includes(f[op]!)) found.push(op);
  return found;
}
