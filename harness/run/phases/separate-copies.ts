import type { System } from '../../../system-under-test/contract/system.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { setting } from '../../support/settings.ts';
import type { RunState } from '../run-state.ts';
import { notListeningNote } from './failed-start.ts';

/** Describes nodes of a user's system that seem to be copies of a standalone server. Call it while they still run. */
export async function separateCopies(
  { source, topology, bootstrap, processes }: System,
  nodes: readonly string[],
  running: Pick<RunningCluster, 'traffic' | 'network'>,
): Promise<string | undefined> {
  const isDeclaredCluster = (topology ?? bootstrap ?? processes?.maxNodes) !== undefined || processes?.direct === true;
  if (source === undefined || nodes.length < 2 || isDeclaredCluster) return undefined;
  const links = await running.traffic?.usedLinks().catch(() => undefined);
  if (links === undefined || links.some(({ from, to }) => from !== to && nodes.includes(from))) return undefined;
  // The nodes may also share their state through another server.
  if (running.traffic?.outsideServers?.().length || (await running.traffic?.mayBypassLinks?.())) return undefined;
  const lock =
    running.network?.name === 'namespaces' && processes?.stockPorts === undefined
      ? ` If they need one shared network, as for abstract Unix sockets or a lock on a port, use ${setting('network', 'proxies')}.`
      : '';
  return `no connection between the ${nodes.length} nodes was seen, so each may have its own data. For a cluster, pass each node its peers.${lock} For a single server, set nodes: 1; see ${source.describeField(['start', 'nodes'])}`;
}

/** Looks for signs that the nodes were not started as intended, while they still run. */
export async function inspectStart({ options, activeClients, observations, running }: RunState): Promise<void> {
  const { system, nodes, environment } = options.plan;
  const hasServed = Object.values(activeClients.counts).some((kinds) => Object.values(kinds).some(({ ok }) => ok > 0));
  const what = await (hasServed
    ? separateCopies(system, nodes, running)
    : notListeningNote(running, system, environment));
  if (hasServed) observations.report('separate-copies', what);
  // A pass shows that the nodes were started as intended.
  if (what !== undefined) observations.note([what], ['violation', 'undecided']);
}
