/** The systems that each local network can run. */
import type { System } from '../../system-under-test/contract/system.ts';

/** Why the nodes cannot do without faultline's proxies, if so. */
export function whyNotDirect({ processes, topology }: System): string | undefined {
  if (processes?.fixedPorts === undefined) return 'its nodes get their addresses from faultline';
  if (processes.stockPorts !== undefined) return 'its nodes have the same ports';
  const role = topology?.roles.find(({ proxyLogin, endpoint }) => (proxyLogin ?? endpoint) !== undefined);
  return role && `role '${role.name}' is reached through a proxy`;
}

/** Why the nodes cannot each have a network namespace, if so. */
export function whyNotNamespaces({ topology, application, guard }: System): string | undefined {
  if (application !== undefined) return "an application's connections are watched on the machine's network";
  if (guard?.allowedServers?.some((server) => !server.startsWith('/')))
    return "'allowServers' needs the machine's network";
  const role = topology?.roles.find((one) => (one.service ?? one.endpoint ?? one.recordedCalls) !== undefined);
  return role && `role '${role.name}' is reached through a proxy`;
}

/** Such nodes need an address each. */
export const hasStockPorts = ({ processes }: System): boolean => processes?.stockPorts !== undefined;
