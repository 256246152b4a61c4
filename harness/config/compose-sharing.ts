/** Finds what a copy of a Compose project shares with the world outside it, and which therefore outlives a run. */
import { statSync } from 'node:fs';
import { isAbsolute } from 'node:path';

type Mount =
  | string
  | { readonly type?: string; readonly source?: string; readonly target?: string; readonly read_only?: boolean };

export interface SharingService {
  readonly volumes?: readonly Mount[];
  readonly networks?: readonly string[] | Readonly<Record<string, unknown>>;
  readonly network_mode?: string;
  readonly external_links?: readonly string[];
  readonly environment?: Readonly<Record<string, unknown>>;
  readonly container_name?: string;
  readonly hostname?: string;
}

interface Resource {
  readonly name?: string;
  readonly external?: unknown;
  readonly driver?: string;
  readonly driver_opts?: { readonly device?: string; readonly type?: string };
}

export interface Resources {
  /** The project's name. Compose 1 prints none. */
  readonly name?: string;
  readonly volumes?: Readonly<Record<string, Resource | null>>;
  readonly networks?: Readonly<Record<string, Resource | null>>;
}

export interface Shared {
  /** The path, or the engine's name of the volume or network. Absent for a server outside the project. */
  readonly source?: string;
  /** Such as "'db' mounts the volume 'data'". */
  readonly description: string;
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

/** Compose 1 prints most mounts as `[SOURCE:]TARGET[:MODE]`. */
function parseMount(mount: Mount): Exclude<Mount, string> {
  if (typeof mount !== 'string') return mount;
  const [source, target, mode = ''] = mount.split(':');
  return target?.startsWith('/') ? { source: source!, target, read_only: mode.split(',').includes('ro') } : {};
}

/** The engine's name of a volume or network, unless each copy gets its own. */
function fixedName({ name: project, ...resources }: Resources, kind: 'volumes' | 'networks', key: string) {
  const { name, external, driver_opts: options } = resources[kind]?.[key] ?? {};
  if (external) return name ?? key;
  if (options?.device !== undefined && options.type !== 'tmpfs') return options.device;
  return project !== undefined && name?.includes(project) ? undefined : name;
}

const storeUrl =
  /\b(?:postgres(?:ql)?|mysql|mariadb|mongodb(?:\+srv)?|rediss?|amqps?|nats)(?:\+\w+)?:\/\/(?:\S*@)?([\w.-]+)/;

/** `resources` must come from a project name that the files cannot contain, to distinguish derived names from fixed ones. */
export function sharedBy(services: readonly (readonly [string, SharingService])[], resources: Resources): Shared[] {
  const aliasesOf = ({ networks = {} }: SharingService): string[] =>
    Object.values(networks).flatMap((network) => (network as { aliases?: string[] } | null)?.aliases ?? []);
  const ownHosts = services.flatMap(([name, one]) => [name, one.container_name, one.hostname, ...aliasesOf(one)]);
  const isOutside = (value: string): boolean => {
    const host = storeUrl.exec(value)?.[1] ?? 'localhost';
    return value.includes('host.docker.internal') || ![...ownHosts, 'localhost', '127.0.0.1'].includes(host);
  };
  return services.flatMap(([name, service]) => {
    const shared: Shared[] = [];
    const add = (what: string, source?: string): void =>
      void shared.push({ description: `'${name}' ${what}`, ...(source !== undefined && { source }) });
    for (const { source, target = '', read_only } of (service.volumes ?? []).map(parseMount)) {
      if (source === undefined || read_only) continue;
      const volume = isAbsolute(source) ? undefined : fixedName(resources, 'volumes', source);
      if (volume !== undefined) add(`mounts the volume '${volume}'`, volume);
      else if (isAbsolute(source) && mayHoldData(source, target)) add(`mounts ${source} without ':ro'`, source);
    }
    const { networks = service.network_mode === undefined ? ['default'] : [], environment = {} } = service;
    for (const key of Array.isArray(networks) ? networks : Object.keys(networks)) {
      const network = fixedName(resources, 'networks', key);
      if (network !== undefined) add(`uses the network '${network}'`, network);
    }
    if (service.network_mode === 'host') add("uses the host's network");
    if (service.external_links?.length) add('has external_links');
    for (const [variable, value] of Object.entries(environment))
      if (isOutside(String(value))) add(`names a server outside the project in ${variable}`);
    return shared;
  });
}
