import { Duplex } from 'node:stream';
import type { TunnelMessage } from './inside/tunnel.ts';
import type { NetworkHelper } from './network-helper.ts';

/** Turns the messages of a helper's tunnel into streams. `from` is the client's address. */
export function acceptTunnelled(helper: NetworkHelper, accept: (client: Duplex, from: string) => void): void {
  const streams = new Map<number, Duplex>();

  /** Waiting for the helper's response would add a round trip between two writes. */
  function send(message: TunnelMessage, done: (error: null) => void): void {
    helper.rpc.tunnel(message).catch(() => streams.get(message.connection)?.destroy());
    done(null);
  }

  function open(connection: number): Duplex {
    const stream = new Duplex({
      read: () => undefined,
      write: (bytes: Buffer, _, done) => send({ kind: 'data', connection, base64: bytes.toString('base64') }, done),
      final: (done) => send({ kind: 'end', connection }, done),
      destroy: (_, done) => send({ kind: 'close', connection }, done),
    });
    streams.set(connection, stream);
    return stream.on('close', () => streams.delete(connection));
  }

  helper.onTunnel = (message) => {
    const stream = streams.get(message.connection);
    if (message.kind === 'open') accept(open(message.connection), message.from);
    else if (message.kind === 'data') stream?.push(Buffer.from(message.base64, 'base64'));
    else if (message.kind === 'end') stream?.push(null);
    else stream?.destroy();
  };
}
