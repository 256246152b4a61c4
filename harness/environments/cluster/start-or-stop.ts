import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { type FailedCluster, withAdvice } from './failure-advice.ts';

/** Starts the whole cluster, or stops all of it on failure or if `signal` aborts first. @throws EnvironmentError */
export async function startOrStop<Cluster extends FailedCluster & { start(): Promise<void>; stop(): Promise<void> }>(
  cluster: Cluster,
  signal: AbortSignal,
): Promise<Cluster> {
  const interrupt = (): void => void cluster.stop();
  signal.addEventListener('abort', interrupt, { once: true });
  try {
    if (signal.aborted) throw new EnvironmentError('interrupted before it started');
    await cluster.start();
    if (signal.aborted) throw new EnvironmentError('interrupted while the nodes were starting');
    return cluster;
  } catch (error) {
    await cluster.stop();
    if (error instanceof UsageError) throw error;
    const message = error instanceof Error ? error.message : String(error);
    const failure = error instanceof EnvironmentError ? error : new EnvironmentError(message, { cause: error });
    if (!signal.aborted) failure.message = withAdvice(message, cluster);
    throw failure;
  } finally {
    signal.removeEventListener('abort', interrupt);
  }
}
