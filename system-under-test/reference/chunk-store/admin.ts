import type { AdminCommand } from '../../contract/admin.ts';
import { callApi } from '../../kit/client/api-client.ts';

/** What an operator does before repairing or replacing a node. Concurrent writes may still place new chunks on it. */
export const drain: AdminCommand = {
  summary: "moves a node's chunks to other nodes",
  // Each of three nodes holds a replica of every chunk.
  minNodes: 4,
  async perform(context, choice) {
    const nodes = context.nodes.toSorted();
    const node = nodes[Math.floor(choice * nodes.length)]!;
    await callApi(context, 'substitute', { node });
    await Promise.all(nodes.map((to) => callApi(context, 'settle', {}, { to })));
    await callApi(context, 'release', { node });
    return `the chunks of ${node} were moved to other nodes`;
  },
};
