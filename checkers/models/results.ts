import { ABSENT, type History } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { isNoError, isPlaceholder, saysApplied } from '../history/placeholders.ts';
import { isList } from '../history/tables/values.ts';
import type { AnyModel } from './model.ts';
import { models } from './models.ts';

/**
 * What the `result` of an operation holds:
 * - `status`: whether an update applied, or details such as a revision;
 * - `total`, `choice`: the sum after an `add`, or the value that a `propose` found chosen;
 * - `none`: nothing, since the response of a query is its `value`;
 * - `own`: something that the model validates itself, such as whether a `cas` matched.
 */
export type ResultRole = 'status' | 'total' | 'choice' | 'none' | 'own';

const roles: ReadonlyMap<string, ResultRole> = new Map([
  ...['write', 'append', 'enqueue', 'txn'].map((f) => [f, 'status'] as const),
  ...['read', 'get', 'dequeue'].map((f) => [f, 'none'] as const),
  ...['cas', 'acquire', 'renew', 'release'].map((f) => [f, 'own'] as const),
  ['add', 'total'],
  ['propose', 'choice'],
]);

/** `undefined` if the model alone decides what the responses to this operation mean. */
export function resultRoleOf(model: AnyModel, f: string): ResultRole | undefined {
  // The fast procedures decide the operations of a `cell` without the model, also of a custom one.
  if (model.cell !== undefined && Object.hasOwn(model.cell, f)) return roles.get(model.cell[f]!);
  // A custom model may reuse a built-in name, so compare the code that parses operations.
  if (models.get(model.name)?.understand !== model.understand || !model.operations?.includes(f)) return undefined;
  return model.name === 'set' && f === 'add' ? 'status' : roles.get(f);
}

/**
 * How to check an `ok` operation. `as recorded`: the model interprets it. `applied`: its result only confirms it.
 * `not applied`: it counts as failed. `unclear`: the history cannot pass.
 */
export type ResultMeaning = 'as recorded' | 'applied' | 'not applied' | 'unclear';

/** Interprets the `result` of an `ok` operation that has one. */
export function meaningOfResult(history: History, op: number, role: ResultRole): ResultMeaning {
  const { values, input, output } = history;
  const id = history.result[op]!;
  const result = values.get(id);
  const applied = result === null || (typeof result === 'string' && isPlaceholder(result)) ? true : saysApplied(result);
  switch (role) {
    case 'own':
      return 'as recorded';
    case 'none': {
      if (id === output[op] || applied === true) return 'as recorded';
      // False may mean that the query failed or that it found nothing, and a value here may be the real response.
      const foundNothing = output[op] !== ABSENT && values.get(output[op]!) === null;
      return foundNothing || !isDetail(result) ? 'unclear' : 'as recorded';
    }
    case 'choice':
      return saysApplied(result) === false && !input.includes(id) ? 'not applied' : 'as recorded';
    case 'total':
      if (typeof result === 'number') return 'as recorded';
      return applied === undefined ? 'unclear' : applied ? 'applied' : 'not applied';
    case 'status':
      // The result may repeat the value that was written.
      if (applied === false) return id === input[op] ? 'unclear' : 'not applied';
      return applied === true || id === input[op] || id === output[op] || isDetail(result) ? 'as recorded' : 'unclear';
    default:
      return role satisfies never;
  }
}

/** A revision or a response object, without a sign of failure. 0 may be a status code or a count of changed rows. */
function isDetail(result: Value): boolean {
  if (typeof result === 'number') return result > 0;
  if (typeof result !== 'object' || result === null) return false;
  if (isList(result)) return result.length === 0 || saysApplied(result[0]!) !== false;
  return Object.entries(result).every(([name, content]) => {
    if (/^err(?:or)?$/i.test(name)) return isNoError(content);
    return (
      !/^(?:ok|success|succeeded|applied|acknowledged|committed|status|result)$/i.test(name) ||
      saysApplied(content) === true ||
      isDetail(content)
    );
  });
}
