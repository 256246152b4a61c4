/** Finds what connects a copy of a Compose project to the world outside it. */
import { statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { UsageError } from '../support/errors.ts';
import { isWithin } from '../support/paths.ts';
import { boundDirectory, type Config, type ConfiguredService, containerIn, parseMount } from './compose-config.ts';

/** `compose.share`, with absolute paths: what a copy uses as the files say, instead of getting its own. */
export type ShareList = readonly (string | number)[];

export interface Connection {
  /** Such as "'db' mounts the volume 'data'". */
  readonly description: string;
  /** The path, or the engine's name of the volume or network, if the copy shares it. */
  readonly source?: string;
  /** The service uses the ports of this machine, where a running project has published its own. */
  readonly reachesHost?: true;
}

export const sharesPath = (share: ShareList, path: string): boolean =>
  share.some((one) => typeof one === 'string' && isAbsolute(one) && isWithin(path, one));

/** A volume or network may be listed by its key in the files or by the engine's name. */
export function sharesResource(share: ShareList, config: Config, kind: 'volumes' | 'networks', key: string): boolean {
  const resource = config[kind]?.[key];
  const directory = boundDirectory(resource);
  return (
    [key, resource?.name].some((name) => name !== undefined && share.includes(name)) ||
    (directory !== undefined && sharesPath(share, directory))
  );
}

/** Programs and their settings, as opposed to the files in which a program may keep data. */
export const isSourceFile = (path: string): boolean =>
  /\.([cm]?[jt]sx?|py|rb|php|go|rs|java|jar|kt|cs|exs?|erl|lua|pl|sh|sql|conf|cnf|cfg|ini|toml|ya?ml|properties|env|pem|crt|key)$/.test(
    path,
  );

function mayHoldData(source: string, target: string): boolean {
  if (/^\/(etc|docker-entrypoint[^/]*)(\/|$)/.test(target)) return false;
  try {
    const stats = statSync(source);
    return stats.isDirectory() || (stats.isFile() && !isSourceFile(source));
  } catch {
    return true; // the engine creates a missing directory
  }
}

/** Sockets, devices and the kernel's file systems have no contents that a copy could stand for. */
function canBeCopied(source: string): boolean {
  if (/^\/($|(dev|proc|sys|(var\/)?run)(\/|$))/.test(source)) return /^\/run\/media\//.test(source);
  try {
    const stats = statSync(source);
    return stats.isDirectory() || stats.isFile();
  } catch {
    return true;
  }
}

/** The engine's name of a volume or network, unless each copy gets its own. */
function fixedName({ name: project, ...resources }: Config, kind: 'volumes' | 'networks', key: string) {
  const { name, external, driver_opts: options } = resources[kind]?.[key] ?? {};
  if (external) return name ?? key;
  if (options?.device !== undefined && options.type !== 'tmpfs') return options.device;
  return project !== undefined && name?.includes(project) ? undefined : name;
}

const storeUrl =
  /\b(?:postgres(?:ql)?|mysql|mariadb|mongodb(?:\+srv)?|rediss?|amqps?|nats)(?:\+\w+)?:\/\/(?:\S*@)?([\w.-]+)/;

/**
 * `config` must come from a project name that the files cannot contain, to distinguish derived names from fixed ones.
 * @throws UsageError if a service needs something that cannot be copied, and that `share` does not list
 */
export function connectionsOf(config: Config, share: ShareList): Connection[] {
  return Object.entries(config.services).flatMap(([name, service]) => {
    requireCopyable(name, service, config, share);
    const found = [
      ...mountsOf(service, config, share),
      ...networksOf(service, config, share),
      ...serversOf(service, config),
    ];
    return found.map((one) => ({ ...one, description: `'${name}' ${one.description}` }));
  });
}

function requireCopyable(name: string, service: ConfiguredService, { services }: Config, share: ShareList): void {
  const refusal = (what: string, entry: string): UsageError =>
    new UsageError(
      `the Compose service '${name}' ${what}, and a copy of the project cannot get its own. To use the original, add '${entry}' to compose.share`,
    );
  for (const { source = '', read_only } of (service.volumes ?? []).map(parseMount))
    if (isAbsolute(source) && !read_only && !canBeCopied(source) && !sharesPath(share, source))
      throw refusal(`mounts ${source} without ':ro'`, source);
  const own = Object.values(services).map(({ container_name }) => container_name);
  const { network_mode, pid, ipc, volumes_from = [] } = service;
  for (const container of [network_mode, pid, ipc, ...volumes_from].map(containerIn))
    if (container !== undefined && !own.includes(container) && !share.includes(container))
      throw refusal(`uses the container '${container}'`, container);
}

function mountsOf({ volumes = [] }: ConfiguredService, config: Config, share: ShareList): Connection[] {
  return volumes.map(parseMount).flatMap(({ source, target = '', read_only }) => {
    if (source === undefined || read_only) return [];
    if (!isAbsolute(source) && sharesResource(share, config, 'volumes', source)) {
      const volume = fixedName(config, 'volumes', source);
      return volume === undefined ? [] : { description: `mounts the volume '${volume}'`, source: volume };
    }
    const path = isAbsolute(source) ? source : boundDirectory(config.volumes?.[source]);
    if (path === undefined || !mayHoldData(path, target)) return [];
    // A copy of the path starts with its data too.
    return { description: `mounts ${path} without ':ro'`, ...(sharesPath(share, path) && { source: path }) };
  });
}

function networksOf(service: ConfiguredService, config: Config, share: ShareList): Connection[] {
  const { network_mode, networks = network_mode === undefined ? { default: null } : {} } = service;
  if (network_mode === 'host') return [{ description: "uses the host's network", reachesHost: true }];
  return Object.keys(networks).flatMap((key) => {
    const network = sharesResource(share, config, 'networks', key) ? fixedName(config, 'networks', key) : undefined;
    return network === undefined ? [] : { description: `uses the network '${network}'`, source: network };
  });
}

function serversOf({ external_links, environment = {} }: ConfiguredService, { services }: Config): Connection[] {
  const ownHosts = Object.entries(services).flatMap(([name, { container_name, hostname, networks = {} }]) => [
    name,
    container_name,
    hostname,
    ...Object.values(networks).flatMap((network) => network?.aliases ?? []),
  ]);
  const named = Object.entries(environment).flatMap(([variable, value]): Connection[] => {
    const description = `names a server outside the project in ${variable}`;
    if (String(value).includes('host.docker.internal')) return [{ description, reachesHost: true }];
    const host = storeUrl.exec(String(value))?.[1] ?? 'localhost';
    return [...ownHosts, 'localhost', '127.0.0.1'].includes(host) ? [] : [{ description }];
  });
  return external_links?.length ? [{ description: 'has external_links' }, ...named] : named;
}
