/** Tries the probe that measures network faults. If it gets no reply, no partition can be verified. */

import type { Cluster } from '../../../nemesis/cluster.ts';
import { allLinks } from '../../../nemesis/faults/partition-shapes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { httpProbe } from '../../../system-under-test/kit/client/http-probe.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { sendProbe } from '../../environments/network/link-probe.ts';
import { NotTried, placeIn, SystemFileError } from './experiment.ts';

/** A node that has just become ready may be slow to reply. */
const maxAttempts = 3;
const timeoutMs = 1000;

/** Resolves to a description of the failure, or to undefined if the probe got its reply. */
type Attempt = () => Promise<string | undefined>;

/** Returns the check, which resolves to an optional note, or undefined if the system has no probe to try. */
export function linkProbeCheck(
  system: System,
  { cluster, network }: Pick<RunningCluster, 'cluster' | 'network'>,
): (() => Promise<NotTried | string | undefined>) | undefined {
  const bytes = system.linkProbe?.('check');
  if (bytes === undefined || bytes.isEchoed) return undefined;
  const isDefault = bytes.request === httpProbe('check');
  // Namespaces have their own probes, but a custom one must work on a machine without them.
  const overLinks = network?.name === 'namespaces' && !isDefault ? undefined : attemptOverLinks(cluster);
  if (overLinks === undefined && isDefault) return undefined;
  const attempt = overLinks ?? attemptAtClientPort(system, cluster);
  return async () => {
    if (attempt === undefined) return new NotTried('there is no proxied link to a peer port in this environment');
    let failure: string | undefined;
    for (let count = 0; count < maxAttempts; count++) {
      failure = await attempt();
      if (failure === undefined) return undefined;
    }
    const advice = "Set 'probe' to bytes that the node replies to, or network faults cannot be verified";
    // A file without a probe is still fine for other faults.
    if (isDefault) return `no reply to an HTTP request from the peer port of ${failure}. ${advice}`;
    throw new SystemFileError(
      placeIn(system, 'probe'),
      `expected a reply that contains ${JSON.stringify(bytes.reply)} from the peer port of ${failure}. ${advice}`,
    );
  };
}

function attemptOverLinks({ partitioning, nodes, links = allLinks(nodes) }: Cluster): Attempt | undefined {
  if (partitioning === undefined || links.length === 0) return undefined;
  return async () => {
    const failed = (await partitioning.probe(links)).find(({ state }) => state !== 'through');
    return failed && `${failed.link.to} (${failed.how})`;
  };
}

/** Without links, the peer port is reachable only if it is also the client port. */
function attemptAtClientPort({ processes, linkProbe }: System, cluster: Cluster): Attempt | undefined {
  const node = cluster.nodes[0]!;
  const address = cluster.addressOf?.(node);
  if (address === undefined || processes?.fixedPorts !== 'one') return undefined;
  return async () => {
    const result = await sendProbe({ ...linkProbe!('check'), address, timeoutMs });
    return result.kind === 'answered' ? undefined : `${node} (${result.how})`;
  };
}
