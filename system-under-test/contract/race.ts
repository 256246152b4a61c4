/** Requests of an application that `faultline race` runs against each other. */
import type { Invariant, Redactor, StateReaders } from './application.ts';
import type { Json } from './json.ts';

type Http = StateReaders['http'];

export interface Race {
  readonly name: string;
  readonly requests: readonly RaceRequest[];
  /** Patterns of the tables, columns, keys and fields that are not compared. */
  readonly ignore: readonly string[];
  /** The titles of findings that do not fail the race. */
  readonly accept: readonly string[];
  /** How long background work may take to complete or undo a request after a fault. */
  readonly withinMs: number | undefined;
  /** The application is restarted before every execution. */
  readonly restart: boolean;
  readonly redactor: Redactor;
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
  readonly place: string;
}

export interface PreparedRace {
  readonly invariants: readonly Invariant[];
  /** Always sends the same values, and the cookies that the setup left: a concurrent request cannot have newer ones. */
  send(request: number, http: Http): Promise<RaceAnswer>;
}

export interface RaceAnswer {
  readonly kind: 'ok' | 'failed' | 'unknown';
  /** `POST /shows/1/book`, with its body. */
  readonly request: string;
  /** Absent if there was no response. The body is then the reason. */
  readonly status?: number;
  readonly body: Json;
}
