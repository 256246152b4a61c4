/** Requests of an application that `faultline race` runs against each other. */

import type { Invariant, Redactor, StateReaders } from '../../../../system-under-test/contract/application.ts';
import type { HttpRequest, HttpResponse } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { RaceRows } from '../../../../system-under-test/contract/role-state.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';

type Http = StateReaders['http'];

/** What the races need from a system. A reference system has none of it. */
export interface Racing {
  readonly declared: readonly Race[];
  /** How long work without a hook must send no statement to count as ended. */
  readonly silenceMs: number | undefined;
  createClient(): RaceClient;
}

/** `index.ts` adds it to every system that is defined in YAML or TypeScript. */
export const racingOf = (system: System & { readonly racing?: Racing }): Racing | undefined => system.racing;

export interface Race {
  readonly name: string;
  readonly requests: readonly RaceRequest[];
  /** How many of the prepared reads, from the first, are those of the field `reads`. */
  readonly listedReads: number;
  /** Patterns of the tables, columns, keys and fields that are not compared. */
  readonly ignore: readonly string[];
  /** The titles of findings that do not fail the race. */
  readonly accept: readonly string[];
  /** No finding fails the race, so its search shows them all. */
  readonly acceptsAll?: boolean;
  /** How long background work may take to complete or undo a request after a fault. */
  readonly withinMs: number | undefined;
  /** The application is restarted before every execution. */
  readonly restart: boolean;
  /** A newer view of the data in a response is a note. */
  readonly lenient: boolean;
  /** The names of the rules that must not excuse a difference. */
  readonly disable?: readonly string[];
  /** The application must not connect to anything outside the system. */
  readonly blockOutside?: boolean;
  /** The variables to add to the application's environment. */
  readonly environment?: (() => Promise<Readonly<Record<string, string>>>) | undefined;
  readonly redactor: Redactor;
  /** The rows that some tables have before the race's setup. They replace the system's setup. */
  readonly rows?: (() => Promise<RaceRows>) | undefined;
  /** Sends the system's setup and then the race's own, with new cookies. @throws if a request fails */
  setUp(http: Http): Promise<PreparedRace>;
}

export interface RaceRequest {
  /** Unique within the race. */
  readonly name: string;
  /** How often it is repeated if a fault leaves its outcome unknown. */
  readonly retries: number;
  /** The node that receives it, from 1. */
  readonly instance: number | undefined;
  /** The earlier request whose response it awaits. */
  readonly after?: number | undefined;
  readonly place: string;
}

export interface PreparedRace {
  readonly invariants: readonly Invariant[];
  /** Always sends the same values, and the cookies that the setup left: a concurrent request cannot have newer ones. */
  send(request: number, http: Http): Promise<RaceAnswer>;
  /** Requests that show the data after an execution. */
  readonly reads: readonly ((http: Http) => Promise<RaceAnswer>)[];
}

export interface RaceAnswer {
  readonly kind: 'ok' | 'failed' | 'unknown';
  /** `POST /shows/1/book`, with its body. */
  readonly request: string;
  /** Who sent it, as in `as alice`. Few answers are shown, so this is computed on demand. */
  readonly user?: () => string | undefined;
  /** Absent if there was no response. The body is then the reason. */
  readonly status?: number;
  readonly body: Json;
  /** The names of the cookies to which the response gives a new value. */
  readonly cookies?: readonly string[];
  /** There was a response, but it exceeds a limit or cannot be decoded. */
  readonly isUnreadable?: true;
}

/** A request as a system file states it, with templates. */
export interface RequestEntry extends Pick<HttpRequest, 'method' | 'path' | 'headers' | 'body' | 'text' | 'encoding'> {
  readonly name?: string;
  readonly after?: string;
  readonly client?: string;
  readonly form?: Readonly<Record<string, string>>;
  readonly status?: number;
  readonly answers?: readonly Json[];
}

/** An entry of `races`. */
export interface RaceEntry
  extends Partial<Pick<Race, 'ignore' | 'accept' | 'restart' | 'lenient' | 'disable' | 'blockOutside'>> {
  readonly environment?: Readonly<Record<string, string>>;
  readonly rows?: RaceRows;
  readonly setup?: readonly RequestEntry[];
  readonly concurrent: readonly RequestEntry[];
  readonly reads?: readonly RequestEntry[];
}

export interface HttpExchange {
  readonly request: HttpRequest;
  readonly response: HttpResponse;
  /** The owner of its cookies, if that is known. */
  readonly client?: string | undefined;
  /** Set for a request of the system's setup. */
  readonly setupName?: string | undefined;
}

/** Sends and races requests that are not in the system's definition. */
export interface RaceClient {
  readonly redactor: Redactor;
  /** By name. */
  readonly secrets: Readonly<Record<string, string>>;
  addSecret(name: string, value: string): void;
  /** Forgets all cookies and responses, and sends the system's setup. @throws if that fails */
  begin(http: Http): Promise<void>;
  /** Likewise, without the setup. */
  forget(): void;
  /** Sends each of the system's `requests` a few times. The result starts with the named requests of the setup. */
  sample(http: Http): Promise<HttpExchange[]>;
  /** Later requests can use the response by the entry's name. `cookies` are the names of those that it changed. */
  send(entry: RequestEntry, http: Http): Promise<RaceAnswer & { readonly cookies: readonly string[] }>;
  /** A race without a setup, which uses the latest cookies and responses. */
  continuedRace(name: string, entry: RaceEntry): Race;
  /** A race as if it were in the system's definition. @throws if the entry is invalid */
  race(name: string, entry: unknown): Race;
}
