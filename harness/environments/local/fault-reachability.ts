import { setTimeout as wait } from 'node:timers/promises';
import { EnvironmentError } from '../../support/errors.ts';
import { allPids, type ProcessScanner, type SessionLeader } from '../../support/process-scan.ts';
import { type PortListeners, whySocketsHidden } from '../network/socket-owners.ts';

/** A listening socket may be in the middle of being passed to another process. */
const maxAttempts = 10;
const retryDelayMs = 20;

/**
 * Checks that faults can reach the node.
 *
 * @throws if one of its processes hides its sockets, so that partitions would miss them, or if its ports are served
 * from outside its process tree, such as by a container or a detached daemon. No partition, pause, kill or cleanup
 * would reach such a server.
 */
export async function assertFaultsCanReach(
  scanner: ProcessScanner,
  leader: SessionLeader,
  ports: readonly number[],
  listenersAt: (port: number) => PortListeners | undefined,
): Promise<void> {
  for (const { pid } of [leader, ...scanner.processesOf(leader)]) {
    const why = whySocketsHidden(pid);
    if (why !== undefined) throw new EnvironmentError(`the links of ${leader.name} cannot be cut: ${why}`);
  }
  for (const port of new Set(ports)) {
    for (let attempt = 1; ; attempt++) {
      const listeners = listenersAt(port);
      if (listeners === undefined || listeners.among([leader.pid]).length > 0) break;
      const descendants = scanner.processesOf(leader).map(({ pid }) => pid);
      if (listeners.among(descendants).length > 0) break;
      if (attempt === maxAttempts) throw unreachableError(leader.name, port, listeners.among(allPids()));
      await wait(retryDelayMs);
    }
  }
}

function unreachableError(name: string, port: number, pids: readonly number[]): EnvironmentError {
  const owner = pids.length === 0 ? 'a hidden process' : `process ${pids.join(', ')}`;
  return new EnvironmentError(
    `port ${port} of ${name} is served by ${owner}, which is outside the node's process tree, so faults cannot reach it: run the server directly, in the foreground. That process may still be running`,
  );
}
