import { once } from 'node:events';
import net from 'node:net';

export const proxyServerOptions = { allowHalfOpen: true, pauseOnConnect: true, noDelay: true };

export const listenOnFreePort = (server: net.Server, host: string): Promise<void> =>
  new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, host, resolve);
  });

/** A port that can refuse connections for a while. Only the kernel can do that, and only while nothing listens. */
export class SwitchedListener {
  readonly host: string;
  readonly port: number;
  onConnection: (socket: net.Socket) => void = (socket) => socket.destroy();
  readonly #server: net.Server;
  /** Both ends of a connection to the port, which keeps the kernel from giving it to another program. */
  readonly #reservation: readonly net.Socket[];
  #isListening = true;
  #isClosed = false;

  private constructor(server: net.Server, host: string, reservation: readonly net.Socket[]) {
    this.host = host;
    this.port = (server.address() as net.AddressInfo).port;
    this.#server = server;
    this.#reservation = reservation;
    for (const socket of reservation) socket.on('error', () => undefined).unref();
    server.on('connection', (socket) => this.onConnection(socket));
  }

  /** Listens on an ephemeral port, so that runs never clash. */
  static async open(host: string): Promise<SwitchedListener> {
    const server = net.createServer(proxyServerOptions);
    await listenOnFreePort(server, host);
    // An error of a later `listen` must not go unnoticed.
    server.removeAllListeners('error');
    const client = net.connect({ host, port: (server.address() as net.AddressInfo).port });
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    return new SwitchedListener(server, host, [client, accepted as net.Socket]);
  }

  /** Open connections are not affected. */
  setListening(isListening: boolean): void {
    if (this.#isClosed || isListening === this.#isListening) return;
    this.#isListening = isListening;
    if (isListening) this.#server.listen(this.port, this.host);
    else this.#server.close();
  }

  close(): void {
    this.setListening(false);
    this.#isClosed = true;
    for (const socket of this.#reservation) socket.destroy();
  }
}
