/** What the statement proxy reports of the traffic between an application and its databases and mocks. */
import type { Link } from '../../../../../nemesis/cluster.ts';
import type { Json } from '../../../../../system-under-test/contract/json.ts';
import type { ServiceKind } from '../../../../../system-under-test/contract/service.ts';

/** Valkey uses the protocol of Redis, and mocks use HTTP. */
export type Protocol = Exclude<ServiceKind, 'valkey'> | 'http';

export interface Statement {
  /** SQL, the name of a Redis command in upper case, or `POST /charges`. */
  readonly text: string;
  /** The values of the placeholders, the command's arguments as strings, or the body of the HTTP request. */
  readonly parameters: readonly Json[];
}

export type Row = readonly (readonly [name: string, value: Json])[];

export interface Reply {
  /** One short line: `UPDATE 1`, `1 row: 7, alice`, `0 rows`, the integer `3`, `201`, or the server's error. */
  readonly summary: string;
  readonly isError: boolean;
  /** The whole first row of an SQL result. */
  readonly row?: Row;
  /** The first value that MySQL took from `AUTO_INCREMENT`. */
  readonly insertId?: number;
}

/** Resolves to the rows, with each value as text. */
export type Query = (sql: string) => Promise<string[][]>;

export interface ProxiedConnection {
  /** The same object for all connections between two nodes. */
  readonly link: Link;
  readonly protocol: Protocol;
  /** The server's id of the session: PostgreSQL's backend pid, or MySQL's connection id. */
  readonly sessionId: number | undefined;
  /** Of an SQL connection. */
  readonly database?: string | undefined;
  /** The proxy's own port on its connection to the server, by which Redis lists its clients. */
  readonly localPort: number | undefined;
  /** As of the last complete reply. In Redis, from `MULTI` to `EXEC`. */
  readonly isInTransaction: boolean;
  /** The client is logging in, or waits for the reply to something that is no exchange, such as a prepare. */
  readonly isBusy: boolean;
  /** The options of its login choose an isolation level. */
  readonly setsIsolation?: boolean;
  readonly isClosed: boolean;
  /** The client has closed its side. What it has sent may still be held. */
  readonly isAbandoned?: boolean;
  /**
   * Drops the held reply of its only exchange, and continues as if the client had sent `request` instead. Returns false,
   * and does nothing, if the client has sent more.
   */
  reissue?(request: Buffer): boolean;
  /**
   * Runs the harness's own SQL in the client's session, which alone sees its open transaction. The client's traffic
   * waits, and it gets none of the replies. Undefined unless the connection is idle.
   */
  borrow?<Result>(work: (query: Query) => Promise<Result>): Promise<Result> | undefined;
  /** Closes both sides. Whatever is held is dropped. */
  close(): void;
}

/** The smallest part of a client's traffic that executes statements and that the server answers by itself. */
export interface Exchange {
  readonly connection: ProxiedConnection;
  /** At least one. Several for a batch with one `Sync`, or a pipelined `MULTI` … `EXEC`. */
  readonly statements: readonly Statement[];
  /** All earlier exchanges of its connection have been delivered. */
  readonly isNext: boolean;
  /** Set once the server's reply is complete. */
  readonly reply: Reply | undefined;
  /** Lets it reach the server, after all earlier traffic of its connection. Idempotent. */
  send(): void;
  /** Keeps it from the server until `ready` resolves, even after `send`. */
  delay(ready: Promise<unknown>): void;
  /** Lets the reply reach the client, after all earlier replies. May be called before there is one. Idempotent. */
  deliver(): void;
}

export interface ProxyListener {
  /** The exchange is held until `send`, and its reply until `deliver`. Both may be called from here. */
  onExchange(exchange: Exchange): void;
  /** Called before the last bytes of the reply are delivered. */
  onReply(exchange: Exchange): void;
  /** A connection has opened or closed, or its `isBusy` has changed. */
  onChange(connection: ProxiedConnection): void;
  /** The connection cannot be decoded, as with TLS or compression. Its traffic passes unchanged from now on. */
  onUnreadable(connection: ProxiedConnection, why: string): void;
}
