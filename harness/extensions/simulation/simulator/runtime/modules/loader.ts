/** Loads a node's program. Each process has its own modules, and only their compiled code is shared. */
import { dirname, join } from 'node:path';
import type { SimulatedProcess } from '../simulated-process.ts';
import { type CommonJs, createCommonJs } from './commonjs.ts';
import { EsModules } from './es-modules.ts';
import { Disk } from './files.ts';
import { HookChain, type Hooks } from './hooks.ts';
import type { LoaderOptions, ModuleGraph } from './module-graph.ts';
import { urlOf } from './paths.ts';
import { Resolver } from './resolution.ts';
import { Sources } from './sources.ts';
import { configTool, type TypeScriptTool } from './typescript-tools.ts';

interface RegisterOptions {
  readonly parentURL?: string | URL;
  readonly data?: unknown;
}

export class Loader implements ModuleGraph {
  readonly process: SimulatedProcess;
  readonly options: LoaderOptions;
  readonly provided: ReadonlyMap<string, object>;
  readonly tool: TypeScriptTool;
  readonly disk: Disk;
  readonly resolver: Resolver;
  readonly sources: Sources;
  readonly hooks = new HookChain();
  readonly asyncHooks = new HookChain();
  readonly commonJs: CommonJs;
  readonly esModules: EsModules;
  registration: Promise<void> | undefined;
  mainUrl: string | undefined;
  #hooksLoader: Loader | undefined;

  constructor(process: SimulatedProcess, options: LoaderOptions) {
    const { command } = options;
    this.process = process;
    this.options = options;
    this.provided = new Map(Object.entries(options.provided ?? {}));
    this.tool = process.isNode ? command.typeScript : configTool(dirname(command.script));
    this.disk = new Disk(() => options.builtin('fs') as typeof import('node:fs'), options.changedPaths);
    this.resolver = new Resolver(process, this.disk, this.tool, command.conditions);
    this.sources = new Sources(process, this.disk, this.tool);
    this.commonJs = createCommonJs(this);
    this.esModules = new EsModules(this);
  }

  readonly builtin = (name: string): unknown => (name === 'module' ? this.commonJs.Module : this.options.builtin(name));

  import(specifier: string, parentUrl: string): Promise<unknown> {
    return this.esModules.import(specifier, parentUrl);
  }

  createRequire(file: string): (request: string) => unknown {
    return this.commonJs.createRequire(file);
  }

  /** Node runs these hooks in a thread, and waits for it. Here they get their own modules, and later imports wait. */
  readonly register = (
    specifier: string | URL,
    parent?: string | URL | RegisterOptions,
    more?: RegisterOptions,
  ): void => {
    const isUrl = typeof parent === 'string' || parent instanceof URL;
    const { parentURL = 'data:', data } = isUrl ? { ...more, parentURL: parent } : (parent ?? more ?? {});
    const url = this.resolver.import(`${specifier}`, `${parentURL}`);
    this.#hooksLoader ??= new Loader(this.process, this.options);
    this.registration = Promise.resolve(this.registration).then(async () => {
      const hooks = (await this.#hooksLoader!.import(url, url)) as Hooks & { initialize?(data: unknown): unknown };
      await hooks.initialize?.(data);
      this.asyncHooks.add(hooks);
    });
  };
}

const moduleSlot = (): { Module?: unknown } => ({});

/** The `node:module` of a process, once it has a loader. */
export const moduleBuiltinOf = (process: SimulatedProcess): unknown => process.local(moduleSlot).Module;

export function createLoader(process: SimulatedProcess, options: LoaderOptions): Loader {
  const loader = new Loader(process, options);
  process.local(moduleSlot).Module = loader.commonJs.Module;
  return loader;
}

/**
 * Call it inside the process. For an ES module, it returns a promise that settles when its top-level awaits have.
 * With `source`, it runs that text under the name of the script.
 */
export function runMain(
  process: SimulatedProcess,
  options: LoaderOptions & { readonly source?: string | undefined },
): Promise<void> | undefined {
  const { command, directory, source } = options;
  const loader = createLoader(process, options);
  const { commonJs, esModules, sources } = loader;
  commonJs.preload(command.requires);
  const given = source === undefined ? undefined : { source, format: undefined };
  const main = given ? command.script : commonJs.findMain(command.script);
  loader.mainUrl = urlOf(main);
  const isCommonJs = (): boolean =>
    /\.(json|node)$/.test(main) ||
    commonJs.isCompiledByProgram(main) ||
    sources.compile(given ?? sources.read(main), main).format === 'commonjs';
  if (command.imports.length === 0 && loader.registration === undefined && isCommonJs()) {
    commonJs.load(main, given === undefined, given);
    return undefined;
  }
  return (async () => {
    for (const specifier of command.imports) await esModules.run(specifier, urlOf(join(directory, '/')));
    await esModules.run(loader.mainUrl!, undefined, given);
  })();
}
