/** The network helper's end of the connections that it carries over its stdin and stdout. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';

export type TunnelMessage = { readonly connection: number } & (
  | { readonly kind: 'open'; readonly from: string }
  | { readonly kind: 'data'; readonly base64: string }
  | { readonly kind: 'end' | 'close' }
);

export class Tunnel {
  readonly #send: (message: TunnelMessage) => void;
  readonly #sockets = new Map<number, Socket>();
  #lastConnection = 0;

  constructor(send: (message: TunnelMessage) => void) {
    this.#send = send;
  }

  /** Resolves to the port. */
  async listen(address: string): Promise<number> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket));
    await once(server.listen(0, address), 'listening');
    return (server.address() as AddressInfo).port;
  }

  receive(message: TunnelMessage): void {
    const socket = this.#sockets.get(message.connection);
    if (message.kind === 'data') socket?.write(message.base64, 'base64');
    else if (message.kind === 'end') socket?.end();
    else socket?.destroySoon();
  }

  #accept(socket: Socket): void {
    const connection = ++this.#lastConnection;
    this.#sockets.set(connection, socket);
    this.#send({ kind: 'open', connection, from: socket.remoteAddress ?? '' });
    socket.on('data', (bytes) => this.#send({ kind: 'data', connection, base64: bytes.toString('base64') }));
    socket.on('end', () => this.#send({ kind: 'end', connection }));
    socket.on('error', () => this.#send({ kind: 'close', connection }));
    socket.on('close', () => this.#sockets.delete(connection));
  }
}
