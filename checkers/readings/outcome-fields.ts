/** Finds the values of unread fields that may say that an operation did not do what its type says. */
import type { Columns } from '../history/columns.ts';
import { isQuery } from '../history/formats/operation-names.ts';
import { OK } from '../history/history.ts';
import type { Flag, Value } from '../history/operation.ts';
import { saysApplied } from '../history/placeholders.ts';
import { canonical } from '../history/tables/values.ts';
import { maxOutcomeValues } from '../history/unread-fields.ts';
import { valueFoundBy, valueWrittenBy } from './register-values.ts';

/** The `ok` operations of one name that have the same value in one field. */
export interface Group {
  readonly name: string;
  readonly field: string;
  readonly value: Flag;
  readonly ops: number[];
  /** The number of `ok` operations with this name. */
  readonly outOf: number;
}

/** What a client may record beside `"found": false`. */
const zeroValues: ReadonlySet<string> = new Set(['null', '""', '0', 'false', '[]']);

/** As with the statuses 200 and 201. A field with more values that go with an effect is unrelated. */
const maxSuccessValues = 2;
/** Any value is doubtful if this many operations have it, and none of them shows an effect while others do. */
const minOpsWithoutEffect = 3;

/** A request with such an HTTP status may or may not have taken effect. */
export const isServerError = (value: Flag): boolean => Number(value) >= 500 && Number(value) < 600;

const isClientError = (value: Flag): boolean => /^4\d\d(?:$| )/.test(String(value));

/** No rows, or a word. Names of nodes and ids have digits, and latencies are positive. */
function looksLikeRefusal(value: Flag): boolean {
  if (typeof value === 'boolean') return true;
  return /\d/.test(String(value)) ? Number(value) <= 0 : !saysApplied(value);
}

/** The other responses lack the field, or have 0 where this one has a large number, such as MySQL's 1062. */
function looksLikeErrorCode({ value, outOf }: Group, siblings: readonly Group[]): boolean {
  if (siblings.flatMap(({ ops }) => ops).length < outOf) return true;
  return Number(value) >= 100 && siblings.some((other) => Number(other.value) === 0);
}

/** A failed operation is in no group, because its type already says that it had no effect. */
export function doubtfulGroups(history: Columns, initial: Value): Group[] {
  const completed = [...history.f.keys()].filter((op) => history.outcome[op] === OK);
  const hadEffect = effectsIn(history, initial);
  const foundBy = (op: number): string => valueFoundBy(history, op) ?? '';
  return [...Map.groupBy(groupsOf(history, completed), ({ field }) => field).values()].flatMap((groups) => {
    const effective = groups.filter(hadEffect);
    // Go writes zero values into the responses of all operations, so they mean something only within one name.
    const isSuccess = (group: Group): boolean =>
      effective.some(({ name, value }) => value === group.value && (name === group.name || Boolean(value)));
    const values = new Set(groups.map(({ value }) => value));
    const count = groups.flatMap(({ ops }) => ops).length;
    const isEverywhere = values.size === 1 && count === completed.length;
    // A count of rows varies among queries, and still holds the outcome of updates.
    const ofUpdates = groups.filter(({ name }) => !isQuery(name));
    const areOutcomes = { query: mayBeOutcomes(groups, count), update: mayBeOutcomes(ofUpdates, count) };
    return groups.filter((group) => {
      const { name, value, ops, outOf } = group;
      const isOutcome = areOutcomes[isQuery(name) ? 'query' : 'update'];
      const isMiss = isQuery(name) && ops.every((op) => zeroValues.has(foundBy(op)));
      if (isOutcome && !isEverywhere && isServerError(value)) return isMiss || !isQuery(name);
      if (isSuccess(group)) return false;
      // Every compare-and-set of a short history can have failed, and every read can have missed.
      if (value === false) return !isEverywhere || name === 'cas' || (isMiss && groups.length === 1);
      if (!isOutcome || (isQuery(name) && !isMiss)) return false;
      const siblings = groups.filter((other) => other.name === name);
      const successes = siblings.filter(isSuccess).length;
      const standsOut = ops.length >= minOpsWithoutEffect && successes > 0;
      const isSuspect =
        successes <= maxSuccessValues && (standsOut || looksLikeRefusal(value) || looksLikeErrorCode(group, siblings));
      if (!isSuspect && !isClientError(value)) return false;
      if (ops.length < outOf) return true;
      if (isMiss) return !isEverywhere && foundBy(ops[0]!) !== 'null';
      return name === 'cas' ? !isEverywhere : typeof value === 'number' && values.size > 1;
    });
  });
}

/** Outcomes are few, have no fractions and, unless there are only a handful, repeat. `count` is that of the responses. */
function mayBeOutcomes(groups: readonly Group[], count: number): boolean {
  const values = [...new Set(groups.map(({ value }) => value))];
  const limit = Math.min(maxOutcomeValues, Math.max(maxOutcomeValues / 2, count / 2));
  return values.length <= limit && values.every((value) => typeof value !== 'number' || Number.isInteger(value));
}

function groupsOf(history: Columns, completed: readonly number[]): Iterable<Group> {
  const groups = new Map<string, Group>();
  for (const [name, ofName] of Map.groupBy(completed, (op) => nameOf(history, op)))
    for (const op of ofName)
      for (const [field, value] of Object.entries(history.unreadFields(op) ?? {})) {
        const id = JSON.stringify([name, field, value]);
        if (!groups.has(id)) groups.set(id, { name, field, value, ops: [], outOf: ofName.length });
        groups.get(id)!.ops.push(op);
      }
  return groups.values();
}

const nameOf = ({ names, f }: Columns, op: number): string => names.get(f[op]!);

/** Matches a group with a read that found something, or with the only sources of a value that was read. */
function effectsIn(history: Columns, initial: Value): (group: Group) => boolean {
  const { reads = [], updates = [] } = Object.groupBy(history.f.keys(), (op) =>
    isQuery(nameOf(history, op)) ? 'reads' : 'updates',
  );
  const sources = Map.groupBy(updates, (op) => valueWrittenBy(history, op));
  const read = new Set(reads.map((op) => valueFoundBy(history, op)));
  const isTelling = (value: string | undefined): value is string => value !== undefined && !zeroValues.has(value);
  // Any other update, such as an `add`, can produce a value that it does not name.
  const isRegister = updates.every((op) => /^(?:write|put|cas|delete)$/.test(nameOf(history, op)));
  return ({ name, field, value: flag, ops }) => {
    if (isQuery(name))
      return ops
        .map((op) => valueFoundBy(history, op))
        .some((value) => isTelling(value) && (flag !== false || sources.has(value) || value.startsWith('[')));
    const isMember = (op: number): boolean => history.unreadFields(op)?.[field] === flag;
    const written = isRegister ? new Set(ops.map((op) => valueWrittenBy(history, op))) : [];
    return [...written].some(
      (value) =>
        isTelling(value) && value !== canonical(initial) && read.has(value) && sources.get(value)!.every(isMember),
    );
  };
}
