/**
 * When a container has finished starting. A Compose file need not declare that a service runs only once, or that it exits
 * until its dependencies are up, so both show only after a while.
 */

interface Starting {
  readonly service: string;
  readonly acceptsConnections: boolean;
  /** It would be a one-shot service if it exited with code 0. */
  readonly mayComplete: boolean;
  readonly hasRestartPolicy: boolean;
  /** Clients use it, so the run waits for its readiness check anyway. */
  readonly servesClients: boolean;
  /** It has a port, and another node depends on it. */
  readonly isAwaited: boolean;
  /** The longest time that it ran before an exit. Undefined if it has not been restarted. */
  readonly longestAttemptMs: number | undefined;
}

const stableMs = 2000;
const shortJobMs = 5000;
const longestWaitMs = 30_000;

/** How long to wait for a service that may run only once. Its name decides nothing else. */
export const jobWaitMs = (service: string): number =>
  /seed|migrat|init|setup|bootstrap|fixture|flyway|liquibase/i.test(service) ? longestWaitMs : shortJobMs;

/** How long the container must have been running before the load begins. */
export function requiredUptimeMs(node: Starting): number {
  const { acceptsConnections, longestAttemptMs } = node;
  return Math.max(
    longestAttemptMs === undefined ? 0 : Math.min(stableMs + 2 * longestAttemptMs, longestWaitMs),
    node.hasRestartPolicy && !node.servesClients ? stableMs : 0,
    node.mayComplete && !acceptsConnections ? jobWaitMs(node.service) : 0,
    node.isAwaited && !acceptsConnections ? longestWaitMs : 0,
  );
}
