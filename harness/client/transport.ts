import { type ErrorCode, isDefinite } from '../../system-under-test/contract/client-errors.ts';
import type {
  HttpRequest,
  HttpResponse,
  RequestTarget,
  StreamRequest,
  StreamResponse,
} from '../../system-under-test/contract/http.ts';

/** The outcome of one request, as seen from the client's socket. Failures are values, not rejections. */
export type Reply =
  /** A complete response. */
  | ({ readonly kind: 'response' } & HttpResponse)
  /** No byte of the request was sent, so it definitely had no effect. */
  | { readonly kind: 'fail'; readonly error: ClientError; readonly detail: string }
  /** The request may have arrived. It may have taken effect, or may do so later. */
  | { readonly kind: 'info'; readonly error: ClientError; readonly detail: string };

/** A request as the transport sends it. */
export interface SentRequest {
  readonly method: string;
  readonly origin: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly isBinary?: true;
  readonly tls?: ('ca' | 'certificate')[];
}

export interface SendOptions {
  readonly timeoutMs: number;
}

export interface StreamOptions extends SendOptions {
  /** Closes the stream. */
  readonly signal: AbortSignal;
}

/** Sends one client's requests to nodes by name. Never retries. */
export interface Transport {
  send(node: string, request: HttpRequest, options: SendOptions): Promise<Reply>;
  /** What `send` would send now. Undefined if the node has no address. */
  describe?(node: string, request: HttpRequest): SentRequest | undefined;
  /** See `NodeContext.locate`. */
  locate?(location: string, from: RequestTarget): RequestTarget | undefined;
  /** Opens a stream, which only its signal or its reader closes. Rejects if there is no response in time. */
  stream?(node: string, request: StreamRequest, options: StreamOptions): Promise<StreamResponse>;
  /** Returns the connection to a node of a non-HTTP system. Rejects if none exists or can be opened in time. */
  connect?(node: string, options: SendOptions): Promise<unknown>;
  /** Closes these connections, or the one to `node`, so that late responses cannot be matched to later requests. */
  disconnect?(node?: string): Promise<void>;
  close(): Promise<void>;
}

export type ClientError = ErrorCode<'notSent' | 'noResponse'>;

export const failedReply = (error: ClientError, detail: string): Reply => ({
  kind: isDefinite(error) ? 'fail' : 'info',
  error,
  detail,
});
