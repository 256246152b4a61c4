/** The `process`, `unit` or `container` of a system file may be something other than the server that clients use. */
import type { Miss } from '../../../nemesis/cluster.ts';
import { RequestContext } from '../../client/request-context.ts';
import type { Transport } from '../../client/transport.ts';
import { defined } from '../../support/defined.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { acceptsConnections } from '../processes/node-process.ts';
import type { Host } from './host.ts';

interface Context {
  readonly plan: ClusterPlan;
  readonly time: Time;
  transport(): Transport;
}

const timeoutMs = 300;

/** Reports a node that serves although it was killed or paused. */
export async function stillServing(host: Host, context: Context): Promise<Miss | undefined> {
  const { node, state } = host;
  if (state === 'running' || !(await serves(host, context))) return undefined;
  // Another fault may have started or resumed it in the meantime.
  if ((await host.act('state')) !== state || !(await serves(host, context))) return undefined;
  return {
    kind: 'bypassed',
    what: `${node} still responds after it was ${state === 'gone' ? 'killed' : 'paused'}`,
    remedy: "in 'ssh', name the process, unit or container that answers the 'status' request",
  };
}

async function serves({ node, state, address }: Host, context: Context): Promise<boolean> {
  const { system, nodes } = context.plan;
  // A client library may report a node as ready without a request, and a paused server still accepts connections.
  if (system.connections !== undefined && state === 'stopped') return false;
  const { port } = defined(system.ssh, 'only a system with SSH hosts is checked on them');
  if (!(await acceptsConnections({ host: address, port }, timeoutMs))) return false;
  const transport = context.transport();
  let isProxyError = false;
  const watched: Transport = {
    async send(...request) {
      const reply = await transport.send(...request);
      isProxyError ||= reply.kind === 'response' && reply.status >= 500;
      return reply;
    },
    close: () => transport.close(),
  };
  const request = { node, nodes, time: context.time, timeoutMs, transport: system.connections ? transport : watched };
  const status = await system.health.status(new RequestContext(request)).catch(() => undefined);
  await transport.close();
  return status !== undefined && !isProxyError;
}
