import { createSocket, type Socket } from 'node:dgram';
import { EventEmitter, once } from 'node:events';
import { isIP } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../support/defined.ts';
import type { Family } from './rules.ts';

const maxRemembered = 1000;

/** Probes of one direction: the receiver reports a datagram to the harness, so no reply crosses the link. */
export class Datagrams {
  readonly #sockets = new Map<number, Socket>();
  readonly #arrivals = new EventEmitter();
  #received: string[] = [];

  /** Resolves to the port. */
  async listen(family: Family): Promise<number> {
    const socket = createSocket({ type: `udp${family}`, ipv6Only: family === 6 }, (bytes) => {
      this.#received = [...this.#received.slice(-maxRemembered), String(bytes)];
      this.#arrivals.emit(`datagram ${bytes}`);
    });
    this.#sockets.set(family, socket);
    await once(socket.bind(0), 'listening');
    return socket.address().port;
  }

  send({ host, port }: Endpoint, text: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const socket = defined(this.#sockets.get(isIP(host)), 'a node has a socket for each family of its addresses');
      socket.send(text, port, host, (error) => (error ? reject(error) : resolve()));
    });
  }

  async receives(text: string, timeoutMs: number): Promise<boolean> {
    if (this.#received.includes(text)) return true;
    // In a busy process, the datagram may already be in the socket when the timer fires.
    await once(this.#arrivals, `datagram ${text}`, { signal: AbortSignal.timeout(Math.ceil(timeoutMs)) }).catch(() =>
      setImmediate(),
    );
    return this.#received.includes(text);
  }
}
