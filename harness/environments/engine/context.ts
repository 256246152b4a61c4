/** Resolves the Docker engine as the Docker CLI does: from an environment variable or a context. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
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

/** The proxy settings of the Docker CLI, which it passes to builds itself (docker/docs, engine/cli/proxy.md). */
export function proxyBuildArguments(
  environment: NodeJS.ProcessEnv = process.env,
  home = homedir(),
): Record<string, string> {
  const path = join(environment.DOCKER_CONFIG ?? join(home, '.docker'), 'config.json');
  const { proxies = {} } = readJsonOrEmpty<{ proxies: Record<string, Record<string, string>> }>(path);
  const settings = proxies[configuredDockerHost(environment, home) ?? 'unix:///var/run/docker.sock'] ?? proxies.default;
  return Object.fromEntries(
    ['http', 'https', 'ftp', 'no', 'all'].flatMap((kind) => {
      const value = settings?.[`${kind}Proxy`];
      return value ? [`${kind}_proxy`, `${kind.toUpperCase()}_PROXY`].map((name) => [name, value]) : [];
    }),
  );
}

/** Whether a port that the engine publishes is on this process's loopback interface. */
export function publishesHere(): boolean {
  const isInContainer = ['/.dockerenv', '/run/.containerenv'].some(existsSync);
  return !isInContainer && !isRemoteHost(configuredDockerHost() ?? '/');
}

export const isRemoteHost = (host: string): boolean =>
  !/^(unix|npipe):|^\/|^(\w+:\/\/)?([^@/]*@)?(localhost|127\.\d+\.\d+\.\d+|\[::1\])(:|\/|$)/.test(host);

function readJsonOrEmpty<Fields extends object>(path: string): Partial<Fields> {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Fields;
  } catch {
    return {};
  }
}
