/**
 * Finds out how large the values of a search may be. Only a refusal or slowness limits them. The operations are part of
 * the trial's history, so a damaged value or a crash is a violation.
 */

import type { Value } from '../../../checkers/history/operation.ts';
import { hasOwnDelete } from '../../../system-under-test/contract/system.ts';
import { keyOfSize, paddedTo } from '../../client/padded-values.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { nowMs } from '../../support/time.ts';
import type { ClientOperation, Completed, Generator } from '../../workloads/generator/generator.ts';
import { minValueBytes } from '../../workloads/value-bytes.ts';
import { areWeak } from '../../workloads/weak-reads.ts';
import type { RunState } from '../run-state.ts';

const sizes = [minValueBytes, 200, 1024, 4096, 32 * 1024, 256 * 1024];
/** For the operations on one size. A slower system would spend its runs on a few values. */
const maxProbeMs = 2000;

type ValueSizes = Pick<TrialResult, 'valueBytes' | 'valueLimit'>;
type Result = Pick<Completed, 'type'> & { readonly value?: Value };
type Perform = (operation: ClientOperation) => Promise<Result | undefined>;

export async function probeValueSizes(state: RunState): Promise<ValueSizes> {
  const { plan, environment, signal } = state.options;
  const isChosen = plan.request.options['value-bytes'] !== undefined;
  if (plan.workload.options?.['value-bytes'] === undefined || isChosen) return {};
  const node = await findServer(state);
  if (node === undefined) return { valueBytes: 0, valueLimit: 'no node returned a value just after it was written' };
  const whyOnlyIntegers = await probeStrings(state, node);
  if (whyOnlyIntegers !== undefined) return { valueBytes: 0, valueLimit: whyOnlyIntegers };
  let valueBytes = 0;
  for (const bytes of sizes) {
    const startMs = nowMs(environment.time);
    const { refusal, wrongRead } = await tryValues(state, recordedAt(state, node), keyOfSize(bytes), [1, 2]);
    const isSlow = nowMs(environment.time) - startMs > maxProbeMs;
    if (refusal !== undefined || isSlow || signal.aborted)
      return { valueBytes, valueLimit: `a string of ${bytes} bytes ${refusal ?? 'took too long'}` };
    valueBytes = bytes;
    // The value is damaged, and a longer one would only make the finding larger.
    if (typeof wrongRead?.value === 'string') break;
  }
  return { valueBytes };
}

async function findServer(state: RunState): Promise<string | undefined> {
  for (const node of state.activeClients.nodes) {
    const { refusal, wrongRead } = await tryValues(state, unrecordedAt(state, node), `size${node}`, [1, 2]);
    if ((refusal ?? wrongRead) === undefined) return node;
  }
  return undefined;
}

/**
 * Describes how the system fails to store strings, if it does. Workloads promise only integers, so a server or a client
 * may convert a string to something else, and no read of one may be recorded yet. The first write is, for a replay of
 * any crash that it causes.
 */
async function probeStrings(state: RunState, node: string): Promise<string | undefined> {
  const first = paddedTo(minValueBytes, 'string', 1);
  const second = paddedTo(minValueBytes, 'string', 2);
  for (const value of [first, 1]) await recordedAt(state, node)({ f: 'write', key: 'string1', value });
  const { refusal, wrongRead } = await tryValues(state, unrecordedAt(state, node), 'string2', [first, second]);
  const read = wrongRead?.value;
  const isDamaged = typeof read === 'string' && read.startsWith('v') && read !== first && read !== second;
  if (refusal === undefined && (wrongRead === undefined || isDamaged)) return undefined;
  return `a string of ${minValueBytes} bytes ${refusal ?? 'was not read back as one'}`;
}

const unrecordedAt =
  ({ activeClients }: RunState, node: string): Perform =>
  (operation) =>
    activeClients.performUnrecorded({ ...operation, node });

/** Resolves to undefined after an interrupt. */
const recordedAt =
  ({ activeClients, options }: RunState, node: string): Perform =>
  async (operation) => {
    let result: Result | undefined;
    const rest: Generator = {
      next: () => ({ kind: 'done' }),
      update(completed) {
        result = completed;
        return rest;
      },
    };
    const once: Generator = {
      ...rest,
      next: () => ({ kind: 'operation', worker: 0, operation: { ...operation, node }, rest }),
    };
    await activeClients.work('load', once, options.signal);
    return result;
  };

/** Takes the values through each operation that the workloads use, up to the first refusal or wrong read. */
async function tryValues(
  { options }: RunState,
  perform: Perform,
  key: string,
  [first, second]: readonly [Value, Value],
): Promise<{ readonly refusal?: string; readonly wrongRead?: Result | undefined }> {
  const has = (f: string): boolean => Object.hasOwn(options.plan.system.operations, f);
  const mayDelete =
    has('compare-and-delete') && !hasOwnDelete(options.plan.system) && !areWeak(options.plan.system.reads);
  const script: { readonly operation: ClientOperation; readonly reads?: Value }[] = [
    { operation: { f: 'write', value: first }, reads: first },
    ...(has('cas') ? [{ operation: { f: 'cas', value: [first, second] }, reads: second }] : []),
    ...(mayDelete ? [{ operation: { f: 'compare-and-delete', value: has('cas') ? second : first }, reads: null }] : []),
  ];
  for (const { operation, reads } of script) {
    const result = await perform({ ...operation, key });
    if (result?.type !== 'ok') return { refusal: `was not accepted by ${operation.f}` };
    const read = await perform({ f: 'read', key });
    if (read?.type !== 'ok' || (read.value ?? null) !== reads) return { wrongRead: read };
  }
  return {};
}
