import type { Json } from './json.ts';

export const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'] as const;
/** Clients can also send these, most of which are WebDAV's (RFC 4918). */
export const requestMethods = [
  ...methods,
  'OPTIONS',
  'LOCK',
  'UNLOCK',
  'MKCOL',
  'COPY',
  'MOVE',
  'PROPFIND',
  'PROPPATCH',
] as const;

/** For AWS Signature Version 4. */
export interface Signing {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly region: string;
  readonly service: string;
}

export interface HttpRequest {
  readonly method: (typeof requestMethods)[number];
  /** Includes the query string, if any. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON. */
  readonly body?: Json;
  /** Sent verbatim, instead of `body`. */
  readonly text?: string;
  /** Each character of `text` is one byte, as for an upload. Default: UTF-8. */
  readonly encoding?: 'latin1';
  /** The request has no observable effect, so an operation that got no further definitely did not happen. */
  readonly harmless?: boolean;
  /** Leaves out the default header `content-type: application/json`. */
  readonly withoutDefaultType?: boolean;
  /** Returns an `unframed` body too. */
  readonly acceptsUnframed?: boolean;
  /** The transport signs the request, because the signature covers the node's address. */
  readonly signing?: Signing;
  /** The request follows a redirect. */
  readonly isRedirected?: boolean;
}

export interface RequestTarget {
  readonly node: string;
  /** As in `HttpRequest`. */
  readonly path: string;
}

export interface HttpResponse {
  readonly status: number;
  /** Header names are lower case. */
  readonly headers?: Readonly<Record<string, string | readonly string[]>>;
  /** Undefined if the body is not valid JSON. Integers that a double cannot represent exactly become strings. */
  readonly body: Json | undefined;
  /** The raw body, if it is text but not valid JSON. */
  readonly text?: string;
  /** A body that is not text: `\x` and its bytes in hexadecimal, or `sha256:` and its digest if it is long. */
  readonly binary?: string;
  /**
   * The body was delimited only by the connection closing, so it may be truncated. It is omitted, because the partial
   * response of a killed server would be misinterpreted.
   */
  readonly unframed?: true;
}

/** Client TLS settings, as PEM text. Without `ca`, Node's default trust store is used. */
export interface Tls {
  readonly ca?: string;
  readonly certificate?: string;
  readonly key?: string;
}

export const streamFormats = ['json-lines', 'sse', 'websocket'] as const;

/** A request whose response is a stream of messages. */
export interface StreamRequest extends Omit<HttpRequest, 'harmless'> {
  readonly format: (typeof streamFormats)[number];
  /** Sent as JSON: as WebSocket messages, or else as the lines of the body, instead of `body`. */
  readonly send?: readonly Json[];
}

/** A line, a server-sent event or a WebSocket message. */
export interface StreamMessage {
  /** Parsed as in `HttpResponse` if it is JSON, and otherwise the text. */
  readonly body: Json;
  /** The type of a server-sent event. */
  readonly event?: string;
  /** The last event id of a server-sent event, if the stream has set one. */
  readonly id?: string;
}

/** Only a response that refuses the stream has a `body` or `text`. */
export interface StreamResponse extends HttpResponse {
  /**
   * Absent if the server refused the stream. The connection is read only as fast as this is iterated, and closed when
   * the iteration ends. Throws if the stream breaks or is invalid. An incomplete last message is never delivered.
   */
  readonly messages?: AsyncIterable<StreamMessage>;
}
