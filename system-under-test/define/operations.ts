import type { Json } from '../contract/json.ts';
import type { WatchMessage, WatchRequest } from '../contract/watch.ts';
import type { Awaitable } from './awaitable.ts';

/** The third argument of an operation. */
export interface CallContext<Client> {
  /** The node that the client is connected to. */
  readonly node: string;
  /** All nodes, `node` first. */
  readonly nodes: readonly string[];
  /** Returns a client that is connected to another node. Its error is indeterminate, unless passed to `didNotHappen`. */
  readonly connect: (node: string) => Promise<Client>;
  /** Aborted when the operation has finished or timed out, or when its subscription has ended. */
  readonly signal: AbortSignal;
  /** The values of the system's options. */
  readonly options: Readonly<Record<string, string>>;
}

interface Identified {
  /** Only for the operations in `requestIds`. A request that is sent again has the same one. */
  readonly requestId?: string;
}

/** The implementation of an operation. It returns the result that the client observed, or throws on failure. */
export type Call<Client, Arguments, Given> = (
  client: Client,
  args: Arguments & Identified,
  context: CallContext<Client>,
) => Awaitable<Given>;

export type OwnOperation<Client> = Call<
  Client,
  { readonly key: Json | undefined; readonly value: Json | undefined },
  // biome-ignore lint/suspicious/noConfusingVoidType: a function that returns nothing
  Json | void
>;

interface Key {
  readonly key: string;
}

interface LockRequest {
  readonly lock: string;
  readonly owner: string;
  readonly ttlMs: number;
  readonly waitMs?: number;
}

interface Grant<Token> {
  readonly lock: string;
  readonly owner: string;
  readonly token: Token;
}

/** An opaque grant identifier. Unlike a fencing token, it implies no order. */
type GrantName = string | number;

/** The micro-operations of a transaction. Reads carry null, which the result replaces with the value read. */
export type Write = readonly ['r', key: string, value: Json] | readonly ['w', key: string, value: Json];
export type Append = readonly ['r', key: string, value: Json] | readonly ['append', key: string, element: Json];
export type Addition = readonly ['r', key: string, value: Json] | readonly ['add', key: string, delta: number];

type Transaction<Client, Micro> = Call<Client, { readonly ops: readonly Micro[] }, readonly (readonly Json[])[]>;

type AbortedTransaction<Client, Micro> = Call<Client, { readonly ops: readonly Micro[] }, boolean>;

type Scan<Client, Bounds> = Call<
  Client,
  Bounds & { readonly limit: number; readonly cursor: Json },
  {
    readonly entries: readonly (string | { readonly key: string; readonly value?: Json })[];
    readonly cursor?: Json;
  }
>;

/**
 * The operations that the built-in workloads use. If one throws, its outcome is indeterminate, unless it throws
 * `didNotHappen`.
 *
 * @example
 * import type { DefinedOperations } from 'faultline';
 *
 * const values = new Map<string, number>();
 *
 * export const operations: DefinedOperations<typeof values> = {
 *   'counter-read': (client, { key }) => client.get(key) ?? 0,
 *   'counter-add': (client, { key, delta }) => {
 *     const total = (client.get(key) ?? 0) + delta;
 *     client.set(key, total);
 *     return total;
 *   },
 * };
 */
