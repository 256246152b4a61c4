/** Resets the TCP connections that one host has opened to another, and drops their replies, by their packets. */
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { ConnectionDisruptor, type DisruptableConnection } from '../connection-disruptor.ts';
import { flags, flowOf, type Segment, segmentFrame } from './frames.ts';

export type Side = 'client' | 'server';

interface Connection extends DisruptableConnection {
  isHanging: boolean;
  /** The client has sent bytes since the server last did, so the server's next bytes start a reply. */
  isReplyDue: boolean;
  /** Those that are yet to get their reset. */
  readonly resetting: Set<Side>;
}

export class PacketConnections {
  readonly disruptor: ConnectionDisruptor;
  /** By the flow from the client. */
  readonly #connections = new Map<string, Connection>();
  readonly #send: (to: Side, frame: Buffer) => void;

  constructor(random: () => number, send: (to: Side, frame: Buffer) => void) {
    this.disruptor = new ConnectionDisruptor(random);
    this.#send = send;
  }

  get isResetting(): boolean {
    return [...this.#connections.values()].some(({ resetting }) => resetting.size > 0);
  }

  /** For a connection that is already open. */
  add(client: Endpoint, server: Endpoint): void {
    const flow = flowOf({ source: client, destination: server });
    if (this.#connections.has(flow)) return;
    const connection: Connection = {
      isHanging: false,
      isReplyDue: false,
      resetting: new Set(),
      reset: () => {
        this.disruptor.connections.delete(connection);
        connection.resetting.add('client').add('server');
        // A reset needs the exact sequence number. An end reveals it in its reply to a wrong one (RFC 5961).
        this.#send('client', segmentFrame({ source: server, destination: client, sequence: 0, flags: flags.syn }));
        this.#send('server', segmentFrame({ source: client, destination: server, sequence: 0, flags: flags.syn }));
      },
    };
    this.#connections.set(flow, connection);
    this.disruptor.connections.add(connection);
  }

  /** Packets are seen only during a fault, so what is known of the connections ends with it. */
  clear(): void {
    this.#connections.clear();
    this.disruptor.connections.clear();
  }

  /** Whether a segment from this side may go on. */
  passes(segment: Segment, side: Side): boolean {
    const { source, destination } = segment;
    const [client, server] = side === 'client' ? [source, destination] : [destination, source];
    const flow = flowOf({ source: client, destination: server });
    if (segment.flags & flags.syn) {
      this.#remove(flow);
      return true;
    }
    if (side === 'client' && segment.payloadBytes > 0) this.add(client, server);
    const connection = this.#connections.get(flow);
    if (connection === undefined) return true;
    if (connection.resetting.size > 0) {
      this.#answerWithReset(segment, side, connection);
      if (connection.resetting.size === 0) this.#remove(flow);
      return false;
    }
    if (side === 'client') connection.isReplyDue ||= segment.payloadBytes > 0;
    else if (connection.isHanging) return false;
    else if (connection.isReplyDue && segment.payloadBytes > 0 && !this.#deliversReply(connection)) return false;
    if (segment.flags & (flags.fin | flags.reset) && !connection.isReplyDue) this.#remove(flow);
    return true;
  }

  #deliversReply(connection: Connection): boolean {
    const outcome = this.disruptor.onReply();
    connection.isReplyDue = false;
    connection.isHanging = outcome === 'hang';
    if (outcome === 'reset') connection.reset();
    return outcome === undefined;
  }

  #answerWithReset(segment: Segment, side: Side, { resetting }: Connection): void {
    const { source, destination, acknowledged } = segment;
    resetting.delete(side);
    if (segment.flags & flags.reset) return;
    this.#send(
      side,
      segmentFrame({ source: destination, destination: source, sequence: acknowledged, flags: flags.reset }),
    );
  }

  #remove(flow: string): void {
    const connection = this.#connections.get(flow);
    if (connection !== undefined) this.disruptor.connections.delete(connection);
    this.#connections.delete(flow);
  }
}
