import type { HttpRequest, HttpResponse, RequestTarget } from '../../../system-under-test/contract/http.ts';
import type { Reply, SendOptions, Transport } from '../../client/transport.ts';

/** Records the last reply and can replace responses. */
export class InterceptingTransport implements Transport {
  readonly #transport: Transport;
  readonly #override: (request: number) => HttpResponse | undefined;
  /** Number of requests so far, without those that follow a redirect. */
  count = 0;
  last: Reply | undefined;

  /** `override` is called with the number of each request, starting at 1. */
  constructor(transport: Transport, override: (request: number) => HttpResponse | undefined = () => undefined) {
    this.#transport = transport;
    this.#override = override;
  }

  /** The last reply, if it was a response. */
  get response(): HttpResponse | undefined {
    return this.last?.kind === 'response' ? this.last : undefined;
  }

  async send(node: string, request: HttpRequest, options: SendOptions): Promise<Reply> {
    const made = request.isRedirected ? undefined : this.#override(++this.count);
    const reply = await this.#transport.send(node, request, options);
    this.last = made === undefined || reply.kind !== 'response' ? reply : { kind: 'response', ...made };
    return this.last;
  }

  locate(location: string, from: RequestTarget): RequestTarget | undefined {
    return this.#transport.locate?.(location, from);
  }

  async connect(node: string, options: SendOptions): Promise<unknown> {
    return this.#transport.connect?.(node, options);
  }

  close(): Promise<void> {
    return this.#transport.close();
  }
}

export function describeReply(reply: Reply | undefined): string {
  if (reply === undefined) return 'none';
  if (reply.kind !== 'response') return reply.detail;
  return `HTTP ${reply.status} ${JSON.stringify(reply.body ?? reply.text ?? null).slice(0, 200)}`;
}
