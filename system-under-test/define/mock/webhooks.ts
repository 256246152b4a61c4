/** Delivers the webhooks of a mock at least once. */
import type { HttpRequest } from '../../contract/http.ts';
import type { Journal } from './journal.ts';
import type { Webhook } from './routes.ts';

// Not an import, for the same reason as in server.ts.
const http = process.getBuiltinModule('node:http');

const timeoutMs = 5000;
const firstRetryMs = 100;
const maxRetryMs = 1000;
const maxInFlight = 32;

interface Delivery extends Webhook {
  /** The number of the call. */
  readonly number: number;
  attempts: number;
  wasRejected: boolean;
}

export class Webhooks {
  readonly #addresses: Readonly<Record<string, readonly string[]>>;
  readonly #journal: Journal;
  readonly #log: (line: string) => void;
  readonly #due = new Set<Delivery>();
  #inFlight = 0;
  #isStopped = false;
  #isHeld = false;
  #lastDropped = 0;

  /** `addresses` has the `host:port` of each node, by role. */
  constructor(addresses: Readonly<Record<string, readonly string[]>>, journal: Journal, log: (line: string) => void) {
    this.#addresses = addresses;
    this.#journal = journal;
    this.#log = log;
  }

  deliver(number: number, webhook: Webhook): void {
    this.#enqueue({ ...webhook, number, attempts: 0, wasRejected: false });
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Drops the webhooks of the calls up to `lastDropped`, and keeps later ones until `resume`. */
  hold(lastDropped: number): void {
    this.#isHeld = true;
    this.#lastDropped = lastDropped;
    this.#due.clear();
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  take(): Webhook[] {
    const due = Array.from(this.#due, ({ to, request }) => ({ to, request }));
    this.#due.clear();
    return due;
  }

  resume(): void {
    this.#isHeld = false;
    this.#sendDue();
  }

  #enqueue(delivery: Delivery): void {
    if (delivery.number <= this.#lastDropped) return;
    this.#due.add(delivery);
    this.#sendDue();
  }

  #sendDue(): void {
    for (const delivery of this.#due) {
      if (this.#isStopped || this.#isHeld || this.#inFlight >= maxInFlight) return;
      this.#due.delete(delivery);
      this.#inFlight++;
      void this.#attempt(delivery).then(() => {
        this.#inFlight--;
        this.#sendDue();
      });
    }
  }

  /** Each attempt goes to the next node of the role, as through a load balancer. */
  async #attempt(delivery: Delivery): Promise<void> {
    const { number, to, request } = delivery;
    const addresses = this.#addresses[to]!;
    const attempt = delivery.attempts++;
    const outcome = await send(addresses[(number + attempt) % addresses.length]!, request).catch(
      (error: Error) => error.message,
    );
    if (this.#isStopped) return;
    const isDelivered = typeof outcome === 'number' && outcome >= 200 && outcome < 300;
    if (isDelivered || attempt === 0)
      this.#log(`webhook of call ${number}, attempt ${attempt + 1}: ${request.method} ${request.path}: ${outcome}`);
    if (isDelivered) return this.#journal.append({ kind: 'delivered', number });
    if (typeof outcome === 'number' && !delivery.wasRejected) {
      delivery.wasRejected = true;
      this.#journal.append({ kind: 'rejected', number, status: outcome });
    }
    setTimeout(() => this.#enqueue(delivery), Math.min(firstRetryMs * 2 ** attempt, maxRetryMs)).unref();
  }
}

/** Resolves to the status. */
function send(address: string, { method, path, headers = {}, body }: HttpRequest): Promise<number> {
  return new Promise((resolve, reject) => {
    const options = { method, agent: false, signal: AbortSignal.timeout(timeoutMs) };
    const request = http
      .request(`http://${address}${path}`, options, (response) => {
        response.on('error', reject).resume();
        resolve(response.statusCode!);
      })
      .on('error', reject);
    if (body !== undefined) request.setHeader('content-type', 'application/json');
    for (const [name, value] of Object.entries(headers)) if (value !== null) request.setHeader(name, String(value));
    request.end(body === undefined ? undefined : JSON.stringify(body));
  });
}
