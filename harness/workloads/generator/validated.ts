import { isJson } from '../../../system-under-test/define/defined-operation.ts';
import { UsageError } from '../../support/errors.ts';
import { describe } from '../own-checkers.ts';
import type { ClientOperation, Generator } from './generator.ts';

const operationFields = ['f', 'key', 'value', 'thinkMs', 'node'] satisfies (keyof ClientOperation)[];

/**
 * Rejects the operations of a user's generator that would not be sent or recorded as written. `subject` starts the error
 * message.
 *
 * @throws UsageError, also from `next`
 */
export function validated(given: unknown, subject: string, nodes?: readonly string[]): Generator {
  const inner = given as Generator | undefined;
  if (typeof inner?.next !== 'function' || typeof inner.update !== 'function')
    throw new UsageError(`${subject}: expected a generator, such as generators.list([…]), found ${describe(given)}`);
  return {
    next(context) {
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      const problem = next.kind === 'operation' ? findProblem(next.operation, nodes) : undefined;
      if (problem !== undefined) throw new UsageError(`${subject}: ${problem}`);
      return { ...next, rest: validated(next.rest, subject, nodes) };
    },
    update: (completed) => validated(inner.update(completed), subject, nodes),
  };
}

function findProblem(operation: ClientOperation, nodes: readonly string[] | undefined): string | undefined {
  if (typeof operation?.f !== 'string')
    return `expected an operation, such as { f: 'read', key: 'x' }, found ${describe(operation)}`;
  const { f, node } = operation;
  const unknown = Object.keys(operation).find((field) => !(operationFields as string[]).includes(field));
  if (unknown !== undefined)
    return `operation '${f}': expected only the fields ${operationFields.join(', ')}, found '${unknown}'; put arguments in 'key' and 'value'`;
  for (const field of ['key', 'value'] as const)
    if (operation[field] !== undefined && !isJson(operation[field]))
      return `operation '${f}': expected JSON as '${field}', found ${describe(operation[field])}`;
  if (node !== undefined && nodes !== undefined && !nodes.includes(node))
    return `operation '${f}': expected one of ${nodes.join(', ')} as 'node', found ${describe(node)}`;
  return undefined;
}
