import type { Connections } from '../../system-under-test/contract/system.ts';

const minDelayMs = 10;
/** It adds to the measured length of an outage. */
const maxDelayMs = 160;

interface Backoff {
  readonly delayMs: number;
  /** Set during the delay. It settles like the attempt that follows. */
  next?: Promise<unknown> | undefined;
}

/**
 * Keeps many clients from overwhelming a node with handshakes. After a failed one, the next follows a growing delay. The
 * clients that arrive during that delay share its failure, or connect after its success. So no client reports a failure
 * from before its call.
 */
export function withBackoff<Connection>(
  connections: Connections<Connection>,
  sleep: (ms: number) => Promise<unknown>,
): Connections<Connection> {
  const backoffs = new Map<string, Backoff>();

  const attempt: Connections<Connection>['open'] = async (address, signal) => {
    const { node } = address;
    const before = backoffs.get(node);
    const onFailure = (): void => {
      if (backoffs.get(node) !== before) return;
      backoffs.set(node, { delayMs: before ? Math.min(maxDelayMs, 2 * before.delayMs) : minDelayMs });
    };
    // A client library may ignore the signal, and never settle.
    signal.addEventListener('abort', onFailure);
    try {
      const connection = await connections.open(address, signal);
      backoffs.delete(node);
      return connection;
    } catch (error) {
      onFailure();
      throw error;
    } finally {
      signal.removeEventListener('abort', onFailure);
    }
  };

  return {
    close: (connection) => connections.close(connection),
    async open(address, signal) {
      const backoff = backoffs.get(address.node);
      if (backoff === undefined) return attempt(address, signal);
      if (backoff.next !== undefined) {
        await backoff.next;
        signal.throwIfAborted();
        return attempt(address, signal);
      }
      const next = sleep(backoff.delayMs).then(() => {
        backoff.next = undefined;
        return attempt(address, signal);
      });
      // Its own client's timeout says nothing about the node.
      backoff.next = next.catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error)));
      backoff.next.catch(() => undefined);
      return next;
    },
  };
}
