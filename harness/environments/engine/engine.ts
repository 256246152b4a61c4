import { join, relative } from 'node:path';
import type Docker from 'dockerode';
import { EnvironmentError } from '../../support/errors.ts';
import { root } from '../../support/installation.ts';
import { configuredDockerHost, isRemoteHost } from './context.ts';

/** Connects to the configured Docker engine, or the default one. Throws an EnvironmentError if it is unreachable. */
export async function engine(): Promise<Docker> {
  const host = configuredDockerHost();
  // Dockerode does not read the certificates of a context, or the user's SSH configuration.
  if (host !== undefined && isRemoteHost(host) && !/^(tcp|https?):/.test(process.env.DOCKER_HOST ?? ''))
    throw new EnvironmentError(
      `the Docker engine at ${host} is remote: set DOCKER_HOST to its tcp:// address, or run faultline on that host`,
    );
  try {
    const { default: Engine } = await import('dockerode'); // loaded lazily: takes 250 ms
    const docker = new Engine(host === undefined ? {} : connectionOptions(host));
    await docker.ping();
    return docker;
  } catch (error) {
    throw new EnvironmentError(describeConnectionError(error as NodeJS.ErrnoException), { cause: error });
  }
}

/** Dockerode supports DOCKER_HOST and its certificates, but not contexts. */
function connectionOptions(host: string): Docker.DockerOptions {
  const socket = /^unix:\/\/(.+)$/.exec(host)?.[1];
  if (socket !== undefined) return { socketPath: socket };
  if (process.env.DOCKER_HOST || !/^(tcp|http):/.test(host)) return {};
  const { hostname, port } = new URL(host);
  return { protocol: 'http', host: hostname, port };
}

function describeConnectionError({ code, message }: NodeJS.ErrnoException): string {
  const where = configuredDockerHost() ?? 'the default socket';
  const installer = relative('', join(root, 'docker/engine.sh'));
  switch (code) {
    case 'EACCES':
      return `no permission to connect to the Docker engine at ${where}: sudo usermod -aG docker "$USER", then log in again`;
    case 'ENOENT':
    case 'ECONNREFUSED':
      return `no Docker engine is running at ${where}: start it, or install one with sudo ${installer} on Debian or Ubuntu, or see https://docs.docker.com/engine/install/`;
    default:
      return `the Docker engine at ${where} is not responding: ${message}`;
  }
}
