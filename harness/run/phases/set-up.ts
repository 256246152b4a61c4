import type { System } from '../../../system-under-test/contract/system.ts';
import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import type { Exchange } from '../../client/exchange.ts';
import { RequestContext } from '../../client/request-context.ts';
import { explainTimeout, timeoutOfAtLeast } from '../../client/request-timeout.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { sleep, type Time } from '../../support/time.ts';

/** Timeout for each request. A system that declares a slower start may also be slower to set up. */
const minTimeoutMs = 10_000;
/** Timeout for the whole set-up, which may be user code that never returns. */
export const setUpLimitMs = 300_000;

/** Runs the system's set-up before clients start. @throws EnvironmentError if it fails or is interrupted */
export async function setUp(
  system: System,
  running: RunningCluster,
  node: string,
  time: Time,
  signal?: AbortSignal,
  exchanges?: Exchange[],
): Promise<void> {
  if (system.setUp === undefined) return;
  const transport = running.transport();
  const send = transport.send;
  // Each further request could change a database that is not the run's.
  transport.send = (...request) => {
    const failure = running.infrastructureError();
    return failure === undefined ? send.apply(transport, request) : Promise.reject(new Error(failure));
  };
  const nodes = clientNodes(system.topology, running.cluster.nodes);
  const timeoutMs = timeoutOfAtLeast(Math.max(minTimeoutMs, system.processes?.readyWithinMs ?? 0), system);
  const over = new AbortController();
  const giveUp = async (): Promise<never> => {
    await sleep(time, setUpLimitMs, AbortSignal.any(signal === undefined ? [over.signal] : [over.signal, signal]));
    throw new Error(signal?.aborted ? 'interrupted' : `timed out after ${setUpLimitMs / 1000} s`);
  };
  try {
    await Promise.race([
      system.setUp(new RequestContext({ node, nodes, transport, time, timeoutMs, exchanges })),
      giveUp(),
    ]);
  } catch (error) {
    // biome-ignore lint/style/useErrorCause: the cause names the request, whose path may contain a secret
    throw new EnvironmentError(`setup: on ${node}: ${explainTimeout((error as Error).message, timeoutMs)}`);
  } finally {
    over.abort('done');
    await transport.close();
  }
}
