import { simulatedEnvironment } from '../../../harness/extensions/simulation/environment/simulated.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import type { Operation, OperationContext } from '../../../system-under-test/contract/operation.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { callApi } from '../../../system-under-test/kit/client/api-client.ts';

type Environment = ReturnType<typeof simulatedEnvironment>;

export interface RunningNodes {
  /** Resolves to the outcome as the history would record it. Sends to n1 by default. */
  readonly perform: (operation: Operation, node?: string) => Promise<unknown>;
  readonly cluster: Awaited<ReturnType<Environment['start']>>['cluster'];
  readonly sleep: (ms: number) => Promise<void>;
}

export const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

/**
 * Five nodes of a system that have run for two seconds of virtual time. In addition to the system's operations, `ask`
 * sends one raw request.
 */
export function withCluster(
  system: System,
  work: (running: RunningNodes) => Promise<void>,
  options: Readonly<Record<string, string>> = {},
): Promise<void> {
  const environment = simulatedEnvironment((value) => JSON.parse(JSON.stringify(value)));
  const sleep = (ms: number): Promise<void> => new Promise((resolve) => environment.time.after(ms, resolve));
  const start = async (): Promise<void> => {
    const plan = {
      system: { ...system, operations: { ...system.operations, ask: sendRaw } },
      nodes,
      options,
      bugs: [],
      seed: 1,
      clientProcesses: 0,
      runDirectory: '',
      storeDirectory: '',
    };
    const running = await environment.start(plan, new AbortController().signal);
    await sleep(2000);
    const client = running.client(0);
    const perform = (operation: Operation, node = 'n1') => client.perform({ node, operation, timeoutMs: 1500 });
    await work({ perform, cluster: running.cluster, sleep });
    await running.stop();
  };
  return environment.drive(start());
}

const sendRaw = async ({ key, value }: Operation, context: OperationContext) => ({
  value: await callApi(context, String(key), value as { readonly [name: string]: Json }),
});
