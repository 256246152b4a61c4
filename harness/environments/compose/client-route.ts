/** How the harness reaches a port of a container: at the container's address if possible, else at a published port. */

import { connect } from 'node:net';
import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';
import { combinations } from '../../client/address-book.ts';
import { configuredDockerHost, isRemoteHost, publishesHere } from '../engine/context.ts';
import { isAttachedTo } from '../engine/own-network.ts';
import { publishedLabel } from './copy-resources.ts';

/** Addresses and ephemeral ports change when a container restarts, so a route is applied to each inspection. */
export type Route = (container: ContainerInspectInfo) => Endpoint | undefined;

const loopback = '127.0.0.1';
const probeTimeoutMs = 2000;

/** Undefined if only a tunnel reaches the container. */
export async function routeTo(
  engine: Docker,
  container: ContainerInspectInfo,
  port: number,
): Promise<Route | undefined> {
  if (container.HostConfig.NetworkMode === 'host')
    return isRemoteHost(configuredDockerHost() ?? '/') ? undefined : () => ({ host: loopback, port });
  for (const network of Object.keys(container.NetworkSettings.Networks)) {
    const direct: Route = ({ NetworkSettings }) => {
      const host = NetworkSettings.Networks[network]?.IPAddress;
      return host ? { host, port } : undefined;
    };
    const endpoint = direct(container);
    if (endpoint === undefined || !isAttachedTo(await engine.getNetwork(network).inspect())) continue;
    if (await responds(endpoint)) return direct;
  }
  if (!publishesHere()) return undefined;
  // The second choice, because a published port adds a hop and turns a refused connection into a reset.
  const published: Route = ({ NetworkSettings }) => {
    const binding = NetworkSettings.Ports?.[`${port}/tcp`]?.find(({ HostIp }) => !HostIp.includes(':'));
    return binding && { host: binding.HostIp.replace(/^(0\.0\.0\.0)?$/, loopback), port: Number(binding.HostPort) };
  };
  return published(container) && published;
}

/** Every `host:port` that leads to a port of the container, from other containers or from this host. */
export function addressesOfContainer({ Name, Config, NetworkSettings }: ContainerInspectInfo, port: number): string[] {
  const onNetworks = Object.values(NetworkSettings.Networks).flatMap(({ IPAddress, Aliases }) => [
    IPAddress,
    ...((Aliases ?? []) as readonly string[]),
  ]);
  const hosts = [Name.replace(/^\//, ''), Config.Hostname, ...onNetworks].filter(Boolean);
  const published = (NetworkSettings.Ports?.[`${port}/tcp`] ?? []).flatMap(({ HostIp, HostPort }) =>
    combinations([HostIp || loopback], [Number(HostPort)]),
  );
  // A node of a copy may still advertise the port that the files publish.
  const inFiles = Config.Labels?.[publishedLabel(port)]?.split(',') ?? [];
  return [...combinations(hosts, [port]), ...published, ...inFiles];
}

/** A refusal counts, since the server may not be listening yet. */
const responds = (endpoint: Endpoint): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ ...endpoint, timeout: probeTimeoutMs });
    const settle = (responded: boolean): void => {
      socket.destroy();
      resolve(responded);
    };
    socket.once('connect', () => settle(true)).once('timeout', () => settle(false));
    socket.once('error', ({ code }: NodeJS.ErrnoException) => settle(code === 'ECONNREFUSED'));
  });
