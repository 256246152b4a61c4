import { type AddressInfo, isIP, isIPv4, isIPv6 } from 'node:net';

/** A port, or the path of a Unix socket. */
export type Port = number | string;

export const isWildcard = (address: string): boolean => address === '0.0.0.0' || address === '::';

/** Whether an address or a name denotes the simulated machine, which has only a loopback interface. */
export function isLoopback(host: string): boolean {
  if (isIPv4(host)) return host.startsWith('127.') || host === '0.0.0.0';
  if (isIPv6(host)) return /^(?:[0:]+1?|::ffff:127\..*)$/i.test(host);
  return /^(?:(?:.+\.)?localhost|faultline)\.?$/i.test(host);
}

export const addressInfo = (address: string, port: number): AddressInfo => ({
  address,
  family: address.includes(':') ? 'IPv6' : 'IPv4',
  port,
});

export const hostAndPort = (host: string, port: unknown): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

/** How to avoid the refusal of a host outside the cluster. */
export const routingAdvice = (host: string): string =>
  isIP(host) === 0
    ? `add a role with 'mock' and 'hosts: [${host}]'`
    : "use a host name, and list it in the 'hosts' of a role with 'mock'";
