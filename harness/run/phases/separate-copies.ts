import type { System } from '../../../system-under-test/contract/system.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { setting } from '../../support/settings.ts';

/** Describes nodes of a user's system that seem to be copies of a standalone server. Call it while they still run. */
export async function separateCopies(
  { describeField, topology, bootstrap, processes }: System,
  nodes: readonly string[],
  running: Pick<RunningCluster, 'usedLinks' | 'outsideServers' | 'mayBypassLinks' | 'network'>,
): Promise<string | undefined> {
  const isDeclaredCluster = (topology ?? bootstrap ?? processes?.maxNodes) !== undefined || processes?.direct === true;
  if (describeField === undefined || nodes.length < 2 || isDeclaredCluster) return undefined;
  const links = await running.usedLinks?.().catch(() => undefined);
  if (links === undefined || links.some(({ from, to }) => from !== to && nodes.includes(from))) return undefined;
  // The nodes may also share their state through another server.
  if (running.outsideServers?.().length || (await running.mayBypassLinks?.())) return undefined;
  const lock =
    running.network?.name === 'namespaces' && processes?.stockPorts === undefined
      ? ` If they need one shared network, as for abstract Unix sockets or a lock on a port, use ${setting('network', 'proxies')}.`
      : '';
  return `no connection between the ${nodes.length} nodes was seen, so each may have its own data. For a cluster, pass each node its peers.${lock} For a single server, set nodes: 1; see ${describeField(['start', 'nodes'])}`;
}
