import type {
  ConnectionDisruptor,
  DisruptableConnection,
} from '../../../../../environments/network/connection-disruptor.ts';

interface Endpoint {
  readonly peer: Endpoint | undefined;
  onReset(): void;
}

/** A connection between two processes, as the faults `lost-reply` and `connection-reset` see it. */
export class Connection implements DisruptableConnection {
  isHanging = false;
  readonly #dialer: Endpoint;
  readonly #disruptor: ConnectionDisruptor;
  /** The dialer has sent bytes since the other end last did, so that end's next bytes start a reply. */
  #isReplyDue = false;

  constructor(dialer: Endpoint, disruptor: ConnectionDisruptor) {
    this.#dialer = dialer;
    this.#disruptor = disruptor;
    disruptor.connections.add(this);
  }

  onRequest(): void {
    this.#isReplyDue = true;
  }

  deliversReply(): boolean {
    if (this.isHanging) return false;
    const outcome = this.#isReplyDue ? this.#disruptor.onReply() : undefined;
    this.#isReplyDue = false;
    if (outcome === 'reset') this.reset();
    this.isHanging = outcome === 'hang';
    return outcome === undefined;
  }

  reset(): void {
    this.#dialer.onReset();
    this.#dialer.peer!.onReset();
  }

  forget(): void {
    this.#disruptor.connections.delete(this);
  }
}
