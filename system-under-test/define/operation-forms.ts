import { equalJson, fieldsIn, type Json } from '../contract/json.ts';
import type { Operation, Seen } from '../contract/operation.ts';
import { watchMessageForms } from '../contract/watch.ts';
import { decodeResponse as read, requestOf } from '../kit/client/operations.ts';

/**
 * The signature of an operation in a system file: the arguments available to its request, and the result that `ok` must
 * produce.
 */
interface OperationForm {
  readonly summary: string;
  readonly arguments: readonly string[];
  /** A description of the result. If absent, the operation has no result and the value of `ok` is ignored. */
  readonly gives?: string;
}

const grant = ['lock', 'owner', 'token'];

const position = 'the position of the write, such as a revision, or true if the system does not report it';

const transaction = (writes: string) => ({
  summary: `executes all \`ops\` as one transaction, in order: ["r", key, null] reads a key, ${writes}`,
  arguments: ['ops'],
  gives: 'the same list, with the values read in place of null',
});

const abortedTransaction = (committed: string, more = '') => ({
  summary: `executes all \`ops\` as \`${committed}\` does, and then fails, by an abort or a guard that never holds${more}`,
  arguments: ['ops'],
  gives: 'true if the transaction failed as intended, false if it was committed',
});

const page =
  '{"entries": [{"key": K, "value": V}], "cursor": C}, where C is null on the last page; without values, an entry is just K';

/** Keyed by `operationName`. Arguments and results follow the contract. */
export const operationForms = {
  read: { summary: 'reads a key', arguments: ['key'], gives: 'the value, or null if the key does not exist' },
  write: { summary: 'sets a key to a value', arguments: ['key', 'value'] },
  cas: {
    summary: 'sets a key to `to` if its value is `from`; a `from` of null means that the key does not exist',
    arguments: ['key', 'from', 'to'],
    gives: 'true if the key was set, false if it had another value',
  },
  delete: {
    summary: 'deletes a key',
    arguments: ['key'],
    gives: 'false if the system reports that the key did not exist, and otherwise true',
  },
  'compare-and-delete': {
    summary: 'deletes a key if its value is `from`',
    arguments: ['key', 'from'],
    gives: 'true if the key was deleted, false if it had another value, and either if it did not exist',
  },
  'set-add': { summary: 'adds an element to a set', arguments: ['key', 'value'] },
  'set-read': {
    summary: 'reads all elements of a set',
    arguments: ['key'],
    gives: 'a list; empty if the set does not exist',
  },
  'counter-add': { summary: 'adds `delta` to a counter', arguments: ['key', 'delta'], gives: 'the new total' },
  'counter-read': {
    summary: 'reads a counter',
    arguments: ['key'],
    gives: 'the total; 0 if the counter does not exist',
  },
  txn: transaction('["w", key, value] sets it'),
  'list-txn': transaction('["append", key, element] appends to a list'),
  'counter-txn': transaction('["add", key, delta] adds to a counter'),
  'txn-abort': abortedTransaction('txn', '; a write of null deletes its key'),
  'list-txn-abort': abortedTransaction('list-txn'),
  'counter-txn-abort': abortedTransaction('counter-txn'),
  'scan-prefix': {
    summary: 'lists up to `limit` of the keys that start with `prefix`; `cursor` is null, or that of the previous page',
    arguments: ['prefix', 'limit', 'cursor'],
    gives: page,
  },
  'scan-range': {
    summary: 'like `scan-prefix`, for the keys from `from` up to, but not including, `to`',
    arguments: ['from', 'to', 'limit', 'cursor'],
    gives: page,
  },
  acquire: {
    summary: 'acquires a lock for `owner`, for `ttlMs`; with `waitMs`, the server may wait that long for the lock',
    arguments: ['lock', 'owner', 'ttlMs', 'waitMs'],
    gives:
      '{"token": N}, where N increases with every grant and is a decimal string if beyond 2^53, or {"held": true} if another owner holds the lock',
  },
  renew: {
    summary: 'renews the lease of a lock',
    arguments: grant,
    gives: 'true, or false if the lease had already ended',
  },
  release: { summary: 'releases a lock', arguments: grant, gives: 'true, or false if the lease had already ended' },
  'fenced-read': {
    summary: 'reads a resource as the holder of its lock (lock NAME protects resource-NAME)',
    arguments: ['resource', 'token'],
    gives:
      '{"value": V}, where V is null if nothing was written, or {"stale": true} if the lock has been granted again since',
  },
  'fenced-write': {
    summary: 'sets a resource to a value, if the token is still valid',
    arguments: ['resource', 'token', 'value'],
    gives: 'true, or false if the lock has been granted again since',
  },
  'lease-acquire': {
    summary:
      'acquires a lock without fencing tokens for `owner`, for `ttlMs`; with `waitMs`, the server may wait that long for the lock',
    arguments: ['lock', 'owner', 'ttlMs', 'waitMs'],
    gives:
      '{"token": T, "validMs": N}, where T identifies this grant, and the lock is valid for N ms from the start of the request; or {"held": true} if another owner holds the lock',
  },
  'lease-renew': {
    summary: 'renews a lock without fencing tokens for `ttlMs`',
    arguments: [...grant, 'ttlMs'],
    gives: '{"validMs": N}, or false if the lease had already ended',
  },
  'lease-release': {
    summary: 'releases a lock without fencing tokens',
    arguments: grant,
    gives: 'true, or false if the lease had already ended',
  },
  'lease-read': {
    summary: 'reads an unfenced resource (lock NAME protects resource-NAME)',
    arguments: ['key'],
    gives: 'the value, or null if nothing was written',
  },
  'lease-write': { summary: 'sets an unfenced resource to a value', arguments: ['key', 'value'] },
  'idempotent-request': {
    summary: 'sends a request with the idempotency key `key`, such as a payment of the amount `value`',
    arguments: ['key', 'value'],
    gives: '{"reply": R}, where R is the successful reply, or {"inProgress": true} if the key is still being processed',
  },
  'idempotent-effects': {
    summary: 'reads the committed effects of an idempotency key',
    arguments: ['key'],
    gives: 'a list with one identifier for each effect, such as a charge id',
  },
  'job-submit': { summary: 'submits the job `key`, and succeeds once the queue has accepted it', arguments: ['key'] },
  'job-status': {
    summary: 'reads the status of a job; it is finished if the queue will not run it again, or does not know it',
    arguments: ['key'],
    gives:
      '{"finished": B, "effects": N}, where N counts the committed effects, and optionally "executions": a list of {"worker": W, "startedMs": T, "endedMs": T}, without "endedMs" if there is no end',
  },
  'feed-put': { summary: 'sets a watched key to a value', arguments: ['key', 'value'], gives: position },
  'feed-delete': {
    summary: 'deletes a watched key',
    arguments: ['key'],
    gives: `${position}; false if the key did not exist`,
  },
  'feed-batch': {
    summary: 'applies all `changes` at one position; each is {"key": K, "value": V}, where V is null for a delete',
    arguments: ['changes'],
    gives: position,
  },
  'feed-compact': { summary: 'lets the system discard the changes before `position`', arguments: ['position'] },
  'feed-watch': {
    summary:
      'streams the changes of all keys with `prefix` after the position `after`, or from now on if it is null; `progress` requests progress notifications',
    arguments: ['prefix', 'after', 'progress'],
    gives: `any number of messages: ${watchMessageForms}`,
  },
} as const satisfies Record<string, OperationForm>;

