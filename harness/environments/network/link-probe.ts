/**
 * Tests whether bytes get through a link on the same path as a peer's: through the link's proxy to the receiver's peer
 * port, and back.
 */
import net from 'node:net';
import type { LinkProbeBytes } from '../../../system-under-test/contract/system.ts';
import type { Address } from '../../client/http-transport.ts';

export interface ProbeRequest extends LinkProbeBytes {
  readonly address: Address;
  readonly timeoutMs: number;
}

export type ProbeResult =
  | { readonly kind: 'answered'; readonly roundTripMs: number }
  | { readonly kind: 'silent'; readonly how: string }
  /**
   * The connection was refused or closed. The bytes reached something, or the receiver is down, so the result is
   * inconclusive.
   */
  | { readonly kind: 'closed'; readonly how: string };

export function sendProbe({ address, request, reply, encoding, timeoutMs }: ProbeRequest): Promise<ProbeResult> {
  return new Promise((resolve) => {
    const startMs = performance.now();
    const socket = net.connect({ ...address, noDelay: true });
    let seen = '';
    const settle = (result: ProbeResult): void => {
      clearTimeout(timer);
      socket.destroy();
      const isUnexpected = result.kind !== 'answered' && seen !== '';
      resolve(isUnexpected ? { ...result, how: `unexpected reply ${JSON.stringify(seen.slice(0, 80))}` } : result);
    };
    // In a busy process, the reply may already be in the socket when the timer fires. setImmediate runs after the poll
    // phase, so sockets are read once more before the probe times out.
    const timer = setTimeout(
      () => setImmediate(() => settle({ kind: 'silent', how: `no reply within ${Math.round(timeoutMs)} ms` })),
      timeoutMs,
    );
    socket.on('connect', () => socket.write(request, encoding ?? 'utf8'));
    socket.on('data', (bytes) => {
      seen += bytes.toString('latin1');
      if (seen.includes(reply)) settle({ kind: 'answered', roundTripMs: performance.now() - startMs });
    });
    socket.on('error', (error) => settle({ kind: 'closed', how: error.message }));
    socket.on('close', () => settle({ kind: 'closed', how: 'the connection was closed without a reply' }));
  });
}
