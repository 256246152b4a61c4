import { misspelledName } from '../../../checkers/history/misspelling.ts';
import { isJson } from '../../../system-under-test/define/defined-operation.ts';
import { warnOnce } from '../../../system-under-test/define/warn-once.ts';
import { UsageError } from '../../support/errors.ts';
import { describe } from '../own-checkers.ts';
import type { ClientOperation, Generator } from './generator.ts';

const operationFields = ['f', 'key', 'value', 'thinkMs', 'node'] satisfies (keyof ClientOperation)[];

/**
 * Rejects the operations of a user's generator that cannot be sent, and warns of parts that would be lost. `subject` starts
 * the message.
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
      const problem = next.kind === 'operation' ? findProblem(next.operation, subject, nodes) : undefined;
      if (problem !== undefined) throw new UsageError(`${subject}: ${problem}`);
      return { ...next, rest: validated(next.rest, subject, nodes) };
    },
    update: (completed) => validated(inner.update(completed), subject, nodes),
  };
}

export const warnedIfEmpty = (inner: Generator, subject: string): Generator => ({
  next(context) {
    const next = inner.next(context);
    if (next.kind === 'done') warnOnce(`${subject} returned no operations, so the state after the faults was not read`);
    return next;
  },
  update: (completed) => inner.update(completed),
});

function findProblem(
  operation: ClientOperation,
  subject: string,
  nodes: readonly string[] | undefined,
): string | undefined {
  if (typeof operation?.f !== 'string')
    return `expected an operation, such as { f: 'read', key: 'x' }, found ${describe(operation)}`;
  const { f, node } = operation;
  const unknown = Object.keys(operation).find((field) => !(operationFields as string[]).includes(field));
  if (unknown !== undefined) {
    const problem = `operation '${f}': expected only the fields ${operationFields.join(', ')}, found '${unknown}'`;
    if (
      misspelledName(
        unknown,
        operationFields.map((field) => field.toLowerCase()),
      )
    )
      return problem;
    // A generator may label its operations, to recognize them in `update`.
    warnOnce(`${subject}: ${problem}, which is neither sent nor recorded; put arguments in 'key' and 'value'`);
  }
  for (const field of ['key', 'value'] as const)
    if (operation[field] !== undefined && !isJson(operation[field]))
      warnOnce(`${subject}: the '${field}' of operation '${f}' is not JSON, so the history may record another value`);
  if (node !== undefined && nodes !== undefined && !nodes.includes(node))
    return `operation '${f}': expected one of ${nodes.join(', ')} as 'node', found ${describe(node)}`;
  return undefined;
}
