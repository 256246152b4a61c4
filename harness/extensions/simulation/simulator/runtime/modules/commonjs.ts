/** One process's `node:module`. Loading goes through the same private functions as in Node, since packages patch them. */
import { isBuiltin } from 'node:module';
import { delimiter, dirname, extname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadAddon } from './addons.ts';
import { redirectImports } from './generated-code.ts';
import { type Hooks, type Resolved, textOf } from './hooks.ts';
import type { ModuleGraph } from './module-graph.ts';
import { addMembers } from './module-members.ts';
import { searchPathsOf } from './packages.ts';
import { directoryOf, fileOf, isPath, urlOf } from './paths.ts';
import { notFound } from './resolution.ts';
import type { Source } from './sources.ts';
import { codedError } from './thread-cache.ts';

export interface CommonJs {
  readonly Module: unknown;
  /** Loads a file that is not required by another module. With a source, the hooks have already run. */
  load(file: string, isMain: boolean, source?: Source): unknown;
  preload(requests: readonly string[]): void;
  findMain(script: string): string;
  /** Whether the program has its own handler for such files, other than for JavaScript. */
  isCompiledByProgram(file: string): boolean;
  createRequire(file: string): (request: string) => unknown;
}

interface ResolveOptions {
  readonly paths?: readonly string[];
}

const toUrl = (name: string): string =>
  isBuiltin(name) ? name.replace(/^(node:)?/, 'node:') : isAbsolute(name) ? urlOf(name) : name;
const fromUrl = (url: string): string => (url.startsWith('file:') ? fileOf(url) : url);

