import type { Value } from '../../checkers/history/operation.ts';
import { insist, phases } from './generator/combinators.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

/** Beyond this many keys, each node reads its share of them instead of all. */
const keysOnEveryNode = 20;
const retries = { attempts: 20, restMs: 100, waitsForRecovery: true } as const;

/**
 * Reads every key until that succeeds: the newest keys on every node, older ones on one. For the `final` operations of
 * a workload.
 *
 * @example
 * import { defineWorkload, finalReads, generators } from 'faultline';
 * import { setFull } from 'faultline/checkers';
 *
 * export default defineWorkload({
 *   name: 'elements',
 *   operations: ['add', 'read'],
 *   load: () => {
 *     let value = 0;
 *     return generators.each((_, { random }) => (random() < 0.1 ? { f: 'read' } : { f: 'add', value: value++ }));
 *   },
 *   final: (nodes) => finalReads(nodes, ['all'], () => ({ f: 'read' })),
 *   checkers: () => [setFull()],
 * });
 */
export function finalReads(
  nodes: readonly string[],
  keys: readonly Value[],
  read = (key: Value): ClientOperation => ({ f: 'read', key }),
): Generator {
  const newest = keys.slice(-keysOnEveryNode);
  const older = keys.slice(0, -keysOnEveryNode);
  const reads = [
    ...older.map((key, i) => ({ ...read(key), node: nodes[i % nodes.length]! })),
    ...newest.flatMap((key) => nodes.map((node) => ({ ...read(key), node }))),
  ];
  return insist(reads, retries);
}

export const finalReadsOnEveryNode = (nodes: readonly string[], keys: readonly Value[]): Generator =>
  insist(
    keys.flatMap((key) => nodes.map((node) => ({ f: 'read', key, node }))),
    retries,
  );

/** Makes a `final` that uses `finalReads` read the older keys on every node too. */
export const withAllKeysOnEveryNode =
  (final: Workload['final']): Workload['final'] =>
  (nodes, keys) => {
    const batches = Map.groupBy(keys, (_, index) => Math.floor(index / keysOnEveryNode));
    return phases([...batches.values()].map((batch) => final(nodes, batch)));
  };

/**
 * Which final operations with the name `f` must succeed, at least on a retry: `each` of them, one `per key` with any value
 * and on any node, or `none`.
 */
export function finalRequirement(workload: Workload, f: string): 'each' | 'per key' | 'none' {
  const has = (name: string): boolean => workload.operations.includes(name);
  // An application may refuse a request. A stored run's workload does not know their names.
  if (workload.object === 'request') return 'none';
  if (workload.finalMayFail?.includes(f) || (workload.finalIsLoad && has(f))) return 'none';
  // Only Maelstrom's convergent workloads depend on final reads. Elsewhere, a missing key or a conflict is an error.
  if (workload.maelstrom !== undefined) return f === 'read' && !has('cas') ? 'each' : 'none';
  // The queue delivers the element again.
  if (f === 'acknowledge' && has('dequeue')) return 'none';
  // One node that returns the whole log is enough, and every attempt to write to a feed has a new value.
  return (f === 'fetch' && has('produce')) || (f === 'put' && workload.object === 'feed') ? 'per key' : 'each';
}
