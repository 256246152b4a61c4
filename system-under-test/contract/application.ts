/** An ordinary application: its requests are the load, and its invariants decide the verdict. */
import type { HttpRequest, HttpResponse } from './http.ts';
import type { Json } from './json.ts';
import type { Operation } from './operation.ts';
import type { Database, MockCall } from './role-state.ts';

/** The requests are operations of the system, with the object kind `request`. */
export interface Application {
  readonly requests: readonly DeclaredRequest[];
  readonly invariants: readonly Invariant[];
  readonly redactor: Redactor;
  /** Builds the request that an operation will send, and returns it as the history shows it. Never rejects. */
  prepare(operation: Operation): Promise<Json>;
  /** Describes a request that has never succeeded, and whose many responses suggest a mistake, such as 404. */
  misconfiguredRequest(): string | undefined;
}

/** Hides credentials, and shortens long values. */
export interface Redactor {
  text(text: string): string;
  /** Also learns the credentials in it, to hide them wherever they appear later. */
  value(value: unknown): Json;
  /** One line. */
  excerpt(body: unknown): string;
  statement(statement: ShownStatement): ShownStatement;
}

export interface ShownStatement {
  readonly text: string;
  readonly parameters: readonly Json[];
  /** A summary of the reply. */
  readonly result?: string | undefined;
}

export interface DeclaredRequest {
  readonly name: string;
  readonly weight: number;
  /** How often it is repeated after an unknown outcome. */
  readonly retries: number;
  /** The requests whose responses it uses. */
  readonly needs: readonly string[];
}

/** The `value` of a request's operation before it is prepared. */
export type RequestChoice = {
  /** Determines the random values. */
  readonly seed: number;
  /** Requests of one group share most of their random values, so that they compete for the same data. */
  readonly group?: number;
  /** The number of earlier attempts with this seed. */
  readonly retry?: number;
};

export interface Invariant {
  readonly name: string;
  /** Its location in the user's file. */
  readonly place: string;
  /** The SQL, request or condition. Absent for a function. */
  readonly source?: string;
  /** It need only hold this long after recovery. */
  readonly withinMs?: number;
  /**
   * `isLast`: no more data is expected, so finding nothing to check is an error.
   * @throws if it cannot be evaluated
   */
  evaluate(readers: StateReaders, isLast: boolean): Promise<Observation>;
}

export interface Observation {
  readonly holds: boolean;
  /** The first offending rows, without secrets. */
  readonly rows: readonly Json[];
  /** The number of all offending rows. */
  readonly count: number;
  /** It is based on one read. Otherwise, a request between two reads may be the reason why it does not hold. */
  readonly isAtomic: boolean;
  /** It depends on the responses to the load. */
  readonly usesResponses?: boolean | undefined;
}

/** How invariants read the state of a running system. Each function rejects if it gets no answer. */
export interface StateReaders {
  query(role: string, ...statement: Parameters<Database['query']>): Promise<Json>;
  http(request: HttpRequest): Promise<HttpResponse>;
  calls(role: string): Promise<readonly MockCall[]>;
}
