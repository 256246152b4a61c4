/** Resolves the Docker engine as the Docker CLI does: from an environment variable or a context. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/**
 * Returns the engine's address, such as `unix:///run/user/1000/docker.sock`, or undefined for the default. DOCKER_HOST
 * takes precedence over the context named by DOCKER_CONTEXT or the CLI configuration. A context is stored in a
 * directory named after the SHA-256 of its name (docker/cli, cli/context/store).
 */
export function configuredDockerHost(
  environment: NodeJS.ProcessEnv = process.env,
  home = homedir(),
): string | undefined {
  if (environment.DOCKER_HOST) return environment.DOCKER_HOST;
  const configDirectory = environment.DOCKER_CONFIG ?? join(home, '.docker');
  const name =
    environment.DOCKER_CONTEXT ??
    readJsonOrEmpty<{ currentContext?: string }>(join(configDirectory, 'config.json')).currentContext;
  if (name === undefined || name === '' || name === 'default') return undefined;
  const digest = createHash('sha256').update(name).digest('hex');
  const meta = readJsonOrEmpty<{ Endpoints?: { docker?: { Host?: string } } }>(
    join(configDirectory, 'contexts/meta', digest, 'meta.json'),
  );
  return meta.Endpoints?.docker?.Host;
}

/**
 * A remote engine is unusable: container ports are published on the engine's host, where local clients cannot reach
 * them.
 */
export const isRemoteHost = (host: string): boolean =>
  !/^(unix|npipe):|^\/|^(\w+:\/\/)?([^@/]*@)?(localhost|127\.\d+\.\d+\.\d+|\[::1\])(:|\/|$)/.test(host);

function readJsonOrEmpty<Fields extends object>(path: string): Partial<Fields> {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Fields;
  } catch {
    return {};
  }
}
