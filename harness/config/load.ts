import { existsSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { System } from '../../system-under-test/contract/system.ts';
import type { DefinedSystem } from '../../system-under-test/define/defined-system.ts';
import { systemIn } from '../../system-under-test/define/system-in.ts';
import { LocatedYaml } from '../../system-under-test/define/yaml/located-yaml.ts';
import { UsageError } from '../support/errors.ts';
import { readTextFile } from '../support/text-file.ts';
import { parseWorkload } from '../workloads/workload-file.ts';
import { builtInSystems } from './built-in-systems.ts';
import type { Config } from './config.ts';
import { requireConfig, requireSystemNames } from './validate-config.ts';

/** Loads the module that a config file imports as `faultline`. */
export type LoadApi = () => Promise<object>;

/** Its `systems` are those that the config defines itself. */
export interface LoadedConfig extends Config {
  /** The absolute paths of the system files that it lists, by system name. Each run loads its file again. */
  readonly systemFiles?: ReadonlyMap<string, string>;
  /** The names of both kinds, in the order of the config. */
  readonly systemNames?: readonly string[];
  /** The modules of faultline that the file was given, by specifier. */
  readonly provided?: Readonly<Record<string, object>>;
}

/**
 * Loads a config from a JavaScript or TypeScript module, which may import any dependency of its project. Loading does
 * not depend on whether this Node version strips types.
 * @throws UsageError that names the file
 */
export async function loadConfig(path: string, loadApi: LoadApi): Promise<LoadedConfig> {
  const absolute = resolve(path);
  const displayPath = relative('', absolute);
  if (!existsSync(absolute)) throw new UsageError(`config file ${displayPath}: no such file`);
  // Use this copy of faultline, wherever the project has installed it.
  const provided = { faultline: await loadApi(), 'faultline/checkers': await import('../../checkers/index.ts') };
  let config: unknown;
  try {
    config = await importModule(absolute, provided);
  } catch (error) {
    throw new UsageError(`config file ${displayPath}: ${placeIn(error, absolute)}${messageOf(error)}`, {
      cause: error,
    });
  }
  return { ...configFrom(config, absolute), provided };
}

/** Validates and completes the default export of the config file at `absolute`. @throws UsageError */
export function configFrom(config: unknown, absolute: string): LoadedConfig {
  const displayPath = relative('', absolute);
  requireConfig(config, displayPath);
  const listed = (config.systems ?? []).map((one) => (typeof one === 'string' ? resolve(dirname(absolute), one) : one));
  const systemNames = listed.map((one, at) =>
    typeof one === 'string' ? nameInFile(one, `config file ${displayPath}: systems[${at}]`) : one.name,
  );
  requireSystemNames(systemNames, displayPath, builtInSystems);
  return {
    ...config,
    systemNames,
    systemFiles: new Map(listed.flatMap((one, at) => (typeof one === 'string' ? [[systemNames[at]!, one]] : []))),
    systems: listed
      .filter((one) => typeof one !== 'string')
      .map((defined) => {
        const system = systemIn(defined);
        const source = system.source!;
        const placeOf = (field: readonly string[]): string => `${displayPath}: ${source.placeOf(field)}`;
        return startedIn(dirname(absolute), { ...system, source: { ...source, placeOf } }) as unknown as DefinedSystem;
      }),
    workloads: (config.workloads ?? []).map((workload, at) =>
      parseWorkload(workload, `config file ${displayPath}: workloads[${at}]`),
    ),
  };
}

/** The rest of the file is validated when the system is used, because it may need environment variables. */
function nameInFile(absolute: string, where: string): string {
  const path = relative('', absolute);
  try {
    const { name } = LocatedYaml.parse(readTextFile(path, 'system file'), path).content as { name?: unknown };
    if (typeof name === 'string' && /^[a-z0-9][a-z0-9-]*$/.test(name)) return name;
    throw new Error(`${path}: expected a field 'name' of lowercase letters, digits and dashes`);
  } catch (error) {
    throw new UsageError(`${where}: ${messageOf(error)}`, { cause: error });
  }
}

/** Returns the module's default export. */
async function importModule(path: string, virtualModules: Record<string, object>): Promise<unknown> {
  const { createJiti } = await import('jiti');
  const jiti = createJiti(pathToFileURL(path).href, {
    interopDefault: true,
    tsconfigPaths: true,
    virtualModules,
  });
  return (await jiti.import<{ readonly default?: unknown }>(path)).default;
}

/** Makes the system's commands relative to the config file's directory. */
const startedIn = (folder: string, { processes, external, compose, ssh, configured, ...system }: System): System => ({
  ...system,
  ...(processes && { processes: { folder, ...processes } }),
  ...(external && { external: { folder, ...external } }),
  ...(compose && { compose: { folder, ...compose } }),
  ...(ssh && { ssh: { folder, ...ssh } }),
  ...(configured && { configured: (...given) => startedIn(folder, configured(...given)) }),
});

const messageOf = (error: unknown): string => String(error instanceof Error ? error.message : error).split('\n')[0]!;

/** The line of the file at which the error was thrown, if the stack trace has it. */
function placeIn(error: unknown, path: string): string {
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  const at = stack.indexOf(`${path}:`);
  const line = at === -1 ? Number.NaN : Number.parseInt(stack.slice(at + path.length + 1), 10);
  return Number.isNaN(line) ? '' : `line ${line}: `;
}
