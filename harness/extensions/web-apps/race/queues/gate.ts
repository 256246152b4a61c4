/** Runs the statements of queues that are no steps. While it is closed, it holds the fetches, so that no job starts unseen. */

import { encodeCommand } from '../../../../environments/services/redis/proxy-login.ts';
import { defined } from '../../../../support/defined.ts';
import { nowMs, type Time } from '../../../../support/time.ts';
import type { Exchange, ProxiedConnection } from '../../databases/statements/exchange.ts';
import type { Step } from '../traffic/step.ts';
import { mayBlock } from './queue.ts';

export class Gate {
  /** Set during an execution. A worker gets the reply when this resolves, so it cannot act on a job that has no lane. */
  inspect: ((step: Step) => Promise<void>) | undefined;
  /** The nodes that have fetched since they were started. */
  readonly fetchers = new Set<string>();
  readonly #time: Time;
  readonly #onSend: (step: Step) => void;
  /** With the time of their arrival. */
  readonly #held = new Map<Step, number>();
  readonly #sent = new Map<Exchange, Step>();
  #inspections = 0;

  constructor(time: Time, onSend: (step: Step) => void) {
    this.#time = time;
    this.#onSend = onSend;
  }

  /** Oldest first. */
  get held(): Step[] {
    for (const step of this.#held.keys()) {
      const { connection } = step.exchange;
      // The worker has given up, and a job that the fetch took would be lost.
      if (connection.isAbandoned) connection.close();
      if (connection.isClosed) this.#held.delete(step);
    }
    return [...this.#held.keys()];
  }

  get isBusy(): boolean {
    return this.#inspections > 0 || this.unanswered.some((step) => step.exchange.isNext && !mayBlock(step));
  }

  /** The fetches that have been sent, and not yet answered. */
  get fetching(): Step[] {
    return this.unanswered.filter(({ queue }) => queue!.use === 'fetch');
  }

  /** Notes a fetch, also before the database is tracked. */
  observe(step: Step): void {
    if (step.queue?.use !== 'fetch') return;
    step.queue.queue.onFetch(step, nowMs(this.#time));
    this.fetchers.add(step.exchange.connection.link.from);
  }

  hold(fetch: Step): void {
    this.#held.set(fetch, nowMs(this.#time));
  }

  send(step: Step): void {
    this.#held.delete(step);
    this.#sent.set(step.exchange, step);
    this.#onSend(step);
    step.exchange.send();
  }

  /** Returns whether there were any. */
  release(heldForMs = 0): boolean {
    const due = this.held.filter((step) => this.#held.get(step)! + heldForMs <= nowMs(this.#time));
    for (const step of due) this.send(step);
    return due.length > 0;
  }

  /** A held fetch would hold all later statements of its connection. */
  releaseOn(connection: ProxiedConnection): void {
    for (const step of this.held) if (step.exchange.connection === connection) this.send(step);
  }

  async onReply(exchange: Exchange): Promise<void> {
    const step = this.#sent.get(exchange);
    if (step === undefined) return;
    const { queue, use } = defined(step.queue, 'a step of a queue names it');
    this.#sent.delete(exchange);
    if (mayBlock(step) && reissueIfEndless(exchange)) return;
    if (use === 'fetch') queue.onFetched(step, nowMs(this.#time));
    this.#inspections++;
    if (use === 'fetch' || (step.kind !== 'read' && !exchange.connection.isInTransaction)) await this.inspect?.(step);
    this.#inspections--;
    exchange.deliver();
  }

  get unanswered(): Step[] {
    for (const exchange of this.#sent.keys()) if (exchange.connection.isClosed) this.#sent.delete(exchange);
    return [...this.#sent.values()];
  }
}

/** A restore ends blocking pops. Without a timeout, the worker expects no empty reply, so it only sees a longer wait. */
function reissueIfEndless({ connection, statements, reply }: Exchange): boolean {
  const { text, parameters } = statements[0]!;
  if (!text.startsWith('B') || reply!.summary !== 'null' || Number(parameters.at(text === 'BLMPOP' ? 0 : -1)) !== 0)
    return false;
  return connection.reissue?.(Buffer.from(encodeCommand([text, ...parameters.map(String)]))) ?? false;
}
