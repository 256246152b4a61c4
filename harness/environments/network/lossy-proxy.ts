import net from 'node:net';
import type { Address } from '../../client/http-transport.ts';

/** `break`: the connection breaks and the client can reconnect. `die`: it cannot. `silence`: no response arrives. */
export type Loss = 'break' | 'die' | 'silence';

/** Servers may send preliminary messages. This leaves time for the actual response before disconnecting. */
const disconnectDelayMs = 100;

/** A proxy between clients and a node. After `loseNext`, it forwards the next request and drops the response. */
export class LossyProxy {
  readonly #target: Address;
  readonly #server: net.Server;
  readonly #sockets = new Set<net.Socket>();
  #next: Loss | undefined;

  private constructor(target: Address) {
    this.#target = target;
    this.#server = net.createServer((client) => this.#carry(client));
  }

  static async open(target: Address): Promise<LossyProxy> {
    const proxy = new LossyProxy(target);
    await new Promise<void>((resolve, reject) => {
      proxy.#server.once('error', reject).listen(0, '127.0.0.1', resolve);
    });
    return proxy;
  }

  get address(): Address {
    return { host: '127.0.0.1', port: (this.#server.address() as net.AddressInfo).port };
  }

  loseNext(loss: Loss): void {
    this.#next = loss;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #carry(client: net.Socket): void {
    const node = net.connect(this.#target);
    let lost: Loss | undefined;
    const end = (): void => {
      if (lost === 'die') this.close();
      client.destroy();
      node.destroy();
    };
    client.on('data', (request) => {
      lost ??= this.#next;
      this.#next = undefined;
      node.write(request);
    });
    node.on('data', (response) => {
      if (lost === undefined) client.write(response);
      else if (lost !== 'silence') setTimeout(end, disconnectDelayMs);
    });
    for (const socket of [client, node]) {
      this.#sockets.add(socket);
      socket.on('error', end).on('close', () => {
        this.#sockets.delete(socket);
        end();
      });
    }
  }
}
