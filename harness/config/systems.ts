/** Looks up systems: reference systems, bundled system files, and the user's config or system files. */

import { randomBytes, randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import type { System } from '../../system-under-test/contract/system.ts';
import type { ClientDefinition } from '../../system-under-test/define/client-side.ts';
import { FileError, LocatedYaml } from '../../system-under-test/define/yaml/located-yaml.ts';
import { yamlSystem } from '../../system-under-test/define/yaml/yaml-system.ts';
import { loadReferenceSystem } from '../../system-under-test/load-one.ts';
import { raftKv } from '../../system-under-test/reference/raft-kv/system.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { defaultExportOf, isModulePath } from '../support/module-file.ts';
import { readTextFile } from '../support/text-file.ts';
import { builtInSystems, pluggedIn } from './built-in-systems.ts';
import { clientsByProgram } from './client-program.ts';
import { configInUse, configPath, ownSystems } from './in-use.ts';
import { hideOnTerminal, learnEnvFiles } from './known-secrets.ts';
import { declaredValues, secretsOfOption } from './secret-options.ts';
import { stdioSystemsOf } from './stdio-systems.ts';
import { systemFields } from './system-fields.ts';

export const systemNames = (): readonly string[] => [...builtInSystems, ...ownNames()];

const ownNames = (): readonly string[] => [
  ...new Set([...ownSystems().map(({ name }) => name), ...(configInUse().systemNames ?? [])]),
];

/** Finds a system by name or by the path of its system file. @throws UsageError */
export function systemNamed(name: string, runSecret?: string): System {
  // An error in the file may already quote a secret.
  if (!builtInSystems.includes(name))
    for (const folder of new Set([resolve(), resolve(dirname(systemFileOf(name) ?? configPath() ?? ''))]))
      learnEnvFiles(folder);
  const system = findSystem(name, runSecret);
  // A list of systems, or an error about an option, would print these values.
  hideOnTerminal(declaredValues(system.options).secret.flatMap(secretsOfOption));
  return system;
}

/** For reading what a system declares. It has no secret of its own, so its file is compiled only once. */
export const declaredSystem = (name: string): System => systemNamed(name, simulatedSecret);

function findSystem(name: string, runSecret: string | undefined): System {
  // Importing raft-kv also loads what the others share with the harness: `require` fails on a module that is being imported.
  const known = name === raftKv.name ? raftKv : loadReferenceSystem(name);
  if (known !== undefined) return known;
  const own = ownSystems().find((system) => system.name === name);
  if (own !== undefined) return own;
  const file = pluggedIn.get(name) ?? configInUse().systemFiles?.get(name);
  if (file !== undefined) return systemIn(relative('', file), runSecret);
  const ofCommand = stdioSystemsOf(name)?.systemNamed(name);
  if (ofCommand !== undefined) return ofCommand;
  if (isModulePath(name)) return systemOfModule(name);
  if (isSystemPath(name)) return systemIn(name, runSecret);
  if (existsSync(`${name}.yaml`)) throw new UsageError(`unknown system '${name}': did you mean the file ${name}.yaml?`);
  throw unknownName('system', name, systemNames());
}

/** The user's file that `systemNamed` loads, if it exists. A system that is built in, or defined in a config, has none. */
export function systemFileOf(name: string): string | undefined {
  if (builtInSystems.includes(name) || stdioSystemsOf(name) !== undefined) return undefined;
  const path = configInUse().systemFiles?.get(name) ?? (isModulePath(name) || isSystemPath(name) ? name : '');
  return existsSync(path) ? path : undefined;
}

export const isSystemPath = (name: string): boolean => /[/\\]|\.(ya?ml|json)$/.test(name);

/** Lets another process load the same system. */
export interface SystemReference {
  /** The system's name, or the path of its system file. */
  readonly name: string;
  readonly options: Readonly<Record<string, string>>;
  readonly scope?: string;
  /** The bugs planted in this run. */
  readonly bugs?: readonly string[];
  /** The config file that defines the system. */
  readonly config?: string;
}

export function referenceTo(
  name: string,
  options: SystemReference['options'],
  scope: string,
  bugs: readonly string[],
): SystemReference {
  const config = ownNames().includes(name) ? configPath() : undefined;
  return { name, options, scope, bugs, ...(config === undefined ? {} : { config }) };
}

/** For a process that calls `systemBehind`. The reference cannot hold the secret, because it is part of a command line. */
export const environmentFor = ({ runSecret }: System): Readonly<Record<string, string>> =>
  runSecret === undefined ? {} : { FAULTLINE_RUN_SECRET: runSecret };

/** The reference's config file must be in use already. */
export function systemBehind({ name, options, scope, bugs }: SystemReference): System {
  const system = systemNamed(name, process.env.FAULTLINE_RUN_SECRET);
  return system.configured?.(options, scope, bugs) ?? system;
}

/** A key prefix that separates this run's data from that of earlier runs on a long-lived system. */
export const freshScope = (): string => `${randomUUID().slice(0, 8)}-`;

/**
 * Every plan loads its system file again, so every run has its own secret. Letters and digits need no quoting in URLs, SQL
 * or config files. The prefix makes a leaked secret searchable.
 */
const freshSecret = (): string => `secret${randomBytes(16).toString('hex')}`;

/** Nothing outside a simulation can reach its nodes, and equal seeds must give them equal input. */
export const simulatedSecret = `secret${'0123456789abcdef'.repeat(2)}`;

/** Compiling a file takes longer than simulating a short seed. */
let lastSimulated: { readonly source: string; readonly system: System } | undefined;

/** A campaign plans many runs of one file. */
let lastParsed: { readonly text: string; readonly yaml: LocatedYaml } | undefined;

function parsed(text: string, path: string): LocatedYaml {
  if (lastParsed?.text !== text || lastParsed.yaml.path !== path)
    lastParsed = { text, yaml: LocatedYaml.parse(text, path, { textFields: /^options\..+\.worthTrying$/ }) };
  return lastParsed.yaml;
}

function systemIn(path: string, runSecret = freshSecret()): System {
  const folder = dirname(resolve(path));
  try {
    const text = readTextFile(path, 'system file');
    const source = JSON.stringify([runSecret, folder, path, text]);
    if (lastSimulated?.source === source) return lastSimulated.system;
    const system = yamlSystem(parsed(text, path), {
      added: systemFields,
      folder,
      secretOf: (name) => process.env[name],
      runSecret,
      textOf: (file) => readTextFile(resolve(folder, file), 'file'),
      clientsOf: (program) => clientsByProgram(program) as ClientDefinition<unknown>,
    });
    if (runSecret === simulatedSecret) lastSimulated = { source, system };
    return system;
  } catch (error) {
    if (error instanceof UsageError) throw error;
    if (error instanceof FileError) throw new UsageError(error.message, { cause: error });
    throw new UsageError(`system file ${path}: ${(error as Error).message}`, { cause: error });
  }
}

const required = ['name', 'summary', 'operations', 'options', 'bugs', 'health'] as const satisfies (keyof System)[];

/** Whether the path names a config, and not a module that exports a system. */
export function isConfigFile(path: string): boolean {
  if (!isModulePath(path) || stdioSystemsOf(path) !== undefined) return false;
  if (/\.config\.\w+$/.test(path)) return true;
  try {
    return !required.some((part) => part in Object(defaultExportOf(path, 'system file')));
  } catch (error) {
    // Only the loader of configs provides 'faultline' outside a project. It reports any other error again.
    if (error instanceof UsageError) return true;
    throw error;
  }
}

/** Loads a system from a module's default export. */
function systemOfModule(path: string): System {
  const system = defaultExportOf(path, 'system file') as Partial<System> | null | undefined;
  if (typeof system !== 'object' || system === null)
    throw new UsageError(`system file ${path}: expected a system as its default export`);
  if ('systems' in system)
    throw new UsageError(`${path} is a config, not a system file: pass it as --config, and name one of its systems`);
  const missing = required.filter((part) => system[part] === undefined);
  if (missing.length === 0) return system as System;
  throw new UsageError(`system file ${path}: its default export is not a system: it lacks ${missing.join(', ')}`);
}
