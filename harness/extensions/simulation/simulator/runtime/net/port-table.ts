import { isWildcard, type Port } from './addresses.ts';

interface Listening {
  readonly port: Port;
  readonly address: string;
  readonly isDualStack: boolean;
  readonly host: { readonly process: { readonly name: string } };
}

/** Linux's default range. */
const firstEphemeralPort = 32_768;
const ephemeralPorts = 28_232;

/** The ports and Unix sockets of the simulated machine, which all processes share. */
export class PortTable<Listener extends Listening = Listening> {
  readonly #assigned: ReadonlyMap<number, string>;
  /** The process that last listened on each port, or the node to which it is assigned. */
  readonly #owners: Map<Port, string>;
  readonly #listeners = new Map<Port, readonly Listener[]>();
  /** The loopback address of each routed host name. */
  readonly #hosts = new Map<string, string>();
  /** The port that receives all connections to each of those addresses. */
  readonly #routes = new Map<string | undefined, number>();
  #allocated = 0;

  constructor(assigned: ReadonlyMap<number, string>) {
    this.#assigned = assigned;
    this.#owners = new Map(assigned);
  }

  /** Gives an outside host name a loopback address, on which every port leads to `port`. */
  route(name: string, port: number): void {
    const number = this.#hosts.size + 1;
    const address = `127.255.${number >> 8}.${number & 255}`;
    this.#hosts.set(name, address);
    this.#routes.set(address, port);
  }

  /** Takes a routed host's name or address. Undefined for any other host. */
  routedAddress(host: string): string | undefined {
    return this.#routes.has(host) ? host : this.#hosts.get(host.toLowerCase().replace(/\.$/, ''));
  }

  ephemeral(): number {
    for (;;) {
      const port = firstEphemeralPort + (this.#allocated++ % ephemeralPorts);
      if (!this.#assigned.has(port) && this.listener(port) === undefined) return port;
    }
  }

  /** Undefined if the port is not assigned and has never had a listener. */
  owner(port: Port, address?: string): string | undefined {
    return this.listener(port, address)?.host.process.name ?? this.#owners.get(this.#routes.get(address) ?? port);
  }

  /** Every loopback address reaches a port's listener. The address only selects among several. */
  listener(port: Port, address?: string): Listener | undefined {
    const listeners = this.#listeners.get(this.#routes.get(address) ?? port);
    return listeners?.find((listener) => listener.address === address) ?? listeners?.[0];
  }

  isListening(name: string): boolean {
    return [...this.#listeners.values()].flat().some(({ host }) => host.process.name === name);
  }

  /** Returns false if the address is in use. */
  add(listener: Listener): boolean {
    const others = this.#listeners.get(listener.port) ?? [];
    if (others.some((other) => covers(other, listener) || covers(listener, other))) return false;
    this.#listeners.set(listener.port, [...others, listener]);
    this.#owners.set(listener.port, listener.host.process.name);
    return true;
  }

  delete(listener: Listener): void {
    const others = this.#listeners.get(listener.port)?.filter((other) => other !== listener) ?? [];
    this.#listeners.set(listener.port, others);
  }
}

const covers = ({ address, isDualStack }: Listening, other: Listening): boolean =>
  isDualStack ||
  address === other.address ||
  (isWildcard(address) && address.includes(':') === other.address.includes(':'));
