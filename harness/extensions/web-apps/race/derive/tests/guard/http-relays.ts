/** Accepts connections in place of unknown servers, and passes on only those whose client speaks HTTP. */
import { once } from 'node:events';
import net from 'node:net';
import type { Endpoint } from '../../../../../../../system-under-test/contract/topology.ts';
import { addressOf } from '../../../../../../environments/local/machine-servers.ts';

/** A client of MySQL waits for the server's greeting, by default for 10 s. */
const maxSilenceMs = 5000;
const tlsHandshake = 0x16;

export interface RelayOptions {
  /** Whether an HTTP connection may reach the server. */
  allowsHttp(to: Endpoint): boolean;
  /** The client has spoken another protocol, or waits for the server to speak first. */
  onOtherProtocol(to: Endpoint): void;
  /** The connection has ended before its protocol was known. */
  onUnused(to: Endpoint): void;
}

/** A request line, or a TLS handshake that offers HTTP as its application protocol (ALPN). */
function isHttp(first: Buffer): boolean {
  if (first[0] === tlsHandshake) return first.includes('\x08http/1.1') || first.includes('\x00\x03\x02h2');
  return /^[A-Z]+ (\S+ HTTP\/\d|\/\S*$)/.test(first.toString('latin1'));
}

export class HttpRelays {
  readonly #options: RelayOptions;
  /** By the address of the real server. */
  readonly #ports = new Map<string, Promise<number>>();
  readonly #servers: net.Server[] = [];
  readonly #sockets = new Set<net.Socket>();
  readonly #unused = new Map<net.Socket, Endpoint>();

  constructor(options: RelayOptions) {
    this.#options = options;
  }

  /** Resolves to the relay's port, on the loopback address of the server's IP version. */
  portFor(to: Endpoint): Promise<number> {
    const address = addressOf(to);
    if (!this.#ports.has(address)) this.#ports.set(address, this.#listen(to));
    return this.#ports.get(address)!;
  }

  close(): void {
    for (const to of this.#unused.values()) this.#options.onUnused(to);
    this.#unused.clear();
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #listen(to: Endpoint): Promise<number> {
    const server = net.createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#accept(client, to));
    this.#servers.push(server);
    await once(server.listen(0, net.isIPv4(to.host) ? '127.0.0.1' : '::1'), 'listening');
    return (server.address() as net.AddressInfo).port;
  }

  #accept(client: net.Socket, to: Endpoint): void {
    const decide = (first?: Buffer): void => {
      clearTimeout(timer);
      if (!this.#unused.delete(client)) return;
      const speaksHttp = first !== undefined && isHttp(first);
      if (!speaksHttp) this.#options.onOtherProtocol(to);
      if (speaksHttp && this.#options.allowsHttp(to)) this.#relay(client, to, first);
      else client.resetAndDestroy();
    };
    const onEnd = (): void => {
      clearTimeout(timer);
      if (!this.#unused.delete(client)) return;
      this.#options.onUnused(to);
      client.destroy();
    };
    // A harness that was stalled reads what has arrived before it concludes that nothing has.
    const timer = setTimeout(() => setImmediate(() => decide()), maxSilenceMs);
    this.#unused.set(client, to);
    this.#track(client).once('data', decide).once('end', onEnd).once('close', onEnd);
  }

  #relay(client: net.Socket, { host, port }: Endpoint, first: Buffer): void {
    const server = this.#track(net.connect({ host, port, allowHalfOpen: true, noDelay: true }));
    server.on('error', () => client.destroy()).write(first);
    client.on('error', () => server.destroy());
    client.pipe(server).pipe(client);
  }

  #track(socket: net.Socket): net.Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => undefined).once('close', () => this.#sockets.delete(socket));
  }
}
