/** Explains a cluster that did not start to serve, with the log of the node that is most likely at fault. */
import type { System } from '../../../system-under-test/contract/system.ts';
import { findEnvironment } from '../../environments/catalogue.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { describeExitLog, describeWaitingLog, hasError } from '../../environments/cluster/node-log.ts';
import { slowStartAdvice } from '../../environments/cluster/ready-within.ts';
import { tcpListeners } from '../../environments/network/socket-table.ts';
import { acceptsConnections } from '../../environments/processes/node-process.ts';
import type { WaitResult } from './readiness.ts';

/** Continues `missing`. `environment` is the environment's name. */
export async function explainFailedStart(
  { missing, statuses }: WaitResult,
  running: RunningCluster,
  system: System,
  environment: string,
): Promise<string> {
  const nodes = [...statuses.keys()];
  const silent = nodes.filter((node) => statuses.get(node) === undefined);
  const crash = running.crashes().findLast(({ node }) => silent.includes(node));
  if (crash !== undefined && (await running.cluster.processes?.state(crash.node)) === 'gone') {
    const log = (await running.logOf?.(crash.node)) ?? { text: crash.logTail };
    return `${missing}; ${crash.node} terminated with ${crash.how}; ${describeExitLog(log)}`;
  }
  const suspects = silent.length > 0 ? silent : nodes;
  const logs = await Promise.all(suspects.map(async (node) => ({ node, log: await running.logOf?.(node) })));
  const { node, log } = logs.find((one) => one.log !== undefined && hasError(one.log)) ?? logs[0] ?? {};
  const quoted = log === undefined ? '' : `; ${describeWaitingLog(log, `${node}'s log`)}`;
  const misplaced = silent.map((one) => otherAddressOf(one, running, environment)).find((one) => one !== undefined);
  return `${missing}${misplaced === undefined ? quoted + slowStartAdvice(system, environment) : `; ${misplaced}`}`;
}

/** Describes a local node whose port is open only at another address, as `localhost` may be `::1`. */
function otherAddressOf(node: string, running: RunningCluster, environment: string): string | undefined {
  const endpoint = findEnvironment(environment)?.nodes === 'processes' ? running.cluster.addressOf?.(node) : undefined;
  if (endpoint === undefined) return undefined;
  // The node may have a network namespace of its own.
  const hosts = tcpListeners(running.machine?.pidsOf(node)[0]).flatMap(({ local }) =>
    local.port === endpoint.port ? local.host : [],
  );
  if (hosts.length === 0 || hosts.some((host) => [endpoint.host, '0.0.0.0', '::'].includes(host))) return undefined;
  return `${node} listens on its port at ${hosts.join(' and ')}, but clients connect to ${endpoint.host}: make it listen there`;
}

/** A client that connects lazily makes a node look ready although it does not listen. */
export async function notListeningNote(
  running: RunningCluster,
  system: System,
  environment: string,
): Promise<string | undefined> {
  // The ports of roles are checked when they start.
  if (findEnvironment(environment)?.nodes !== 'processes' || system.topology !== undefined) return undefined;
  const { cluster } = running;
  for (const node of cluster.nodes) {
    const endpoint = cluster.addressOf?.(node);
    if (endpoint === undefined || (await acceptsConnections(endpoint))) continue;
    const log = await running.logOf?.(node);
    const misplaced = otherAddressOf(node, running, environment);
    if (misplaced !== undefined) return misplaced;
    if (log !== undefined)
      return `${node} counted as ready, but does not listen on its port ${endpoint.port}; ${describeWaitingLog(log)}`;
  }
  return undefined;
}
