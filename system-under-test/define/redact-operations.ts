import { type ErrorDetails, type OperationContext, OperationError, type Perform } from '../contract/operation.ts';
import type { System } from '../contract/system.ts';
import { stringsIn } from './secret-values.ts';

export type Redact = (text: string) => string;

/** Redacts results, watch messages and errors, because a server may echo a secret in its response. */
export function redactOperations(operations: System['operations'], redact: Redact): System['operations'] {
  const written = new Set<string>();
  return Object.fromEntries(
    Object.entries(operations).map(([name, perform]) => [name, redacting(perform, redact, written)]),
  );
}

/** `written` has the workload's values that resemble a secret. A read must return them unchanged, or it would look wrong. */
function redacting(perform: Perform, hide: Redact, written: Set<string>): Perform {
  const hideIn = <Value>(given: Value): Value =>
    JSON.parse(JSON.stringify(given), (_, value) =>
      typeof value === 'string' && !written.has(value) ? hide(value) : value,
    );
  return async (operation, context) => {
    for (const text of stringsIn(operation)) if (hide(text) !== text) written.add(text);
    const { emit } = context;
    const hiding: OperationContext =
      emit === undefined
        ? context
        : { ...context, nodes: context.nodes, signal: context.signal, emit: (message) => emit(hideIn(message)) };
    try {
      return hideIn(await perform(operation, hiding));
    } catch (error) {
      // biome-ignore lint/style/useErrorCause: the original error and its cause still contain the secrets
      throw new OperationError(hide((error as Error).message), { ...(error as ErrorDetails), cause: undefined });
    }
  };
}
