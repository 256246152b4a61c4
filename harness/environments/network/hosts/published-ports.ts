/**
 * Makes the nodes' ports reachable from the machine, at the same addresses. So clients, admin commands and the harness need
 * not enter a namespace, and can follow the addresses that nodes advertise.
 */
import { createSocket, Socket as UdpSocket } from 'node:dgram';
import net from 'node:net';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { Flow } from '../flow.ts';
import { dialPlainly } from '../link-proxy.ts';
import type { LinkView } from '../pipe.ts';
import { isLoopback, isWildcard } from '../socket-table.ts';
import { proxyServerOptions } from '../switched-listener.ts';
import type { HostListener } from './host-sockets.ts';
import { addressOfHost, type HostLayout } from './layout.ts';
import type { Protocol } from './scripts.ts';

export interface PublishedPort extends Endpoint {
  readonly protocol: Protocol;
}

/** A socket stays in the namespace in which it was created. Resolves to one of the machine, or to the error's code. */
export type BindOnMachine = (port: PublishedPort) => Promise<net.Server | UdpSocket | string>;

const anyAddress = '0.0.0.0';
/** Debian and Ubuntu give the second one to the machine's name. */
const usualAddresses = ['127.0.0.1', '127.0.1.1'];
const udpIdleMs = 30_000;

const ignore = (): undefined => undefined;

const perfectLink: LinkView = {
  isCut: () => false,
  hidesDisconnects: () => false,
  dueMs: (_, nowMs) => nowMs,
  forwarded: () => undefined,
};

export class PublishedPorts {
  readonly #layout: HostLayout;
  readonly #bind: BindOnMachine;
  readonly #onFailure: (port: PublishedPort, code: string) => void;
  readonly #open = new Map<string, Promise<{ close(): void } | undefined>>();

  constructor(layout: HostLayout, bind: BindOnMachine, onFailure: (port: PublishedPort, code: string) => void) {
    this.#layout = layout;
    this.#bind = bind;
    this.#onFailure = onFailure;
  }

  /** A port is open only while a node listens on it, so that the machine's kernel refuses connections otherwise. */
  async update(listeners: readonly HostListener[]): Promise<void> {
    const wanted = new Map(
      listeners.flatMap((one) => this.#portsOf(one, listeners)).map((port) => [keyOf(port), port]),
    );
    const closing = [...this.#open].filter(([key]) => !wanted.has(key));
    for (const [key] of closing) this.#open.delete(key);
    for (const [key, port] of wanted) if (!this.#open.has(key)) this.#open.set(key, this.#publish(port));
    await Promise.all([...closing.map(async ([, socket]) => (await socket)?.close()), ...this.#open.values()]);
  }

  #portsOf(listener: HostListener, all: readonly HostListener[]): PublishedPort[] {
    const { protocol, host, port, owner } = listener;
    const { sharesLoopback, ports } = this.#layout;
    // No other node or run has an assigned port, so one socket can serve every local address.
    const isAssigned = sharesLoopback && protocol === 'tcp' && ports[owner - 1]?.includes(port);
    const isAtAll = (one: HostListener): boolean =>
      one.protocol === protocol && one.owner === owner && one.port === port && isWildcard(one);
    if (isAssigned && all.some(isAtAll)) return [{ protocol, host: anyAddress, port }];
    const own = addressOfHost(this.#layout, owner);
    const isShared = (address: string): boolean => sharesLoopback && address.startsWith('127.');
    const addresses = isWildcard(listener) ? [own, ...usualAddresses] : [host];
    return addresses.filter((one) => one === own || isShared(one)).map((one) => ({ protocol, host: one, port }));
  }

  async #publish(port: PublishedPort): Promise<{ close(): void } | undefined> {
    const socket = await this.#bind(port);
    const target = { host: port.host, port: port.port };
    if (typeof socket === 'string') {
      // A connection of another program may have the port only briefly, so the next update tries again.
      this.#open.delete(keyOf(port));
      this.#onFailure(port, socket);
      return undefined;
    }
    return socket instanceof UdpSocket ? relayDatagrams(socket, target) : relayConnections(socket, target);
  }
}

const keyOf = ({ protocol, host, port }: PublishedPort): string => `${protocol} ${host}:${port}`;

function relayConnections(received: net.Server, { port }: Endpoint): net.Server {
  function relay(client: net.Socket): void {
    const { localAddress = '', remoteAddress = '' } = client;
    const isFromMachine = isLoopback(remoteAddress) || remoteAddress === localAddress;
    if (!isFromMachine) return void client.on('error', ignore).resetAndDestroy();
    const target = { host: isLoopback(localAddress) ? localAddress : '127.0.0.1', port };
    new Flow(client, {
      forward: perfectLink,
      reverse: perfectLink,
      tap: undefined,
      dial: dialPlainly,
      target: () => target,
      onReply: ignore,
      ended: ignore,
    }).connect();
  }
  // The server that arrives over IPC has the default options.
  return net.createServer(proxyServerOptions, relay).listen(received);
}

function relayDatagrams(outer: UdpSocket, target: Endpoint): { close(): void } {
  const clients = new Map<string, { readonly inner: UdpSocket; readonly idle: NodeJS.Timeout }>();
  function remove(key: string): void {
    const client = clients.get(key);
    clearTimeout(client?.idle);
    client?.inner.close();
    clients.delete(key);
  }
  outer.on('error', ignore).on('message', (request, { address, port }) => {
    const key = `${address}:${port}`;
    const client = clients.get(key) ?? {
      inner: createSocket('udp4', (reply) => outer.send(reply, port, address)).on('error', ignore),
      idle: setTimeout(() => remove(key), udpIdleMs),
    };
    clients.set(key, client);
    client.idle.refresh();
    client.inner.send(request, target.port, target.host);
  });
  return {
    close() {
      for (const key of clients.keys()) remove(key);
      outer.close();
    },
  };
}
