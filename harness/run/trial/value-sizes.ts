/** Finds out how large the values of a search may be. A trial does that, because a server may even crash on a string. */
import type { Value } from '../../../checkers/history/operation.ts';
import { paddedTo } from '../../client/padded-values.ts';
import { nowMs } from '../../support/time.ts';
import type { ClientOperation } from '../../workloads/generator/generator.ts';
import { minValueBytes } from '../../workloads/value-bytes.ts';
import type { RunState } from '../run-state.ts';
import type { TrialResult } from './result.ts';

const sizes = [minValueBytes, 200, 1024, 4096, 32 * 1024, 256 * 1024];
/** For the operations on one size. A slower system would spend its runs on a few values. */
const maxProbeMs = 2000;

type ValueSizes = Pick<TrialResult, 'valueBytes' | 'valueLimit'>;

export async function probeValueSizes(state: RunState): Promise<ValueSizes> {
  const { plan, environment, signal } = state.options;
  if (plan.workload.options?.['value-bytes'] === undefined || plan.workload.valueBytes !== undefined) return {};
  const node = await findServer(state);
  if (node === undefined) return { valueBytes: 0, valueLimit: 'no node returned a value just after it was written' };
  let valueBytes = 0;
  for (const bytes of sizes) {
    const startMs = nowMs(environment.time);
    const key = `size${bytes}`;
    const problem = await problemWith(state, node, key, [paddedTo(bytes, key, 1), paddedTo(bytes, key, 2)]);
    const isSlow = nowMs(environment.time) - startMs > maxProbeMs;
    if (problem !== undefined || isSlow || signal.aborted)
      return { valueBytes, valueLimit: `a string of ${bytes} bytes ${problem ?? 'took too long'}` };
    valueBytes = bytes;
  }
  return { valueBytes };
}

async function findServer(state: RunState): Promise<string | undefined> {
  for (const node of state.activeClients.nodes)
    if ((await problemWith(state, node, `size${node}`, [1, 2])) === undefined) return node;
  return undefined;
}

/** Takes the values through each operation that the workloads use. */
async function problemWith(
  { options, activeClients }: RunState,
  node: string,
  key: string,
  [first, second]: readonly [Value, Value],
): Promise<string | undefined> {
  const has = (f: string): boolean => Object.hasOwn(options.plan.system.operations, f);
  const mayDelete = has('compare-and-delete') && !options.plan.system.hasOwnDelete;
  const script: { readonly operation: ClientOperation; readonly reads?: Value }[] = [
    { operation: { f: 'write', value: first }, reads: first },
    ...(has('cas') ? [{ operation: { f: 'cas', value: [first, second] }, reads: second }] : []),
    ...(mayDelete ? [{ operation: { f: 'compare-and-delete', value: has('cas') ? second : first }, reads: null }] : []),
  ];
  for (const { operation, reads } of script) {
    const result = await activeClients.performUnrecorded({ ...operation, key, node });
    if (result.type !== 'ok') return `was not accepted by ${operation.f}`;
    const read = await activeClients.performUnrecorded({ f: 'read', key, node });
    if (read.type !== 'ok') return 'could not be read';
    if ((read.value ?? null) !== reads) return `was not read back correctly after ${operation.f}`;
  }
  return undefined;
}
