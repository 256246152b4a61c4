/** Checkers assume an empty store. A local server that keeps its data outside its directory still has that of earlier runs. */
import type { Value } from '../../../checkers/history/operation.ts';
import { brief } from '../../../system-under-test/contract/json.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import { randomFrom } from '../../support/random.ts';
import { isRead } from '../../workloads/effects.ts';
import type { ClientOperation } from '../../workloads/generator/generator.ts';
import type { Clients } from '../clients.ts';
import type { RunPlan } from '../plan.ts';

const maxReads = 3;
const maxSteps = 100;

/** Reads the workload's first keys before any write, and describes a value that it finds. */
export async function findOldData(plan: RunPlan, clients: Clients, node: string): Promise<string | undefined> {
  const { system, workload, environment, crash } = plan;
  // Other nodes start on new disks, or get keys with a new prefix.
  const isLocalProgram =
    environmentNamed(environment).nodes === 'processes' && (system.simulation ?? system.maelstrom) === undefined;
  // A user's generator may have side effects, and reads would shift the crash points.
  if (!isLocalProgram || workload.isOwn || workload.object === 'request' || crash !== undefined) return undefined;
  for (const operation of firstReads(plan, clients.nodes)) {
    const result = await clients.performUnrecorded({ ...operation, node });
    if (result.type !== 'ok') return undefined;
    const reads = operation.f === 'txn' ? result.value : [['r', operation.key, result.value]];
    for (const [, key, value] of Array.isArray(reads) ? reads.filter(Array.isArray) : [])
      if (isWrittenValue(value))
        return `the store was not empty: before the first write, a read of ${brief(key)} returned ${brief(value)} (remedy: keep each node's data in its {{directory}})`;
  }
  return undefined;
}

/** Workloads write positive numbers. Any other response is a matter for the checkers. */
const isWrittenValue = (value: Value | undefined): boolean =>
  Array.isArray(value) ? value.some(isWrittenValue) : typeof value === 'number' && value > 0;

function firstReads({ workload, seed }: RunPlan, nodes: readonly string[]): ClientOperation[] {
  const random = randomFrom(seed, 'old data');
  const reads = new Map<string, ClientOperation>();
  let generator = workload.load(undefined, nodes);
  for (let step = 0; step < maxSteps && reads.size < maxReads; step++) {
    const free = step % 2 === 0 ? [0, 1] : [1, 0];
    const next = generator.next({ nowNs: 0, free, workers: 2, processOf: (worker) => worker, random });
    if (next.kind === 'done') break;
    generator = next.rest;
    if (next.kind !== 'operation' || workload.object === 'feed') continue;
    const { f, key, value } = next.operation;
    if (isRead(f, value)) reads.set(JSON.stringify(key ?? value), next.operation);
  }
  return [...reads.values()];
}
