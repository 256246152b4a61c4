import type { NodeStatus, Statuses } from '../../contract/health.ts';
import type { System } from '../../contract/system.ts';
import { withoutLeader } from '../../kit/client/consensus-health.ts';
import { partsOf } from '../../kit/node/parts.ts';
import { consensusHealth } from '../../kit/service/parts.ts';
import { drain } from './admin.ts';
import { bugs } from './bugs.ts';
import { rottenLog } from './chunks/rot.ts';
import { operations } from './client.ts';
import { operations as leasedOperations } from './leased/client.ts';
import { logName } from './leased/copies.ts';
import { optionDeclarations, parseOptions } from './options.ts';
import { program } from './program.ts';

const parts = partsOf(program, 'chunks-a');

/** The additional status that a node reports about its chunks. */
interface ChunkStatus extends NodeStatus {
  readonly missing?: number | null;
  readonly isWhole?: boolean;
}

/** A GFS-style file store: chunks on several nodes, and metadata replicated by consensus. */
export const chunkStore: System = {
  name: 'chunk-store',
  summary: 'a GFS-style file store; files are replicated, checksummed chunks, committed in replicated metadata',
  operations,
  options: optionDeclarations,
  bugs: bugs.map(({ description }) => description),
  health: {
    ...consensusHealth,
    unrecovered: (statuses) => consensusHealth.unrecovered(statuses) ?? describeMissingChunks(statuses),
    hasRecovered: (status: ChunkStatus) => status.isWhole === true,
  },
  ...parts,
  log: { ...parts.log, rotten: rottenLog },
  admin: { drain },
  configured: ({ chunks }) => (chunks === 'leased' ? leased : chunkStore),
};

/**
 * Leased chunks have their own log, with record checksums only. Lease renewals keep the metadata log growing, so
 * healthy nodes need not have applied the same entries.
 */
const leased: System = {
  ...chunkStore,
  operations: leasedOperations,
  health: {
    ...chunkStore.health,
    unrecovered: (statuses) => withoutLeader(statuses) ?? describeMissingChunks(statuses),
    progress: {
      ...consensusHealth.progress,
      // A new metadata leader waits out the leases that its predecessor may have granted.
      withinMs: (given) => consensusHealth.progress.withinMs(given) + 2 * parseOptions(given).leaseMs,
    },
  },
  log: { ...parts.log, name: `copies-${logName}` },
};

/** Describes the nodes that are missing replicas; undefined if there are none. */
function describeMissingChunks(statuses: Statuses): string | undefined {
  const counts = [...statuses].map(([node, status]) => ({
    node,
    missing: (status as ChunkStatus | undefined)?.missing,
  }));
  const incomplete = counts.filter(({ missing }) => missing !== 0);
  if (incomplete.length === 0) return undefined;
  return incomplete
    .map(({ node, missing }) => `${node} was missing ${missing ?? 'an unknown number of'} chunks`)
    .join(', ');
}