export interface DefinedOperations<Client> {
  /** Returns the value of the key, or null if there is none. */
  readonly read?: Call<Client, Key, Json>;
  /** Sets the value of the key. */
  readonly write?: Call<Client, Key & { readonly value: Json }, unknown>;
  /**
   * Sets the key to `to` if its value is `from`. A `from` of null means that the key does not exist. Returns whether it
   * was set.
   */
  readonly cas?: Call<Client, Key & { readonly from: Json; readonly to: Json }, boolean>;
  /** Deletes the key. Returns false if the system reports that it did not exist, and otherwise true. */
  readonly delete?: Call<Client, Key, boolean>;
  /** Deletes the key if its value is `from`. Returns whether it did; for a missing key, either result is right. */
  readonly 'compare-and-delete'?: Call<Client, Key & { readonly from: Json }, boolean>;
  /** Adds an element to a set. */
  readonly 'set-add'?: Call<Client, Key & { readonly value: Json }, unknown>;
  /** Returns the elements of a set; an empty list if there is no set. */
  readonly 'set-read'?: Call<Client, Key, readonly Json[]>;
  /** Adds `delta` to a counter, and returns the new total. */
  readonly 'counter-add'?: Call<Client, Key & { readonly delta: number }, number>;
  /** Returns the total of a counter; 0 if there is none. */
  readonly 'counter-read'?: Call<Client, Key, number>;
  /** Performs all of `ops` in one transaction, and returns them with the values that its reads saw. */
  readonly txn?: Transaction<Client, Write>;
  /** Like `txn`, for transactions that append to lists. */
  readonly 'list-txn'?: Transaction<Client, Append>;
  /** Like `txn`, for transactions that add to counters. */
  readonly 'counter-txn'?: Transaction<Client, Addition>;
  /**
   * Performs all of `ops` as `txn` does, and then makes the transaction fail, by an abort or a guard that never holds. A
   * write of null deletes its key. Returns true if it failed as intended, and false if it was committed.
   */
  readonly 'txn-abort'?: AbortedTransaction<Client, Write>;
  /** Like `txn-abort`, for `list-txn`. */
  readonly 'list-txn-abort'?: AbortedTransaction<Client, Append>;
  /** Like `txn-abort`, for `counter-txn`. */
  readonly 'counter-txn-abort'?: AbortedTransaction<Client, Addition>;
  /**
   * Returns up to `limit` of the keys that start with `prefix`, with or without their values, and the cursor of the next
   * page, or null on the last one. The first page gets the cursor null.
   */
  readonly 'scan-prefix'?: Scan<Client, { readonly prefix: string }>;
  /** Like `scan-prefix`, for the keys from `from` up to, but not including, `to`. */
  readonly 'scan-range'?: Scan<Client, { readonly from: string; readonly to: string }>;
  /**
   * Acquires a lock and returns a fencing token that increases with every grant, or `held` if another owner holds the
   * lock. With `waitMs`, it may wait that long for the lock. Return a token beyond 2^53 as a decimal string; the other
   * operations then receive that string.
   */
  readonly acquire?: Call<Client, LockRequest, { readonly token: number | string } | { readonly held: true }>;
  /** Renews a lock's lease. Returns false if the lease had already ended. */
  readonly renew?: Call<Client, Grant<number>, boolean>;
  /** Releases a lock. Returns false if the lease had already ended. */
  readonly release?: Call<Client, Grant<number>, boolean>;
  /** Returns the value of a resource, or `stale` if the token is that of an earlier grant. */
  readonly 'fenced-read'?: Call<
    Client,
    { readonly resource: string; readonly token: number },
    { readonly value: Json } | { readonly stale: true }
  >;
  /** Sets the value of a resource. Returns false if the token is that of an earlier grant. */
  readonly 'fenced-write'?: Call<
    Client,
    { readonly resource: string; readonly token: number; readonly value: Json },
    boolean
  >;
  /**
   * Acquires a lock without fencing tokens. Returns an identifier of the grant and its validity in milliseconds from
   * the start of the request, or `held` if another owner holds the lock.
   */
  readonly 'lease-acquire'?: Call<
    Client,
    LockRequest,
    { readonly token: GrantName; readonly validMs: number } | { readonly held: true }
  >;
  /** Renews a lock without fencing tokens. Returns its new validity, or false if the lease had already ended. */
  readonly 'lease-renew'?: Call<
    Client,
    Grant<GrantName> & { readonly ttlMs: number },
    { readonly validMs: number } | false
  >;
  /** Releases a lock without fencing tokens. Returns false if the lease had already ended. */
  readonly 'lease-release'?: Call<Client, Grant<GrantName>, boolean>;
  /** Returns the value of an unfenced resource, or null if it was never written. */
  readonly 'lease-read'?: Call<Client, Key, Json>;
  /** Sets the value of an unfenced resource. */
  readonly 'lease-write'?: Call<Client, Key & { readonly value: Json }, unknown>;
  /**
   * Sends a request with the idempotency key `key`, such as a payment of the amount `value`. Returns the successful
   * reply, or `inProgress` if another request with the key is still being processed (HTTP 409).
   */
  readonly 'idempotent-request'?: Call<
    Client,
    Key & { readonly value: number },
    { readonly reply: Json } | { readonly inProgress: true }
  >;
  /** Returns one identifier, such as a charge id, for each committed effect of an idempotency key. */
  readonly 'idempotent-effects'?: Call<Client, Key, readonly Json[]>;
  /** Submits the job `key`, and returns once the queue has accepted it. */
  readonly 'job-submit'?: Call<Client, Key, unknown>;
  /**
   * Returns the status of a job. It is `finished` if the queue will not run it again, which includes a job that the
   * queue does not know. `effects` counts its committed effects. The times of all `executions` come from one clock.
   */
  readonly 'job-status'?: Call<
    Client,
    Key,
    {
      readonly finished: boolean;
      readonly effects: number;
      readonly executions?: readonly {
        readonly worker: string;
        readonly startedMs: number;
        readonly endedMs?: number | null;
      }[];
    }
  >;
  /** Sets a watched key. Returns the position of the write, such as a revision, or true if the system reports none. */
  readonly 'feed-put'?: Call<Client, Key & { readonly value: Json }, number | string | true>;
  /** Deletes a watched key. Returns the same as `feed-put`, or false if the key did not exist. */
  readonly 'feed-delete'?: Call<Client, Key, number | string | boolean>;
  /** Applies all changes at one position; a value of null deletes. Returns the same as `feed-put`. */
  readonly 'feed-batch'?: Call<
    Client,
    { readonly changes: readonly { readonly key: string; readonly value: Json }[] },
    number | string | true
  >;
  /** Lets the system discard the changes before `position`. */
  readonly 'feed-compact'?: Call<Client, { readonly position: number }, unknown>;
  /**
   * Streams the changes of all keys with `prefix`, as an async generator or another async iterable. When the
   * subscription ends, `signal` is aborted and the iterable is closed. Finishing or throwing ends the subscription.
   */
  readonly 'feed-watch'?: Call<Client, { readonly prefix: string } & WatchRequest, AsyncIterable<WatchMessage>>;
}
