import type {
  HttpRequest,
  HttpResponse,
  RequestTarget,
  StreamRequest,
  StreamResponse,
} from '../../system-under-test/contract/http.ts';
import type { Json } from '../../system-under-test/contract/json.ts';
import { NoResponse, type OperationContext, type Session } from '../../system-under-test/contract/operation.ts';
import { nsPerMs, type Time } from '../support/time.ts';
import { type Exchange, exchangeOf } from './exchange.ts';
import type { Reply, Transport } from './transport.ts';

export interface ContextOptions {
  readonly node: string;
  readonly nodes: readonly string[];
  readonly transport: Transport;
  readonly time: Pick<Time, 'nowNs'>;
  /** The total time for all requests made through this context. */
  readonly timeoutMs: number;
  readonly session?: Session | undefined;
  /** If present, each HTTP request is added to it once it has ended. */
  readonly exchanges?: Exchange[] | undefined;
  /** Present for a subscription. `timeoutMs` then applies to each request. */
  readonly emit?: (message: Json) => Promise<void>;
}

/** The context passed to an operation or to a status query. It tracks whether any request may have taken effect. */
export class RequestContext implements OperationContext {
  readonly node: string;
  readonly session?: Session;
  readonly emit?: (message: Json) => Promise<void>;
  readonly #options: ContextOptions;
  readonly #startedNs: number;
  /** Created lazily, because few operations use the signal. */
  #controller: AbortController | undefined;
  #isOver = false;
  /** True once a request may have changed the system's state. */
  #mayHaveChanged = false;
  /** The last response received. */
  lastResponse: HttpResponse | undefined;
  /** True once a request has followed a redirect. */
  wasRedirected = false;
  /** The number of in-flight requests that may change state. An operation may send several concurrently. */
  #inFlight = 0;
  /** The node of each request or connection attempt that has not ended. */
  readonly #pending: string[] = [];
  #lastContacted: string;
  #contactedSeveral = false;

  constructor(options: ContextOptions) {
    this.#options = options;
    this.node = options.node;
    this.#lastContacted = options.node;
    if (options.session !== undefined) this.session = options.session;
    if (options.emit !== undefined) this.emit = options.emit;
    this.#startedNs = options.time.nowNs();
  }

  get nodes(): readonly string[] {
    return [this.node, ...this.#options.nodes.filter((node) => node !== this.node)];
  }

  /**
   * The node that served the operation: the last one that it sent a request to or connected to. An operation that
   * contacts several nodes concurrently, as for a quorum, is attributed to the client's own node.
   */
  get servedBy(): string {
    return this.#contactedSeveral ? this.node : this.#lastContacted;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#isOver) this.#controller.abort();
    return this.#controller.signal;
  }

  readonly nowMs = (): number => this.#options.time.nowNs() / nsPerMs;

  /** An arrow function rather than a method, so that operations can destructure the context. */
  readonly http = async (request: HttpRequest, node = this.node): Promise<HttpResponse> => {
    const timeoutMs = this.#remainingMs(`${request.path} to ${node}`);
    const isHarmless = request.harmless === true;
    const weight = isHarmless ? 0 : 1;
    this.#inFlight += weight;
    this.wasRedirected ||= request.isRedirected === true;
    this.#startRequest(node);
    const { transport, exchanges } = this.#options;
    const sent = exchanges && transport.describe?.(node, request);
    const reply = await transport.send(node, request, { timeoutMs });
    if (sent !== undefined) exchanges?.push(exchangeOf(node, sent, reply));
    this.#endRequest(node);
    this.#inFlight -= weight;
    if (reply.kind === 'response') {
      this.#mayHaveChanged ||= !isHarmless;
      this.lastResponse = reply;
      return reply;
    }
    const notSent = reply.kind === 'fail';
    const detail = `${request.path} to ${node}: ${reply.detail}`;
    const error = this.#noResponse(errorMessageOf(reply), {
      notSent,
      isHarmless,
      detail,
      isUndecodable: reply.error === 'unreadable',
    });
    this.#mayHaveChanged ||= !notSent && !isHarmless;
    throw error;
  };

  readonly locate = (location: string, from: RequestTarget): RequestTarget | undefined =>
    this.#options.transport.locate?.(location, from);

  readonly stream = async (request: StreamRequest, node = this.node): Promise<StreamResponse> => {
    const { transport } = this.#options;
    if (transport.stream === undefined) throw new Error('this transport does not support streams');
    const timeoutMs = this.#remainingMs(`${request.path} to ${node}`);
    this.#mayHaveChanged = true;
    this.#startRequest(node);
    try {
      return await transport.stream(node, request, { timeoutMs, signal: this.signal });
    } finally {
      this.#endRequest(node);
    }
  };

  readonly connection = async (node = this.node): Promise<never> => {
    const { transport } = this.#options;
    if (transport.connect === undefined) throw new Error('this transport does not support connections');
    const timeoutMs = this.#remainingMs(`a connection to ${node}`);
    this.#startRequest(node);
    const connection = await transport.connect(node, { timeoutMs }).catch((error: Error) => {
      this.#endRequest(node);
      throw this.#noResponse(error.message, { notSent: true, detail: `${node}: ${error.message}` });
    });
    this.#endRequest(node);
    // The operation must not start if the connection arrived after the timeout.
    this.#remainingMs(`a request to ${node}`);
    this.#mayHaveChanged = true;
    return connection as never;
  };

  /** Marks the operation as finished or abandoned, and aborts its signal. */
  end(): void {
    this.#isOver = true;
    this.#controller?.abort();
  }

  #startRequest(node: string): void {
    this.#contactedSeveral ||= this.#pending.some((other) => other !== node);
    this.#pending.push(node);
    this.#lastContacted = node;
  }

  #endRequest(node: string): void {
    this.#pending.splice(this.#pending.indexOf(node), 1);
  }

  /** @throws NoResponse if no time is left */
  #remainingMs(what: string): number {
    const { time, timeoutMs } = this.#options;
    const leftMs = this.emit === undefined ? timeoutMs - (time.nowNs() - this.#startedNs) / nsPerMs : timeoutMs;
    if (leftMs > 0 && !this.#isOver) return leftMs;
    throw this.#noResponse('timeout', { notSent: true, detail: `${what}: no time is left` });
  }

  #noResponse(
    message: string,
    { notSent = false, isHarmless = false, detail = '', isUndecodable = false },
  ): NoResponse {
    const didNotHappen = !this.#mayHaveChanged && this.#inFlight === 0 && (notSent || isHarmless);
    return new NoResponse(message, { notSent, didNotHappen, detail, misread: isUndecodable ? 'truncated' : undefined });
  }
}

/** Errors caused by configuration or limits include their detail. Routine network errors are reported by code only. */
const errorMessageOf = ({ error, detail }: Exclude<Reply, { kind: 'response' }>): string =>
  ['untrusted', 'not-sent', 'too-large', 'unreadable'].includes(error) ? `${error}: ${detail}` : error;
