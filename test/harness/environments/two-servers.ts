import { dirname, join } from 'node:path';
import type { Environment, RunningCluster } from '../../../harness/environments/cluster/environment.ts';
import { localEnvironment } from '../../../harness/environments/local/local.ts';
import { bound } from '../../system-under-test/plug-in/bound.ts';

/**
 * Both nodes respond with the first node's data. Arguments: program and script, host, client port, peer port, first
 * node.
 */
export const server = join(import.meta.dirname, '../../system-under-test/plug-in/plain-rest/server.mjs');

/** `start` is the `start` section of the system file, which is in the server's directory. */
export function startServers(
  directory: string,
  start: string,
  environment: Environment = localEnvironment(),
): Promise<RunningCluster> {
  const given = bound(`name: it\nsummary: x\nstart: ${start}\nserves: [read]\n`);
  const system = { ...given, processes: { ...given.processes!, folder: dirname(server) } };
  const where = { runDirectory: join(directory, 'run'), storeDirectory: directory };
  const plan = { system, nodes: ['n1', 'n2'], options: {}, bugs: [], seed: 1, clientProcesses: 0, ...where };
  return environment.start(plan, new AbortController().signal);
}

/** Queries a node. A healthy one responds with 404. */
export function statusQueries(running: RunningCluster) {
  const client = running.transport();
  const ask = async (node: string) => {
    const reply = await client.send(node, { method: 'GET', path: '/x' }, { timeoutMs: 700 });
    return reply.kind === 'response' ? reply.status : reply.kind;
  };
  const until = async (node: string, status: unknown) => {
    for (let tries = 0; (await ask(node)) !== status; tries++) if (tries === 50) throw new Error(`never ${status}`);
  };
  return { ask, until };
}
