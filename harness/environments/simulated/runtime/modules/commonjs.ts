/** One process's `node:module`. Loading goes through the same private functions as in Node, since packages patch them. */
import HostModule, { isBuiltin } from 'node:module';
import { delimiter, dirname, extname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { SimulatedProcess } from '../simulated-process.ts';
import { refuseAddon } from './addons.ts';
import type { NodeCommand } from './node-command.ts';
import { notFound, resolveRequire, searchPathsOf } from './resolution.ts';
import { type Compiled, compileText, textOf } from './sources.ts';
import { codedError } from './thread-cache.ts';

export interface CommonJsContext {
  readonly process: SimulatedProcess;
  readonly command: NodeCommand;
  readonly directory: string;
  builtin(name: string): unknown;
  compile(file: string): Compiled;
  onMainModule(module: NodeJS.Module): void;
  importModule(specifier: unknown, parentUrl: string, options?: ImportCallOptions): Promise<unknown>;
  requireModule(file: string): unknown;
  onMissing(path: string): void;
  syncBuiltins(): void;
}

export interface CommonJs {
  readonly Module: unknown;
  /** Loads a file that is not required by another module. */
  load(file: string, isMain: boolean): unknown;
  createRequire(file: string): (request: string) => unknown;
}

interface ResolveOptions {
  readonly paths?: readonly string[];
}

export function parseJson(file: string): unknown {
  try {
    return JSON.parse(textOf(file));
  } catch (error) {
    throw Object.assign(error as Error, { message: `${file}: ${(error as Error).message}` });
  }
}

export function createCommonJs(context: CommonJsContext): CommonJs {
  const { process, command, directory } = context;
  const nodePath = command.environment.NODE_PATH?.split(delimiter).filter(Boolean) ?? [];
  const globalPaths = nodePath.map((path) => resolve(directory, path));
  let main: Module | undefined;

  class Module {
    static _cache: Record<string, Module | undefined> = Object.create(null);
    static _extensions: Record<string, (module: Module, file: string) => void> = Object.assign(Object.create(null), {
      '.js': (module: Module, file: string) => {
        if (module._compile === originalCompile) run(module, context.compile(file), file);
        else module._compile(textOf(file), file);
      },
      '.json': (module: Module, file: string) => {
        module.exports = parseJson(file);
      },
      '.node': (_: Module, file: string) => refuseAddon(process, file),
    });

    id: string;
    path: string;
    exports: unknown = {};
    filename: string | null = null;
    loaded = false;
    children: Module[] = [];
    paths: string[] = [];
    declare parent: Module | null | undefined;

    constructor(id = '', parent?: Module | null) {
      this.id = id;
      this.path = dirname(id);
      Object.defineProperty(this, 'parent', { value: parent, writable: true, configurable: true });
      parent?.children?.push(this);
    }

    static _nodeModulePaths = (from: string): string[] => [...searchPathsOf(resolve(directory, from))];

    static _resolveFilename(
      request: string,
      parent?: Module | null,
      _isMain?: boolean,
      options?: ResolveOptions,
    ): string {
      if (isBuiltin(request)) return request;
      const bases = options?.paths?.map((path) => resolve(directory, path));
      for (const base of bases ?? [parent?.filename ? dirname(parent.filename) : directory]) {
        const paths = [...(bases ? searchPathsOf(base) : (parent?.paths ?? [])), ...globalPaths];
        const file = resolveRequire(request, base, paths, command);
        if (file !== undefined) return file;
      }
      if (/^[./]/.test(request)) context.onMissing(resolve(parent?.path ?? directory, request));
      const stack: string[] = [];
      for (let one = parent; one; one = one.parent) stack.push(one.filename ?? one.id);
      throw notFound(request, stack);
    }

    static _load(request: string, parent?: Module | null, isMain = false): unknown {
      if (request.startsWith('node:') && !isBuiltin(request))
        throw codedError('ERR_UNKNOWN_BUILTIN_MODULE', `No such built-in module: ${request}`);
      const file = Module._resolveFilename(request, parent, isMain);
      const cached = Module._cache[file];
      if (cached !== undefined) {
        if (parent?.children?.includes(cached) === false) parent.children.push(cached);
        return cached.exports;
      }
      if (isBuiltin(file)) return context.builtin(file.replace(/^node:/, ''));
      const module = new Module(file, parent);
      if (isMain) {
        main = Object.assign(module, { id: '.' });
        context.onMainModule(module as unknown as NodeJS.Module);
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
      this.paths = [...searchPathsOf(dirname(file))];
      (Module._extensions[extname(file)] ?? Module._extensions['.js']!)(this, file);
      this.loaded = true;
    }

    require(request: string): unknown {
      if (typeof request !== 'string')
        throw codedError('ERR_INVALID_ARG_TYPE', `expected a string as "id", got ${typeof request}`, TypeError);
      if (request === '') throw codedError('ERR_INVALID_ARG_VALUE', 'expected a non-empty string as "id"', TypeError);
      return Module._load(request, this, false);
    }

    _compile(text: string, file: string): unknown {
      return run(this, compileText(text, file), file);
    }
  }
  const originalCompile = Module.prototype._compile;

  function run(module: Module, source: Compiled, file: string): unknown {
    if (source.format === 'module') {
      module.exports = context.requireModule(file);
      return undefined;
    }
    const importModule = (specifier: unknown, options?: ImportCallOptions) =>
      context.importModule(specifier, pathToFileURL(file).href, options);
    const { exports } = module;
    return source.run.call(exports, exports, requireOf(module), module, file, dirname(file), importModule);
  }

  function requireOf(module: Module) {
    const require = (request: string): unknown => module.require(request);
    const find = (request: string, options?: ResolveOptions) =>
      Module._resolveFilename(request, module, false, options);
    find.paths = (request: string) => {
      if (isBuiltin(request)) return null;
      return /^\.\.?(\/|$)/.test(request) ? [module.path] : [...module.paths, ...globalPaths];
    };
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

  const host = HostModule as unknown as Record<string, unknown>;
  const refuseHooks = (name: string) => () => process.refuse(`registers loader hooks (module.${name})`);
  const members = {
    builtinModules: HostModule.builtinModules,
    isBuiltin,
    createRequire,
    syncBuiltinESMExports: context.syncBuiltins,
    register: refuseHooks('register'),
    registerHooks: refuseHooks('registerHooks'),
    // The status is DISABLED.
    enableCompileCache: () => ({ status: 3 }),
    flushCompileCache: () => undefined,
    getCompileCacheDir: () => undefined,
    findSourceMap: () => undefined,
    setSourceMapsSupport: () => undefined,
    getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
    globalPaths,
    Module,
  };
  const shared = ['SourceMap', 'constants', 'findPackageJSON', 'stripTypeScriptTypes', 'wrap', 'wrapper'];
  // Programs test for these members, so only those of this version of Node are present.
  for (const [name, value] of [...Object.entries(members), ...shared.map((one) => [one, host[one]] as const)])
    if (name in host) Object.assign(Module, { [name]: value });
  return { Module, createRequire, load: (file, isMain) => Module._load(file, isMain ? null : undefined, isMain) };
}