export function createCommonJs(loader: ModuleGraph): CommonJs {
  const { process, resolver, sources, hooks, provided } = loader;
  const { command, directory, onMainModule } = loader.options;
  const globalPaths: string[] = [];
  const setNodePath = (value = ''): void => {
    globalPaths.length = 0;
    for (const path of value.split(delimiter)) if (path !== '') globalPaths.push(resolve(directory, path));
  };
  setNodePath(command.environment.NODE_PATH);
  /** What the hooks have returned for the files that are about to be loaded. */
  const givenSources = new Map<string, Source>();
  const resolutions = new Map<string, Resolved>();
  let main: Module | undefined;
  let isPreloading = false;

  const loadScript = (module: Module, file: string): void => {
    const { source, format } = sourceOf(file);
    if (format === 'json') module.exports = sources.parseJson(source, file);
    else module._compile(source, file, format);
  };
  const loadNative = (module: Module, file: string): void => {
    module.exports = loadAddon(process, file, loader.builtin);
  };
  const loadJson = (module: Module, file: string): void => {
    module.exports = sources.parseJson(sourceOf(file).source, file);
  };
  const handlers = loader.tool.extensions.map((one) => [
    one,
    { '.json': loadJson, '.node': loadNative }[one] ?? loadScript,
  ]);

  class Module {
    static _cache: Record<string, Module | undefined> = Object.create(null);
    static _extensions: Record<string, typeof loadScript> = Object.setPrototypeOf(Object.fromEntries(handlers), null);

    id: string;
    path: string;
    exports: unknown = {};
    filename: string | null = null;
    loaded = false;
    children: Module[] = [];
    paths: string[] = [];
    #parent: Module | null | undefined;

    constructor(id = '', parent?: Module | null) {
      this.id = id;
      this.path = directoryOf(id);
      this.#parent = parent;
      parent?.children?.push(this);
    }

    get parent(): Module | null | undefined {
      return #parent in this ? this.#parent : undefined;
    }

    set parent(parent: Module | null | undefined) {
      this.#parent = parent;
    }

    get isPreloading(): boolean {
      return isPreloading;
    }

    static _nodeModulePaths = (from: string): string[] => [
      ...searchPathsOf(isAbsolute(from) ? from : resolve(directory, from)),
    ];

    static _resolveFilename(
      request: string,
      parent?: Module | null,
      _isMain?: boolean,
      options?: ResolveOptions,
    ): string {
      return findFile(request, parent, options);
    }

    static _load(request: string, parent?: Module | null, isMain = false): unknown {
      if (provided.has(request)) return provided.get(request);
      if (request.startsWith('node:') && !isBuiltin(request))
        throw codedError('ERR_UNKNOWN_BUILTIN_MODULE', `No such built-in module: ${request}`);
      const file = givenSources.has(request) ? request : resolveWithHooks(request, parent, isMain);
      const cached = Module._cache[file];
      if (cached !== undefined) {
        if (parent?.children?.includes(cached) === false) parent.children.push(cached);
        return cached.exports;
      }
      if (isBuiltin(file)) {
        const source = hooks.isEmpty ? undefined : sourceOf(file);
        if (source === undefined || source.format === 'builtin') return loader.builtin(file.replace(/^node:/, ''));
        givenSources.set(file, source);
      }
      const module = new Module(file, parent);
      if (isMain) {
        main = Object.assign(module, { id: '.' });
        onMainModule?.(module as unknown as NodeJS.Module);
      }
      Module._cache[file] = module;
      try {
        module.load(file);
      } catch (error) {
        delete Module._cache[file];
        if (parent?.children) parent.children = parent.children.filter((child) => child !== module);
        throw error;
      }
      return module.exports;
    }

    load(file: string): void {
      this.filename = file;
      this.paths = Module._nodeModulePaths(directoryOf(file));
      (Module._extensions[extname(file)] ?? Module._extensions['.js']!)(this, file);
      this.loaded = true;
    }

    require(request: string): unknown {
      if (typeof request !== 'string')
        throw codedError('ERR_INVALID_ARG_TYPE', `expected a string as "id", got ${typeof request}`, TypeError);
      if (request === '') throw codedError('ERR_INVALID_ARG_VALUE', 'expected a non-empty string as "id"', TypeError);
      return Module._load(request, this, false);
    }

    _compile(source: string, file: string, format?: string): unknown {
      const compiled = sources.compile({ source, format }, file);
      if (compiled.format === 'module') {
        this.exports = loader.esModules.require(toUrl(file), compiled);
        return undefined;
      }
      const importModule = (specifier: unknown, options?: ImportCallOptions) =>
        loader.esModules.import(specifier, urlOf(file), options);
      const { exports } = this;
      return compiled.run.call(
        exports,
        exports,
        requireOf(this),
        this,
        file,
        directoryOf(file),
        importModule,
        redirectImports,
      );
    }
  }

  function findFile(request: string, parent?: Module | null, options?: ResolveOptions, finder = resolver): string {
    if (isBuiltin(request)) return request;
    const bases = options?.paths?.map((path) => resolve(directory, path));
    for (const base of bases ?? [parent?.filename ? directoryOf(parent.filename) : directory]) {
      const paths = bases || !parent ? searchPathsOf(base) : (parent.paths ?? []);
      const file = finder.require(
        request,
        base,
        globalPaths.length ? [...paths, ...globalPaths] : paths,
        Module._extensions,
      );
      if (file !== undefined) return file;
    }
    const stack: string[] = [];
    for (let one = parent; one; one = one.parent) stack.push(one.filename ?? one.id);
    throw notFound(request, stack);
  }

  function resolveWithHooks(
    request: string,
    parent?: Module | null,
    isMain?: boolean,
    options?: ResolveOptions,
  ): string {
    if (hooks.isEmpty) return Module._resolveFilename(request, parent, isMain, options);
    const parentURL = parent?.filename ? toUrl(parent.filename) : undefined;
    const context = { parentURL, conditions: resolver.conditionsOf('require') };
    const resolved = hooks.run('resolve', request, context, (specifier, { conditions }) => {
      const finder = resolver.withConditions(conditions);
      if (finder !== resolver) return { url: toUrl(findFile(specifier, parent, options, finder)) };
      return { url: toUrl(Module._resolveFilename(specifier, parent, isMain, options)) };
    });
    const file = resolved.url === `node:${request}` ? request : fromUrl(resolved.url);
    resolutions.set(file, resolved);
    return file;
  }

  function sourceOf(file: string): Source {
    const given = givenSources.get(file);
    givenSources.delete(file);
    if (given !== undefined || hooks.isEmpty) return given ?? sources.read(file);
    const { url = toUrl(file), format: hint } = resolutions.get(file) ?? {};
    const context = { format: hint, conditions: resolver.conditionsOf('require') };
    const { source, format } = hooks.run('load', url, context, (passed, { format: chosen }) => {
      if (isBuiltin(passed)) return { source: null, format: 'builtin' };
      return { ...sources.read(fromUrl(passed)), ...(chosen && { format: chosen }) };
    });
    if (source == null && format !== 'builtin')
      throw codedError('ERR_INVALID_RETURN_PROPERTY_VALUE', 'expected a "source" from the "load" hook', TypeError);
    return { source: textOf(source ?? ''), format };
  }

  function lookupPathsOf(request: string, parent?: Module | null): string[] | null {
    if (isBuiltin(request)) return null;
    return /^\.\.?(\/|$)/.test(request) ? [parent?.path ?? '.'] : [...(parent?.paths ?? []), ...globalPaths];
  }

  function requireOf(module: Module) {
    const require = (request: string): unknown => module.require(request);
    const find = (request: string, options?: ResolveOptions) => resolveWithHooks(request, module, false, options);
    find.paths = (request: string) => lookupPathsOf(request, module);
    require.resolve = find;
    require.main = main;
    require.extensions = Module._extensions;
    require.cache = Module._cache;
    return require;
  }

  function createRequire(from: string | URL) {
    const path = String(from).startsWith('file:') ? fileURLToPath(from) : from;
    if (typeof path !== 'string' || !isAbsolute(path))
      throw codedError('ERR_INVALID_ARG_VALUE', `expected a file URL or an absolute path, got ${from}`, TypeError);
    const filename = /[/\\]$/.test(path) ? join(path, 'noop.js') : path;
    return requireOf(Object.assign(new Module(filename), { filename, paths: [...searchPathsOf(dirname(filename))] }));
  }

  function preload(requests: readonly string[] = []): void {
    isPreloading = true;
    try {
      for (const request of requests) createRequire(join(directory, 'preload'))(request);
    } finally {
      isPreloading = false;
    }
  }

  function load(file: string, isMain: boolean, source?: Source): unknown {
    if (source !== undefined) givenSources.set(file, source);
    try {
      return Module._load(file, isMain ? null : undefined, isMain);
    } finally {
      givenSources.delete(file);
    }
  }

  const processObject = () => loader.builtin('process') as NodeJS.Process;
  addMembers(Module, process, {
    createRequire,
    globalPaths,
    register: loader.register,
    registerHooks: (added: Hooks) => hooks.add(added),
    runMain: (script = processObject().argv[1]!) => void load(resolve(directory, script), true),
    syncBuiltinESMExports: () => loader.esModules.syncBuiltins(),
    _initPaths: () => setNodePath(processObject().env.NODE_PATH),
    _preloadModules: preload,
    _resolveLookupPaths: lookupPathsOf,
    _stat: (path: string) => ({ file: 0, directory: 1, none: -2 })[loader.disk.simulated.kindOf(path) ?? 'none'],
    _findPath(request: string, paths: readonly string[] | null) {
      const bases = isPath(request) && !isAbsolute(request) ? (paths ?? []) : [directory];
      return (
        bases.map((base) => resolver.require(request, base, paths ?? [], Module._extensions)).find(Boolean) ?? false
      );
    },
  });
  const isCompiledByProgram = (file: string): boolean =>
    !/\.[cm]?js$/.test(file) && (Module._extensions[extname(file)] ?? loadScript) !== loadScript;
  return { Module, createRequire, load, preload, findMain: findFile, isCompiledByProgram };
}
