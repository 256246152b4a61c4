/**
 * An operation is a single async function that receives a context for reaching the system and returns what it observed.
 * The same function runs against real sockets, in client processes that can be paused, and on virtual time.
 */
import type { HttpRequest, HttpResponse, RequestTarget, StreamRequest, StreamResponse } from './http.ts';
import type { Json } from './json.ts';

/** An operation as a client invokes it; `f`, `key` and `value` are as in the history. */
export interface Operation {
  readonly f: string;
  readonly key?: Json;
  readonly value?: Json;
  readonly object?: ObjectKind;
  /** The same in every attempt, and when the request is sent again later. See `RequestIds`. */
  readonly requestId?: string;
}

/**
 * The kind of object that a key names, where `f` alone is ambiguous: `add` and `read` differ between sets and counters,
 * and a `txn` appends to lists, adds to counters, or by default writes registers. A lease is a lock without a fencing
 * token, together with the data that clients `read` and `write` under it. A feed has keys whose changes can be watched.
 * A request is one of an application's `requests`.
 */
export type ObjectKind = 'set' | 'counter' | 'list' | 'lease' | 'feed' | 'request';

/** The operation's key in `System.operations`. */
export const operationName = ({ f, object }: Pick<Operation, 'f' | 'object'>): string =>
  object === undefined ? f : `${object}-${f}`;

/** Access to the nodes of a running cluster. */
export interface NodeContext<Connection = unknown> {
  /** The node that requests go to by default. */
  readonly node: string;
  /** All nodes, this one first. */
  readonly nodes: readonly string[];
  /**
   * Sends a request to `node`, by default the context's. Returns any response, including errors and redirects.
   *
   * @throws NoResponse, which records whether the operation may have happened
   */
  http(request: HttpRequest, node?: string): Promise<HttpResponse>;
  /** Where the `Location` of a response to `from` points. Undefined unless that is a node that serves clients. */
  readonly locate?: (location: string, from: RequestTarget) => RequestTarget | undefined;
  /** The connection to `node`, by default the context's, for systems that define `connections`. */
  connection(node?: string): Promise<Connection>;
  /** Aborted when the caller stops waiting for the response. */
  readonly signal: AbortSignal;
}

export interface OperationContext<Connection = unknown> extends NodeContext<Connection> {
  /** Identifies the operation for exactly-once semantics, if the client has a session. Shared by all attempts. */
  readonly session?: Session;
  /** The client's monotonic clock, with an arbitrary origin, for measuring elapsed time. */
  nowMs(): number;
  /**
   * Only for `feed-watch`: passes on a `WatchMessage`, and resolves when the watcher wants the next one. Rejects if the
   * message is invalid. Such a context has no overall timeout, only one for each request.
   */
  readonly emit?: (message: Json) => Promise<void>;
  /**
   * Opens a stream from `node`, by default the context's, on a connection of its own that `signal` closes. Only opening
   * it has a timeout. Rejects if there is no response.
   */
  readonly stream?: (request: StreamRequest, node?: string) => Promise<StreamResponse>;
}

export interface Session {
  readonly client: string;
  readonly sequence: number;
}

/** The observations of a successful operation. Both `value` and `result` are recorded in the history unchanged. */
export interface Seen {
  /** The completed value, if it adds to the invoked one: for example, the value read. */
  readonly value?: Json;
  /** Any additional result: for example, whether a compare-and-set succeeded. */
  readonly result?: Json;
  /** What an operation without a result returned. Recorded as its `result` only for a workload with its own checkers. */
  readonly returned?: Json;
  /** Instead of `returned`, if that is not JSON: the error for such a workload. */
  readonly unrecordable?: string;
  /** The plug-in file rule that produced this observation. */
  readonly origin?: Origin;
}

/** A response, and the locations in the plug-in file that handled it, each as file, line and column. */
export interface Origin {
  /** HTTP status code. */
  readonly status: number;
  readonly path: string;
  readonly body: string;
  readonly rule: string;
}

/** Declared as a method for bivariance, so that a `System<Connection>` is assignable to `System`. */
export type Perform<Connection = unknown> = {
  perform(operation: Operation, context: OperationContext<Connection>): Promise<Seen>;
}['perform'];

/** Why a response has no interpretation: the definition cannot read it, or a fault may have cut off its body. */
export type Misreading = 'unreadable' | 'truncated';

/** What an error implies about its operation. With no flag set, the operation is indeterminate. */
export interface ErrorDetails {
  /** The operation definitely had no effect and never will. */
  readonly didNotHappen?: boolean;
  /** No further operation of this session will take effect either. */
  readonly sessionOver?: boolean;
  /** The response violates the system's own API contract. Reported as a finding rather than interpreted. */
  readonly brokenContract?: boolean;
  /** The response might have shown a violation, so the run must not pass. */
  readonly misread?: Misreading | undefined;
  readonly origin?: Origin;
  readonly cause?: unknown;
}

export class OperationError extends Error implements ErrorDetails {
  readonly didNotHappen: boolean;
  readonly sessionOver: boolean;
  readonly brokenContract: boolean;
  readonly misread?: Misreading;
  readonly origin?: Origin;

  constructor(
    message: string,
    { didNotHappen = false, sessionOver = false, brokenContract = false, misread, origin, cause }: ErrorDetails = {},
  ) {
    // Faults produce thousands of these. Their stack traces are never read, and capturing them dominates the cost.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message, cause === undefined ? undefined : { cause });
    Error.stackTraceLimit = stackTraceLimit;
    this.didNotHappen = didNotHappen;
    this.sessionOver = sessionOver;
    this.brokenContract = brokenContract;
    if (misread !== undefined) this.misread = misread;
    if (origin !== undefined) this.origin = origin;
  }
}

/** An error for an operation that definitely had no effect and never will. */
export const didNotHappen = (message: string, details: ErrorDetails = {}): OperationError =>
  new OperationError(message, { ...details, didNotHappen: true });

/** Not `instanceof`: if Vite runs the harness, a system that is loaded by name has its own copy of the class. */
export const wasNotSent = (error: unknown): boolean => (error as Partial<NoResponse>).notSent === true;

/** A request got no response. */
export class NoResponse extends OperationError {
  /** No byte was sent, so this request had no effect. Earlier requests of the operation still may have. */
  readonly notSent: boolean;
  /** Describes the request, its target node and how it failed. */
  readonly detail: string;

  constructor(
    message: string,
    more: Pick<ErrorDetails, 'misread'> & Pick<NoResponse, 'notSent' | 'didNotHappen' | 'detail'>,
  ) {
    super(message, more);
    this.notSent = more.notSent;
    this.detail = more.detail;
  }
}
