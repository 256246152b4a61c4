import type { Value } from '../../checkers/history/operation.ts';
import { insist } from './generator/combinators.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

const retries = { attempts: 20, restMs: 100, waitsForRecovery: true } as const;

/**
 * Reads every key on every node, until that succeeds. For the `final` operations of a workload.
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
  return insist(
    onEveryNode(
      nodes,
      keys.map((key) => read(key)),
    ),
    retries,
  );
}

export const onEveryNode = (nodes: readonly string[], operations: readonly ClientOperation[]): ClientOperation[] =>
  operations.flatMap((operation) => nodes.map((node) => ({ ...operation, node })));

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
  if (workload.protocol !== undefined) return f === 'read' && !has('cas') ? 'each' : 'none';
  // The queue delivers the element again.
  if (f === 'acknowledge' && has('dequeue')) return 'none';
  // One node that returns the whole log is enough, and every attempt to write to a feed has a new value.
  return (f === 'fetch' && has('produce')) || (f === 'put' && workload.object === 'feed') ? 'per key' : 'each';
}
