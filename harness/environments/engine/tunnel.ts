/** TCP connections that travel over the stdin and stdout of a container, in either direction. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { Endpoint } from '../../../system-under-test/contract/endpoint.ts';

interface Opening {
  /** The client's address. */
  readonly from: string;
  readonly to?: Endpoint | undefined;
}

export type TunnelMessage = { readonly connection: number } & (
  | ({ readonly kind: 'open' } & Opening)
  | { readonly kind: 'data'; readonly base64: string }
  | { readonly kind: 'end' | 'close' }
);

type Send = (message: TunnelMessage) => void;

/** The end at which clients connect. */
export class TunnelEntrance {
  readonly #send: Send;
  readonly #servers: Server[] = [];
  readonly #sockets = new Map<number, Socket>();
  #lastConnection = 0;

  constructor(send: Send) {
    this.#send = send;
  }

  /** Resolves to the port. */
  async listen(address: string, targetOf?: () => Endpoint | undefined): Promise<number> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket, targetOf?.()));
    this.#servers.push(server);
    await once(server.listen(0, address), 'listening');
    return (server.address() as AddressInfo).port;
  }

  receive(message: TunnelMessage): void {
    const socket = this.#sockets.get(message.connection);
    if (message.kind === 'data') socket?.write(message.base64, 'base64');
    else if (message.kind === 'end') socket?.end();
    else socket?.destroySoon();
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets.values()) socket.destroy();
  }

  #accept(socket: Socket, to: Endpoint | undefined): void {
    const connection = ++this.#lastConnection;
    this.#sockets.set(connection, socket);
    this.#send({ kind: 'open', connection, from: socket.remoteAddress ?? '', to });
    socket.on('data', (bytes) => this.#send({ kind: 'data', connection, base64: bytes.toString('base64') }));
    socket.on('end', () => this.#send({ kind: 'end', connection }));
    socket.on('error', () => this.#send({ kind: 'close', connection }));
    socket.on('close', () => this.#sockets.delete(connection));
  }
}

/** The other end, which turns messages into streams. Returns the function that receives the messages. */
export function tunnelExit(send: Send, accept: (client: Duplex, opening: Opening) => void = connectToTarget): Send {
  const streams = new Map<number, Duplex>();

  /** Waiting for a response would add a round trip between two writes. */
  function pass(message: TunnelMessage, done: (error: null) => void): void {
    send(message);
    done(null);
  }

  function open(connection: number): Duplex {
    const stream = new Duplex({
      read: () => undefined,
      write: (bytes: Buffer, _, done) => pass({ kind: 'data', connection, base64: bytes.toString('base64') }, done),
      final: (done) => pass({ kind: 'end', connection }, done),
      destroy: (_, done) => pass({ kind: 'close', connection }, done),
    });
    streams.set(connection, stream);
    return stream.on('close', () => streams.delete(connection));
  }

  return (message) => {
    const stream = streams.get(message.connection);
    if (message.kind === 'open') accept(open(message.connection), message);
    else if (message.kind === 'data') stream?.push(Buffer.from(message.base64, 'base64'));
    else if (message.kind === 'end') stream?.push(null);
    else stream?.destroy();
  };
}

function connectToTarget(client: Duplex, { to }: Opening): void {
  if (to === undefined) {
    client.destroy();
    return;
  }
  const server = connect({ ...to, allowHalfOpen: true, noDelay: true });
  server.on('error', () => client.destroy());
  client.on('close', () => server.destroySoon());
  client.pipe(server).pipe(client);
}

/** An entrance in the harness, whose exit is in a container. A call that fails closes its connection. */
export function entranceThrough(forward: (message: TunnelMessage) => Promise<void>): TunnelEntrance {
  const entrance = new TunnelEntrance((message) => {
    forward(message).catch(() => entrance.receive({ kind: 'close', connection: message.connection }));
  });
  return entrance;
}