export type OperationName = keyof typeof operationForms;

/** Whether the HTTP contract of `serves` has a route for the operation. */
export const canBeServed = (name: OperationName): boolean => !/^(feed|scan)-|-abort$/.test(name);

/** Whether the operation only reads, so that repeating its requests changes nothing that a checker sees. */
export const isQuery = (name: OperationName): boolean => /read$|^scan-|^job-status$|^idempotent-effects$/.test(name);

export const formOf = (name: OperationName): OperationForm => operationForms[name];

/** The arguments available to an operation's request. */
export const argumentsOf = (operation: Operation): { readonly [name: string]: Json } =>
  withRequestId(requestOf(operation)[1], operation);

export const withRequestId = <Arguments extends object>(args: Arguments, { requestId }: Operation): Arguments =>
  requestId === undefined ? args : { ...args, requestId };

/** The arguments of an operation of a user-defined workload. */
export const ownArguments = ['key', 'value'] as const;

/**
 * Converts a result to its form in the history, which keeps every field. Returns undefined if it is not a valid result of
 * the operation.
 */
export function parseResult(name: OperationName, operation: Operation, given: Json): Seen | undefined {
  const fields = fieldsIn(given) as Fields;
  const hasFields = Object.keys(fields).length > 0;
  if (formOf(name).gives === undefined) {
    const seen = read(operation, null);
    const isJobId = name === 'job-submit' && (typeof given === 'string' || typeof given === 'number');
    return seen && (hasFields || isJobId) ? { ...seen, returned: given } : seen;
  }
  const seen = read(operation, given);
  if (seen === undefined || !hasFields) return seen;
  if (name === 'job-status') return { value: { ...fieldsIn(seen.value), ...fields } as Json };
  if (name === 'idempotent-request') return { result: { ...fieldsIn(seen.result), ...fields } as Json };
  const interpreted = lockResults[name];
  return interpreted === undefined ? seen : withLockFields(seen, operation, fields, interpreted);
}

type Fields = { readonly [name: string]: Json };

/** The fields that the decoded results of lock operations already convey. */
const lockResults: Partial<Record<OperationName, readonly string[]>> = {
  acquire: ['token', 'held'],
  'fenced-read': ['value', 'stale'],
  'lease-acquire': ['token', 'held', 'validMs'],
  'lease-renew': ['validMs'],
};

/** Checkers take these from the `value` of a lock operation, so a response must not replace them. */
const lockArguments = ['owner', 'token', 'ttlMs', 'waitMs', 'validMs', 'value'];

/** Adds the other fields to the `value`. If one has the name of an argument, the whole result goes under `returned`. */
function withLockFields(seen: Seen, operation: Operation, fields: Fields, interpreted: readonly string[]): Seen {
  const others = Object.entries(fields).filter(([name]) => !interpreted.includes(name));
  if (others.length === 0) return seen;
  const value = fieldsIn(seen.value ?? operation.value) as Fields;
  const { clashing, free = [] } = Object.groupBy(others, ([name, given]) => {
    const isSame = value[name] !== undefined && equalJson(value[name], given);
    return lockArguments.includes(name) && !isSame ? 'clashing' : 'free';
  });
  return { ...seen, value: { ...value, ...Object.fromEntries(free), ...(clashing && { returned: fields }) } };
}
