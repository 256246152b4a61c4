/**
 * Finds nodes that keep opening ports. Polling sees only some of those, so the machine would refuse a client that
 * connects at once, and two nodes could hold one port as a lock without being seen together.
 */
import type { HostListener } from './host-sockets.ts';
import { type HostLayout, isEphemeral } from './layout.ts';

/** A program draws a few ports when it starts, for RPC or for metrics. */
const maxDrawnPorts = 8;

const portOf = ({ protocol, port }: HostListener): string => `${protocol.toUpperCase()} port ${port}`;
const keyOf = (listener: HostListener): string => `${listener.owner} ${portOf(listener)}`;

export class ChangingPorts {
  readonly #layout: Pick<HostLayout, 'nodes' | 'ports'>;
  #open = new Map<string, HostListener>();
  /** The hosts that have closed a fixed port, by `portOf`. */
  readonly #closedBy = new Map<string, number>();
  /** How many ephemeral TCP ports each host has opened. */
  readonly #drawn = new Map<number, number>();

  constructor(layout: Pick<HostLayout, 'nodes' | 'ports'>) {
    this.#layout = layout;
  }

  /** The host's node starts or ends, so its ports change for that reason. */
  forget(host: number): void {
    this.#drawn.delete(host);
    for (const [port, owner] of this.#closedBy) if (owner === host) this.#closedBy.delete(port);
    for (const [key, { owner }] of this.#open) if (owner === host) this.#open.delete(key);
  }

  /** Takes the listeners of all hosts, and describes what shows that a node keeps opening ports. */
  update(listeners: readonly HostListener[]): string | undefined {
    const assigned = this.#layout.ports.flat();
    const before = this.#open;
    this.#open = new Map(listeners.filter(({ port }) => !assigned.includes(port)).map((one) => [keyOf(one), one]));
    for (const [key, one] of before)
      if (!this.#open.has(key) && !isEphemeral(one.port)) this.#closedBy.set(portOf(one), one.owner);
    const opened = [...this.#open].filter(([key]) => !before.has(key));
    return opened.map(([, one]) => this.#onOpened(one)).find((what) => what !== undefined);
  }

  #onOpened(listener: HostListener): string | undefined {
    const { owner, protocol, port } = listener;
    const node = this.#layout.nodes[owner - 1];
    if (this.#closedBy.has(portOf(listener))) return `${node} holds ${portOf(listener)} only briefly`;
    if (protocol !== 'tcp' || !isEphemeral(port)) return undefined;
    const drawn = (this.#drawn.get(owner) ?? 0) + 1;
    this.#drawn.set(owner, drawn);
    return drawn > maxDrawnPorts ? `${node} keeps opening new TCP ports` : undefined;
  }
}
