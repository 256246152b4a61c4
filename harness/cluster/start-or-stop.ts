import { EnvironmentError, UsageError } from '../support/errors.ts';
import {
  type MaybeTraced,
  obstacleAtStart,
  SuspectedTracerError,
  suspicionAtStart,
  TracedStartError,
} from './tracing.ts';

/** Starts the whole cluster, or stops all of it on failure or if `signal` aborts first. @throws EnvironmentError */
export async function startOrStop<Cluster extends MaybeTraced & { start(): Promise<void>; stop(): Promise<void> }>(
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
    const obstacle = obstacleAtStart(cluster);
    if (obstacle !== undefined) throw new TracedStartError(obstacle, { cause: error });
    const suspicion = signal.aborted || error instanceof UsageError ? undefined : suspicionAtStart(cluster);
    if (suspicion !== undefined && error instanceof Error) throw new SuspectedTracerError(suspicion, { cause: error });
    if (error instanceof EnvironmentError || error instanceof UsageError) throw error;
    throw new EnvironmentError(error instanceof Error ? error.message : String(error), { cause: error });
  } finally {
    signal.removeEventListener('abort', interrupt);
  }
}
