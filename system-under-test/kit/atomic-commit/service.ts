import type { Hosting } from '../../contract/simulation.ts';
import type { NodeService } from '../node/program.ts';
import type { CommitNode, ProtocolRequest } from './node.ts';

/** Adapts the node to the HTTP layer. */
export const serviceOf = <Own extends ProtocolRequest>(
  node: CommitNode<Own>,
  { id, cluster, world: { clock } }: Pick<Hosting, 'id' | 'cluster' | 'world'>,
): NodeService => ({
  perform: node.perform,
  status: () => ({
    id,
    cluster,
    clocks: { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() },
    ...node.status(),
  }),
  incarnation: node.incarnation,
  stop: () => node.stop(),
});

/** @throws Error if the node has restarted without its data */
export function requireData({ id, generation }: Pick<Hosting, 'id' | 'generation'>): void {
  if (generation > 1) throw new Error(`${id} has lost its data, and no other node has a copy`);
}
