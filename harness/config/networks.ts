/** The systems that each local network can run. */
import type { System } from '../../system-under-test/contract/system.ts';

/** Why the nodes cannot do without faultline's proxies, if so. */
export function whyNotDirect({ processes, topology }: System): string | undefined {
  if (processes?.fixedPorts === undefined) return 'its nodes get their addresses from faultline';
  const role = topology?.roles.find(({ proxyLogin, endpoint }) => (proxyLogin ?? endpoint) !== undefined);
  return role && `role '${role.name}' is reached through a proxy`;
}
