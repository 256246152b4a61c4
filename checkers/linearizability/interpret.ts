import { Columns } from '../history/columns.ts';
import { ABSENT, FAILED, type History, NEVER, OK, UNKNOWN } from '../history/history.ts';
import { misspelledName } from '../history/misspelling.ts';
import { saysApplied } from '../history/placeholders.ts';
import { ValueTable } from '../history/tables/values.ts';
import { type AnyModel, partOf, type Refusal, refused } from '../models/model.ts';
import { meaningOfResult, type ResultRole, resultRoleOf } from '../models/results.ts';
import { field, show } from '../models/value.ts';
import type { LinearizabilityOptions } from './options.ts';
import { inputOf, recorded, refusalMessage } from './search/recorded.ts';

/** A history as the procedures must see it. */
export interface Interpreted {
  /** The same operations under the same numbers. */
  readonly history: History;
  /** Why the history cannot pass. A violation still holds, because the operations in doubt are indeterminate. */
  readonly doubt: Refusal | undefined;
}

/**
 * Applies the responses that the models do not look at. An `ok` whose result says that it did not apply becomes a
 * failure, and one whose response is unclear becomes indeterminate. Doing this once, on the columns, keeps the search
 * and all fast procedures in agreement. O(operations); copies nothing if no operation is affected.
 */
export function interpret(model: AnyModel, history: History): Interpreted {
  const { names, outcome, f, input, output, result } = history;
  const roles = Array.from({ length: names.size }, (_, id) => resultRoleOf(model, names.get(id)));
  const nil = history.values.find(null);
  let copy: History | undefined;
  let doubt: Refusal | undefined;
  const changed = (): History => (copy ??= withOwnOutcomes(history));
  const markUnclear = (op: number, why: string): void => {
    doubt ??= refused(refusalMessage(history, op, why));
    changed().outcome[op] = UNKNOWN;
    changed().completedAt[op] = NEVER;
    changed().completedNs[op] = Number.POSITIVE_INFINITY;
  };
  for (let op = 0; op < outcome.length; op++) {
    const role = roles[f[op]!];
    if (role === undefined || outcome[op] !== OK) continue;
    if (result[op] !== ABSENT && role !== 'own') {
      const meaning = meaningOfResult(history, op, role);
      if (meaning === 'applied') changed().result[op] = ABSENT;
      else if (meaning === 'not applied') changed().outcome[op] = FAILED;
      else if (meaning === 'unclear')
        markUnclear(op, `the result ${show(history.values.get(result[op]!))} is unclear: ${expectedResult(role)}`);
    }
    if (role === 'none' || output[op] === ABSENT || output[op] === inputOf(history, op)) continue;
    // The `ok` of an update has a value other than its argument.
    const response = history.values.get(output[op]!);
    if (result[op] === ABSENT && saysApplied(response) === false)
      markUnclear(
        op,
        `the value ${show(response)} of an ok is unclear: to say that it did not apply, set result to false`,
      );
    else if (role === 'status' && nil !== ABSENT && input[op] === nil && saysApplied(response) === undefined) {
      markUnclear(op, `the value of an update is null in its invocation, but ${show(response)} in its ok`);
      // Without an argument the model refuses the operation, which may then have written anything.
      changed().input[op] = ABSENT;
    }
  }
  return { history: partitioned(model, copy ?? history), doubt: doubt ?? untimedLease(model, history) };
}

function partitioned({ [partOf]: nameOf }: AnyModel, history: History): History {
  if (nameOf === undefined) return history;
  const keys = new ValueTable();
  for (let id = 0; id < history.keys.size; id++) keys.intern(history.keys.get(id));
  const part = history.key.map((_, op) => keys.intern(nameOf(recorded(history, op, UNKNOWN))));
  return withColumns(history, { keys, part });
}

const withColumns = (history: History, own: Partial<History>): History =>
  history instanceof Columns ? history.with(own) : { ...history, ...own };

function expectedResult(role: ResultRole): string {
  if (role === 'none') return 'the response to a query belongs in value, and a failed query has the type fail';
  return role === 'total'
    ? 'expected the new total, true or false'
    : 'expected true (it applied) or false (it did not)';
}

/** A copy of the history whose inputs, results and outcomes can be changed. */
export function withOwnOutcomes(history: History): History {
  const { input, result, outcome, completedAt, completedNs } = history;
  const own = {
    input: input.slice(),
    result: result.slice(),
    outcome: outcome.slice(),
    completedAt: completedAt.slice(),
    completedNs: completedNs.slice(),
  };
  return withColumns(history, own);
}

/** Without times, every lease may expire at any moment, so two holders at once would pass. */
function untimedLease(model: AnyModel, history: History): Refusal | undefined {
  if (history.timed || !model.timed || resultRoleOf(model, 'acquire') === undefined) return undefined;
  const op = history.input.findIndex(
    (id) => id !== ABSENT && typeof field(history.values.get(id), 'ttlMs') === 'number',
  );
  if (op === -1) return undefined;
  return refused(refusalMessage(history, op, 'a lease (ttlMs) cannot be checked in a history without reliable times'));
}

const choices = { failedCas: ['ignore', 'assert'], nilReads: ['absent', 'unknown'], vacuous: ['undecided', 'pass'] };

/** For untyped callers: a misspelled option or choice would otherwise select another choice. */
export function refusalOfOptions(options: Pick<LinearizabilityOptions, keyof typeof choices>): Refusal | undefined {
  const decisive = [...Object.keys(choices), 'initial'];
  for (const name of Object.keys(options)) {
    const meant = decisive.find((known) => known !== name && misspelledName(name, [known.toLowerCase()]));
    if (meant !== undefined) return refused(`unknown option ${show(name)}; did you mean ${meant}?`);
  }
  for (const [name, allowed] of Object.entries(choices)) {
    const given = options[name as keyof typeof choices];
    if (given !== undefined && !allowed.includes(given))
      return refused(`the option ${name} must be ${allowed.join(' or ')}, got ${show(given)}`);
  }
  return undefined;
}
