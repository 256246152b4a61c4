/** The public types of `setup`, `requests`, `invariants` and `races`. */
import type { MockCall, RaceRows } from '../../contract/role-state.ts';

type Awaitable<T> = T | PromiseLike<T>;

/** JSON whose shape only the application knows. */
// biome-ignore lint/suspicious/noExplicitAny: users read fields of it, as they do with the result of `response.json()`
type Data = any;

/** An HTTP request to an application. */
export interface AppRequest {
  /** Default: `GET`. */
  readonly method?: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** The path, including the query. */
  readonly path: string;
  /** The headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON. */
  readonly body?: Data;
  /** In place of `body`: sent unchanged. */
  readonly text?: string;
  /** In a race: each character of `text` is one byte, as for an upload. Default: UTF-8. */
  readonly encoding?: 'latin1';
  /** In place of `body`: sent as a URL-encoded form. */
  readonly form?: Readonly<Record<string, string | number | boolean>>;
  /** The name of the client whose cookies are sent and updated. Default: no cookies. */
  readonly client?: string;
}

/** A response of an application. */
export interface AppResponse {
  /** The status code. */
  readonly status: number;
  /** The headers, with names in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  /** The parsed JSON, or else the text. */
  readonly body: Data;
  /** The request that it answers. */
  readonly request: AppRequest;
  /** The `variables` of that request. */
  readonly variables?: Data;
}

/** The argument of a request that is a function. Its random values come from the run's seed, and repeat in a retry. */
export interface RequestTools {
  /** Sends a request. Returns any response, and rejects if there is none. */
  http(request: AppRequest): Promise<AppResponse>;
  /** Returns the response to a named setup request, or a recent successful response to another request. */
  earlier(name: string): AppResponse;
  /** Returns a whole number from `min` to `max`, both included. */
  randomInt(min: number, max: number): number;
  /** Returns one of the items. */
  pick<Item>(items: readonly Item[]): Item;
  /** Returns a new UUID. */
  uuid(): string;
  /** Returns a number from 0 to 1. */
  random(): number;
  /** The values of the system's options. */
  readonly options: Readonly<Record<string, string>>;
}

/** The response that it returns, or else its last one, decides the outcome. If it throws, the outcome is unknown. */
type SendRequest = (tools: RequestTools) => Awaitable<unknown>;

interface TemplatedRequest extends AppRequest {
  /** Values that the other fields can use by name. */
  readonly variables?: Readonly<Record<string, Data>>;
}

interface RequestSettings {
  /** Its relative frequency. Default: 1. */
  readonly weight?: number;
  /** How often it is repeated after an unknown outcome. Default: 0. */
  readonly retries?: number;
  /** The name of the client whose cookies are sent and updated. */
  readonly client?: string;
  /** The first matching rule decides the outcome. Default: a 2xx is `ok`, a 4xx `failed`, and the rest `unknown`. */
  readonly answers?: readonly {
    readonly when?: string;
    readonly ok?: true;
    readonly failed?: string | true;
    readonly unknown?: string | true;
  }[];
}

/** A request of the load: a function, or fields with `{{templates}}` as in a system file. */
export type RequestDefinition = SendRequest | (RequestSettings & (TemplatedRequest | { readonly send: SendRequest }));

/** A request that is sent before the load. Later requests can use its response by its `name`. */
export type SetupRequest = TemplatedRequest & {
  /** The name of its response in templates. */
  readonly name?: string;
  /** An error status that does not end the run. */
  readonly status?: number;
};

interface RaceSettings extends Omit<RequestSettings, 'weight'> {
  /** Its name in reports. Default: its client, or its number. */
  readonly name?: string;
  /** The name of an earlier request, whose response it awaits and may use. It still races with that request's jobs. */
  readonly after?: string;
  /** The node that receives it, from 1. Default: the nodes in turn. */
  readonly instance?: number;
}

