import { inspect } from 'node:util';
import type { Json } from '../contract/json.ts';
import { maxNesting } from '../contract/nesting.ts';
import { type ErrorDetails, type OperationContext, OperationError, type Perform } from '../contract/operation.ts';
import { type ClientSlot, messageOf } from './client-slot.ts';
import { argumentsOf, formOf, type OperationName, parseResult, withRequestId } from './operation-forms.ts';
import type { CallContext } from './operations.ts';
import { scoped, unscoped } from './scoped.ts';

/** The per-run settings of a system: its option values and the prefix of all keys. */
export interface Setting {
  readonly options: Readonly<Record<string, string>>;
  readonly scope: string;
  readonly secrets?: Readonly<Record<string, Json>>;
}

export type AnyCall<Client> = (client: Client, args: never, context: CallContext<Client>) => unknown;

/** Adapts a user's function to a harness operation: validates its result and converts its errors. */
export const adaptOperation = <Client>(
  name: OperationName,
  call: AnyCall<Client>,
  { options, scope }: Setting,
): Perform<ClientSlot<Client>> =>
  async function perform(operation, context) {
    const given = await invoke(call, argumentsOf(scoped(operation, scope)), context, options);
    const { gives } = formOf(name);
    if (gives === undefined && !isJson(given)) {
      // An instance of a class is a library's acknowledgement, and holds nothing that a checker was meant to read.
      const unrecordable = isPlainObject(given) && { unrecordable: notJson(name, given) };
      return { ...parseResult(name, operation, null), ...unrecordable };
    }
    const seen = isJson(given) ? parseResult(name, operation, given) : undefined;
    if (seen !== undefined) return unscoped(seen, operation, scope);
    throw new OperationError(`operation '${name}' returned ${formatValue(given)}; it must return ${gives}`, {
      misread: 'unreadable',
    });
  };

/** Like `adaptOperation`, for an operation of a user-defined workload. */
export const adaptCustomOperation = <Client>(
  name: string,
  call: AnyCall<Client>,
  { options, scope }: Setting,
): Perform<ClientSlot<Client>> =>
  async function perform(operation, context) {
    const { key, value } = scoped(operation, scope);
    const given = await invoke(call, withRequestId({ key, value }, operation), context, options);
    if (given === undefined) return {};
    if (isJson(given)) return unscoped({ value: given }, operation, scope);
    throw new OperationError(notJson(name, given), { misread: 'unreadable' });
  };

const notJson = (name: string, given: unknown): string =>
  `operation '${name}' returned ${formatValue(given)}; it must return JSON, or nothing`;

async function invoke<Client>(
  call: AnyCall<Client>,
  args: object,
  context: OperationContext<ClientSlot<Client>>,
  options: CallContext<Client>['options'],
): Promise<unknown> {
  const slot = await context.connection();
  const client = await slot.client();
  const given = await slot
    .call(() => call(client, args as never, { ...callContext(context), options }))
    .catch(rethrowAsOperationError);
  rejectReturnedFailure(given);
  return given;
}

/** Neither an error nor an error response shows a success, but a call without a result would be recorded as one. */
export function rejectReturnedFailure(given: unknown): void {
  if (given instanceof Error)
    throw new OperationError(`the operation returned an error instead of throwing it: ${messageOf(given)}`);
  if (isFailedResponse(given))
    throw new OperationError(`the operation returned a response with status ${given.status}`);
}

/** Recognizes a response of `fetch` by its tag, because the global `Response` is slow to load. */
const isFailedResponse = (given: unknown): given is Response =>
  Object.prototype.toString.call(given) === '[object Response]' && (given as Response).status >= 400;

export const callContext = <Client>({
  node,
  nodes,
  signal,
  connection,
}: OperationContext<ClientSlot<Client>>): Omit<CallContext<Client>, 'options'> => ({
  node,
  nodes,
  signal,
  connect: async (other) => (await connection(other)).client().catch(rethrowAsIndeterminate),
});

/** The operation may already have written through another client, and a definite failure would be retried. */
function rethrowAsIndeterminate(error: Error): never {
  throw new OperationError(error.message, { cause: error });
}

/** Reads `didNotHappen` structurally, because the error may come from another copy of this package. */
function rethrowAsOperationError(error: unknown): never {
  const { didNotHappen = false } = (typeof error === 'object' && error !== null ? error : {}) as ErrorDetails;
  throw error instanceof OperationError ? error : new OperationError(messageOf(error), { didNotHappen, cause: error });
}

/** Non-JSON values would be altered in the history: a Date becomes a string, and a Map an empty object. */
export function isJson(value: unknown, depth = 0): value is Json {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (typeof value === 'number') return Number.isFinite(value);
  // The limit also ends a cycle.
  if (typeof value !== 'object' || depth > maxNesting) return false;
  const isValid = (part: unknown): boolean => isJson(part, depth + 1);
  if (Array.isArray(value)) return value.every(isValid);
  return isPlainObject(value) && Object.values(value).every(isValid);
}

function isPlainObject(value: unknown): boolean {
  const kind = typeof value === 'object' && value !== null && Object.getPrototypeOf(value);
  return kind === Object.prototype || kind === null;
}

export function formatValue(value: unknown): string {
  const text = inspect(value, { depth: 2, breakLength: Number.POSITIVE_INFINITY });
  return text.length <= 200 ? text : `${text.slice(0, 200)}…`;
}
