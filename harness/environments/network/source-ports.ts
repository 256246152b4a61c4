import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';

/** Records the source ports of the TCP connections that this process opens. The kernel forgets a closed socket's owner. */
export class SourcePorts {
  readonly #ports = new Set<number | undefined>();

  constructor() {
    subscribe('net.client.socket', this.#record);
  }

  /** Those of the ports that this process has not used. */
  foreign(ports: readonly number[]): number[] {
    return ports.filter((port) => !this.#ports.has(port));
  }

  close(): void {
    unsubscribe('net.client.socket', this.#record);
  }

  /** The port is assigned right after `connectionAttempt`, and the socket may be destroyed before `connect`. */
  readonly #record = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    socket.on('connectionAttempt', () => queueMicrotask(() => this.#ports.add(socket.localPort)));
  };
}
