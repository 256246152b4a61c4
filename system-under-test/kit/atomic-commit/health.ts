import type { Health, NodeStatus, Statuses } from '../../contract/health.ts';
import { status } from '../client/api-client.ts';

interface CommitStatus extends NodeStatus {
  /** Number of transactions that the node has prepared and whose decision it has not received. */
  readonly inDoubt?: number;
}

function inDoubt(statuses: Statuses): string | undefined {
  const doubtful = [...statuses].filter(([, status]) => ((status as CommitStatus | undefined)?.inDoubt ?? 0) > 0);
  return doubtful.length === 0 ? undefined : `${doubtful.map(([node]) => node).join(', ')} had transactions in doubt`;
}

/** Health of systems that store each key on a single node, so a key is unavailable while its node is. */
export const commitHealth = {
  status,
  unrecovered: inDoubt,
  progress: { withinMs: () => 5000, needs: 'all' },
} satisfies Health;