/** Requests that `faultline race` runs against each other. */
export interface RaceDefinition {
  /** By role and table: the rows that the table has at the start, in place of the system's `setup`. */
  readonly rows?: RaceRows;
  /** Refuses the application's connections that leave the system. */
  readonly blockOutside?: boolean;
  /** Variables that the application gets for this race, except in place of its addresses and logins. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Sent in order, after the system's `setup`. */
  readonly setup?: readonly SetupRequest[];
  /** Two or three requests, or one to test with faults. A function counts as one request, however many it sends. */
  readonly concurrent: readonly (SendRequest | (RaceSettings & (TemplatedRequest | { readonly send: SendRequest })))[];
  /** Sent after an execution, to judge caches and encrypted values. */
  readonly reads?: RaceDefinition['concurrent'];
  /** What is not compared: `TABLE`, `TABLE.COLUMN`, `response.FIELD` or a Redis key. `*` matches any text. */
  readonly ignore?: readonly string[];
  /** The titles of known findings, as in `'lost update in accounts.balance'`. They do not fail the race. */
  readonly accept?: readonly string[];
  /** How long recovery may take after a fault (default: `'2s'`), and the wait for a job (at least 10 s). */
  readonly within?: string;
  /** Restarts the application before every execution. Default: only if serial executions differ. */
  readonly restart?: boolean;
  /** Accepts a newer view of the data in a response, and a repeated outside call, with a note. */
  readonly lenient?: boolean;
  /** The rules that must not excuse a difference, such as `'log'` or `'removal'`. */
  readonly disable?: readonly string[];
}

/** The argument of an invariant that is a function. */
export interface InvariantTools {
  /** Runs a read-only SQL query. `role` is needed only if there are several databases. */
  sql(query: string, parameters?: readonly unknown[], role?: string): Promise<Data[]>;
  /** Runs a Redis command, as in `['SMEMBERS', 'dead']`. */
  redis(command: readonly (string | number)[], role?: string): Promise<Data>;
  /** Sends a request. Rejects if there is no response, or if it is a 5xx. */
  http(request: AppRequest): Promise<AppResponse>;
  /** Returns the calls that a mock has received. */
  calls(role: string): Promise<readonly (Omit<MockCall, 'body' | 'response'> & { body: Data; response: Data })[]>;
  /** By name, the successful responses to requests and to the setup, before the function was called. */
  readonly responses: Readonly<Record<string, readonly AppResponse[]>>;
  /** By name, the requests whose outcome is unknown. They may have taken effect. */
  readonly unknown: Readonly<Record<string, readonly Pick<AppResponse, 'request' | 'variables'>[]>>;
  /** The values of the system's options. */
  readonly options: Readonly<Record<string, string>>;
}

/** Returns whether the invariant holds, or the rows that violate it. A failed assertion is a violation, but no other error. */
type CheckInvariant = (tools: InvariantTools) => Awaitable<boolean | readonly unknown[]>;

/** Something that must always be true: a function, or fields as in a system file. */
export type InvariantDefinition =
  | CheckInvariant
  | {
      /** In place of the following fields: a function. */
      readonly check?: CheckInvariant;
      /** A query. Without a condition, it must return no rows. */
      readonly sql?: string;
      /** The values of the query's placeholders, with `{{templates}}`. */
      readonly parameters?: readonly Data[];
      /** In place of `sql`: a Redis command. */
      readonly redis?: readonly (string | number)[];
      /** The role to query, if there are several. */
      readonly database?: string;
      /** In place of `sql`: an HTTP request. */
      readonly request?: AppRequest;
      /** A JSONata condition that must be true. */
      readonly holds?: string;
      /** A JSONata expression that must find nothing. */
      readonly none?: string;
      /** A JSONata expression that must find no value twice. */
      readonly unique?: string;
      /** It need only hold this long after the faults have ended, as in `'10s'`. */
      readonly within?: string;
    };
