/** The output of Compose's `config` command, which may contain secrets and is therefore never stored. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument, visit } from 'yaml';
import { UsageError } from '../support/errors.ts';
import { readSettingsFile } from '../support/text-file.ts';
import type { BuildingService } from './compose-builds.ts';
import { type ComposeCall, composeError, runSync } from './compose-command.ts';

export type Port =
  | string
  | number
  | {
      readonly target: number;
      readonly protocol?: string;
      readonly published?: string | number;
      readonly host_ip?: string;
    };

export interface MountFields {
  readonly type?: string;
  readonly source?: string;
  readonly target?: string;
  readonly read_only?: boolean;
}

export type Mount = string | MountFields;

export interface ConfiguredService extends BuildingService {
  readonly ports?: readonly Port[];
  readonly expose?: readonly Port[];
  readonly profiles?: readonly string[];
  readonly restart?: string;
  readonly scale?: number;
  readonly deploy?: { readonly replicas?: number };
  readonly depends_on?: readonly string[] | Readonly<Record<string, { readonly condition?: string }>>;
  readonly volumes?: readonly Mount[];
  readonly volumes_from?: readonly string[];
  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>;
  readonly network_mode?: string;
  readonly pid?: string;
  readonly ipc?: string;
  readonly cap_add?: readonly string[];
  readonly external_links?: readonly string[];
  readonly environment?: Readonly<Record<string, unknown>>;
  readonly labels?: Readonly<Record<string, string>>;
  readonly container_name?: string;
  readonly hostname?: string;
}

/** A volume or a network. */
export interface Resource {
  readonly name?: string;
  readonly external?: unknown;
  readonly driver_opts?: { readonly device?: string; readonly type?: string; readonly o?: string };
  readonly ipam?: { readonly driver?: string; readonly config?: readonly { readonly subnet?: string }[] };
}

export interface Config {
  /** The project's name. Compose 1 prints none. */
  readonly name?: string;
  readonly services: Readonly<Record<string, ConfiguredService>>;
  readonly volumes?: Readonly<Record<string, Resource | null>>;
  readonly networks?: Readonly<Record<string, Resource | null>>;
}

/** Has only the services of active profiles. @throws UsageError if Compose rejects the files */
export function readConfig(call: ComposeCall, profiles: readonly string[], project?: string): Config {
  const flags = project === undefined ? [] : [`--project-name=${project}`];
  const { status, stdout, stderr, error } = runSync(call.program, [...call.arguments, ...flags, 'config'], call);
  if (status !== 0) throw new UsageError(`Compose cannot read the project: ${error?.message ?? composeError(stderr)}`);
  const document = parseDocument(stdout);
  // The parser's message would quote the text.
  if (document.errors.length > 0)
    throw new UsageError("expected YAML from Compose's config command, found other output");
  // Compose 1 does not quote text such as 1e3, and passes 1.0 to a container as it is.
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === 'number' && String(scalar.value) !== scalar.source) scalar.value = scalar.source;
    },
  });
  const config: Partial<Config> = document.toJS() ?? {};
  // Compose 1 includes the services of inactive profiles.
  const active = profiles.length > 0 ? profiles : (composeSetting(call, 'COMPOSE_PROFILES')?.split(',') ?? []);
  const services = Object.entries(config.services ?? {}).filter(
    ([, service]) => config.name !== undefined || (service.profiles?.some((one) => active.includes(one)) ?? true),
  );
  return { ...config, services: Object.fromEntries(services) };
}

export function composeSetting({ directory }: ComposeCall, name: string): string | undefined {
  const path = join(directory, '.env');
  const text = existsSync(path) ? readSettingsFile(path) : '';
  return process.env[name] || new RegExp(`^(?:export )?${name} *= *["']?([^"'\\s]+)`, 'm').exec(text)?.[1];
}

/** Compose 1 prints most mounts as `[SOURCE:]TARGET[:MODE]`. */
export function parseMount(mount: Mount): MountFields {
  if (typeof mount !== 'string') return mount;
  const [source, target, mode = ''] = mount.split(':');
  return target?.startsWith('/') ? { source: source!, target, read_only: mode.split(',').includes('ro') } : {};
}

/** The name in a value such as `container:NAME` or `container:NAME:ro`. */
export const containerIn = (reference: string | undefined): string | undefined =>
  /^container:([^:]+)/.exec(reference ?? '')?.[1];

/** The directory that a volume of the local driver binds, if any. */
export const boundDirectory = (volume: Resource | null | undefined): string | undefined =>
  /\br?bind\b/.test(volume?.driver_opts?.o ?? '') ? volume?.driver_opts?.device : undefined;

/** Compose expands variables in every value, so `config` prints a dollar sign twice. */
export const escaped = (text: string): string => text.replaceAll('$', () => '$$');
export const unescaped = (text: string): string => text.replaceAll('$$', () => '$');
