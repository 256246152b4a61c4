import type { Health, Statuses } from '../../../system-under-test/contract/health.ts';
import { dependenciesOf, type Topology, unmanagedNodes } from '../../../system-under-test/contract/topology.ts';

const minAttempts = 3;

export interface NodeAttempts {
  tried: number;
  ok: number;
}

/**
 * Describes the first node that does not work after the faults although all its dependencies do. `attempts` counts the
 * final operations by node. If only the leader serves, a healthy node may fail them all.
 */
export function stayedDown(
  topology: Topology,
  { servedBy }: Pick<Health, 'servedBy'>,
  statuses: Statuses,
  attempts: ReadonlyMap<string, NodeAttempts>,
): string | undefined {
  const isUp = (node: string): boolean => statuses.get(node) !== undefined || unmanagedNodes(topology).includes(node);
  for (const node of statuses.keys()) {
    const dependencies = dependenciesOf(topology, node);
    if (dependencies.length === 0 || !dependencies.every(isUp)) continue;
    const { tried, ok } = attempts.get(node) ?? { tried: 0, ok: 0 };
    const start = `${node} stayed down after the faults ended, although ${dependencies.join(', ')} was available again`;
    if (servedBy === undefined && tried >= minAttempts && ok === 0)
      return `${start}: none of ${tried} operations on ${node} succeeded`;
    if (!isUp(node)) return `${start}: it did not become ready`;
  }
  return undefined;
}
