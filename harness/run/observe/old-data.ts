/**
 * Checkers assume an empty store. A private view keeps a run from leaving data, but not from finding some: in a file that
 * the project already has, or in a path or a server that the system file allows.
 */
import type { Value } from '../../../checkers/history/operation.ts';
import { brief } from '../../../system-under-test/contract/json.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import { randomFrom } from '../../support/random.ts';
import { isRead } from '../../workloads/effects.ts';
import type { ClientOperation } from '../../workloads/generator/generator.ts';
import type { Clients } from '../clients/clients.ts';
import type { RunPlan } from '../plan.ts';

const maxReads = 3;
const maxSteps = 100;

/** Reads the workload's first keys before any write, and describes a value that it finds. */
export async function findOldData(plan: RunPlan, clients: Clients, node: string): Promise<string | undefined> {
  const { system, workload, environment } = plan;
  // Other nodes start on new disks, or get keys with a new prefix.
  const isLocalProgram =
    environmentNamed(environment).nodes === 'processes' && (system.simulation ?? system.stdio) === undefined;
  // A user's generator may have side effects.
  if (!isLocalProgram || workload.isOwn || workload.object === 'request') return undefined;
  for (const operation of firstReads(plan, clients.nodes)) {
    const found = await readValues(clients, { ...operation, node });
    if (found === undefined) return undefined;
    const [first] = found;
    if (first === undefined) continue;
    // No run can have left a value under an unused key. A store that returns one invents values.
    const control = withUnusedKeys(operation);
    if (control && (await readValues(clients, { ...control, node }))?.length) return undefined;
    return `the store was not empty: before the first write, a read of ${brief(first.key)} returned ${brief(first.value)} (remedy: keep each node's data in its {{directory}})`;
  }
  return undefined;
}

/** The values that a workload may have written. Undefined if the read fails. */
async function readValues(clients: Clients, operation: ClientOperation & { readonly node: string }) {
  const result = await clients.performUnrecorded(operation);
  if (result.type !== 'ok') return undefined;
  const reads = operation.f === 'txn' ? stepsOf(result.value) : [['r', operation.key, result.value]];
  return reads.map(([, key = null, value = null]) => ({ key, value })).filter(({ value }) => isWrittenValue(value));
}

const stepsOf = (value: Value | undefined): Value[][] => (Array.isArray(value) ? value.filter(Array.isArray) : []);

/** Beyond the keys of any run, and within 32 bits. */
const unusedNumber = 987_654_321;

/** It keeps the type and the prefix, so that the store treats it like the real key. */
const unusedKey = (key: Value | undefined): Value =>
  typeof key === 'number' ? key + unusedNumber : `${key}${unusedNumber}`;

/** Undefined for a read without a key. */
function withUnusedKeys(read: ClientOperation): ClientOperation | undefined {
  if (read.f === 'txn') return { ...read, value: stepsOf(read.value).map(([, key]) => ['r', unusedKey(key), null]) };
  return read.key === undefined ? undefined : { ...read, key: unusedKey(read.key) };
}

/** Workloads write positive numbers, or strings that stand for them. Any other response is a matter for the checkers. */
function isWrittenValue(value: Value | undefined): boolean {
  if (Array.isArray(value)) return value.some(isWrittenValue);
  return typeof value === 'number' ? value > 0 : typeof value === 'string' && value !== '';
}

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
