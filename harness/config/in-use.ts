import { relative } from 'node:path';
import { registerOwnFaults } from '../../nemesis/parse-nemesis.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import type { DefinedSystem } from '../../system-under-test/define/defined-system.ts';
import { systemIn } from '../../system-under-test/define/system-in.ts';
import { registerUserWorkloads } from '../workloads/catalogue.ts';
import type { Workload } from '../workloads/workload.ts';
import { builtInSystems } from './built-in-systems.ts';
import { faultIn } from './fault-in.ts';
import { configIn } from './find.ts';
import { type LoadApi, type LoadedConfig, loadConfig } from './load.ts';
import { requireOwnName } from './validate-config.ts';

/** The active config file. A process has at most one, just as it has one working directory. */
let inUse: { readonly path: string; readonly config: LoadedConfig; readonly isFound: boolean } | undefined;

/** Loads the config at `path`, or else the one in the working directory, if present. @throws UsageError */
export async function activateConfig(path: string | undefined, loadApi: LoadApi): Promise<void> {
  const found = path ?? configIn(process.cwd());
  if (found === undefined || found === inUse?.path) return;
  const config = await loadConfig(found, loadApi);
  inUse = { path: found, config, isFound: path === undefined };
  register(config);
}

/** During `work`, which must be synchronous, workloads and faults are looked up in another evaluation of the config. */
export function withConfig<T>(config: LoadedConfig | undefined, work: () => T): T {
  if (config === undefined) return work();
  register(config);
  try {
    return work();
  } finally {
    register(configInUse());
  }
}

function register(config: LoadedConfig): void {
  registerUserWorkloads((config.workloads ?? []) as readonly Workload[]);
  registerOwnFaults((config.faults ?? []).map(faultIn));
}

/** Systems passed directly to `run`, by name. */
const registered = new Map<string, System>();

/** Registers a system in this process and returns its name. @throws UsageError */
export function registerSystem(system: DefinedSystem): string {
  requireOwnName(system.name, builtInSystems);
  registered.set(system.name, systemIn(system));
  return system.name;
}

/** A call that names a system of the config means that one, even if an earlier call passed an object of the same name. */
export function selectSystem(name: string): string {
  if (inUse?.config.systemNames?.includes(name)) registered.delete(name);
  return name;
}

export const ownSystems = (): readonly System[] => [
  ...registered.values(),
  ...(inUse?.config.systems ?? []).map(systemIn).filter(({ name }) => !registered.has(name)),
];

/** True for a system that was passed as an object, which other threads and processes cannot load. */
export const isInline = (name: string): boolean => registered.has(name);

export const configInUse = (): LoadedConfig => inUse?.config ?? {};

/** The path from which another process can load the config, if there is one. */
export const configPath = (): string | undefined => inUse?.path;

/** The extra arguments that a command needs to find the same config from the same directory. */
export const configArguments = (): readonly string[] =>
  inUse === undefined || inUse.isFound ? [] : ['--config', relative('', inUse.path)];
