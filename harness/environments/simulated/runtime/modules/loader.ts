/** Loads a node's program. Each process has its own modules, and only their compiled code is shared. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { outsideSimulation } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { createCommonJs } from './commonjs.ts';
import { EsModules } from './es-modules.ts';
import type { NodeCommand } from './node-command.ts';
import { notFound, resolveImport, resolveRequire } from './resolution.ts';
import { type Compiled, compileFile, unsupportedSyntax } from './sources.ts';

interface MainOptions {
  readonly command: NodeCommand;
  readonly directory: string;
  /** `name` has no `node:` prefix, and is never `module`. */
  builtin(name: string): unknown;
  onMainModule(module: NodeJS.Module): void;
}

const moduleSlot = (): { Module?: unknown } => ({});

/** The `node:module` of a process, once `runMain` has been called. */
export const moduleBuiltinOf = (process: SimulatedProcess): unknown => process.local(moduleSlot).Module;

/** Call it inside the process. For an ES module, it returns a promise that settles when its top-level awaits have. */
export function runMain(process: SimulatedProcess, options: MainOptions): Promise<void> | undefined {
  const { command, directory } = options;
  const main = resolveRequire(command.script, directory, [], command);
  const mainUrl = main && pathToFileURL(main).href;
  const builtin = (name: string): unknown => (name === 'module' ? commonJs.Module : options.builtin(name));
  const compile = (file: string): Compiled => {
    try {
      return compileFile(file, command);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === unsupportedSyntax) process.refuse(`loads ${file}, which has ${message} and must be compiled first`);
      throw error;
    }
  };
  // A program that reads its data with `require` would otherwise seem to have lost that data.
  const onMissing = (path: string): void => {
    const fs = options.builtin('fs') as typeof import('node:fs');
    const isWritten = (file: string): boolean => fs.existsSync(file) && !outsideSimulation(() => existsSync(file));
    const written = [path, `${path}.js`, `${path}.json`].find(isWritten);
    if (written !== undefined) process.refuse(`loads a module from its simulated disk (${written})`);
  };
  const esModules: EsModules = new EsModules({
    process,
    dialect: command,
    builtin,
    compile,
    onMissing,
    loadCommonJs: (file) => commonJs.load(file, file === main),
    isMain: (url) => url === mainUrl,
  });
  const commonJs = createCommonJs({
    ...options,
    process,
    builtin,
    compile,
    onMissing,
    importModule: (specifier, parentUrl, attributes) => esModules.import(specifier, parentUrl, attributes),
    requireModule: (file) => esModules.require(file),
    syncBuiltins: () => esModules.syncBuiltins(),
  });
  process.local(moduleSlot).Module = commonJs.Module;

  const preloader = join(directory, 'preload');
  for (const request of command.requires) commonJs.createRequire(preloader)(request);
  if (main === undefined) throw notFound(command.script, []);
  if (command.imports.length === 0 && (/\.(json|node)$/.test(main) || compile(main).format === 'commonjs')) {
    commonJs.load(main, true);
    return undefined;
  }
  return (async () => {
    for (const specifier of command.imports)
      await esModules.run(resolveImport(specifier, pathToFileURL(preloader).href, command));
    await esModules.run(mainUrl!);
  })();
}
