import type { ChildProcess } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import type { PublishedPort } from '../network/hosts/published-ports.ts';
import type { BoundPort } from './supervisor-protocol.ts';

/** Opens a port on the machine's network for a supervisor that runs in a namespace, and hands the socket over. */
export function bindPort(supervisor: ChildProcess, binding: number, { protocol, host, port }: PublishedPort): void {
  // A client that connects during the handover finds the node not quite started.
  const socket =
    protocol === 'tcp'
      ? createServer((client) => client.resetAndDestroy()).listen({ host, port, exclusive: true })
      : createSocket('udp4').bind({ address: host, port, exclusive: true });
  const close = (): void => void socket.close();
  socket.once('listening', () => supervisor.send({ binding } satisfies BoundPort, socket, close));
  socket.once('error', ({ code = 'unknown error' }: NodeJS.ErrnoException) =>
    supervisor.send({ binding, code } satisfies BoundPort, close),
  );
}
