import type { World } from '../../contract/world.ts';
import type { Command, Origin } from './command.ts';
import { hostOf } from './member.ts';

/** A client request on its way to the leader. */
export interface Forward {
  readonly kind: 'forward';
  /** Only the leader of this term may accept it. */
  readonly term: number;
  readonly command: Command<unknown>;
}

/** A forwarded request was not logged, and never will be. */
export interface Refused {
  readonly kind: 'refused';
  readonly origin: Origin;
  readonly leader: string | null;
}

/**
 * A message between nodes: a consensus message or a forwarded client request. It names members because the network
 * addresses only hosts, and a host may become a different member while the message is in flight.
 */
type Envelope = { readonly from: string; readonly to: string } & (
  | { readonly message: unknown }
  | { readonly request: Forward | Refused }
);

interface Receiver {
  message(from: string, message: unknown): void;
  request(from: string, request: Forward | Refused): void;
}

/** One member's messages to and from the other members. */
export class Peers {
  readonly #network: World['network'];
  readonly #member: string;
  #stopped = false;

  constructor(network: World['network'], member: string) {
    this.#network = network;
    this.#member = member;
  }

  listen(receiver: Receiver): void {
    this.#network.receive((_host, received) => {
      const envelope = received as Envelope;
      if (envelope.to !== this.#member) return;
      if ('message' in envelope) receiver.message(envelope.from, envelope.message);
      else receiver.request(envelope.from, envelope.request);
    });
  }

  send(to: string, message: unknown): void {
    this.#post({ from: this.#member, to, message });
  }

  sendRequest(to: string, request: Forward | Refused): void {
    this.#post({ from: this.#member, to, request });
  }

  /** Nothing is sent from now on. */
  stop(): void {
    this.#stopped = true;
  }

  #post(envelope: Envelope): void {
    if (!this.#stopped) this.#network.send(hostOf(envelope.to), envelope);
  }
}
