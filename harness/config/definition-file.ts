/** Finds the module that defines a system, so that a simulation can evaluate it again for each seed. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { System } from '../../system-under-test/contract/system.ts';
import { systemIn } from '../../system-under-test/define/system-in.ts';
import { isModulePath } from '../support/module-file.ts';
import { configInUse, configPath, isInline, ownSystems } from './in-use.ts';
import { configFrom, type LoadedConfig } from './load.ts';
import type { SystemReference } from './systems.ts';

/** The result of one evaluation. Its parts may share variables, so a run must not mix them with those of another. */
export interface Definitions {
  readonly system: System;
  readonly config?: LoadedConfig;
}

export interface DefinitionFile {
  readonly path: string;
  /** The modules of faultline that the file may import, which must not be evaluated again. */
  readonly provided: Readonly<Record<string, object>>;
  definitionsIn(defaultExport: unknown): Definitions;
}

/** Undefined for a YAML file, which has no code, and for a system that was passed as an object. */
export function definitionFileOf({ name, options, scope, bugs }: SystemReference): DefinitionFile | undefined {
  const configured = (system: System): System => system.configured?.(options, scope, bugs) ?? system;
  if (isInline(name)) return undefined;
  if (ownSystems().some((system) => system.name === name)) {
    const path = resolve(configPath()!);
    const definitionsIn = (exported: unknown): Definitions => {
      const config = configFrom(exported, path);
      const system = config.systems?.map(systemIn).find((one) => one.name === name);
      if (system === undefined) throw new Error(`it no longer defines the system '${name}'`);
      return { config, system: configured(system) };
    };
    return { path, provided: configInUse().provided!, definitionsIn };
  }
  if (!isModulePath(name)) return undefined;
  const path = resolve(name);
  return { path, provided: installedApi(path), definitionsIn: (system) => ({ system: configured(system as System) }) };
}

/** Unlike a config, a system's module imports the copy of faultline that its project has installed, if any. */
function installedApi(path: string): DefinitionFile['provided'] {
  const require = createRequire(path);
  try {
    return Object.fromEntries(['faultline', 'faultline/checkers'].map((name) => [name, require(name)]));
  } catch {
    return {};
  }
}
