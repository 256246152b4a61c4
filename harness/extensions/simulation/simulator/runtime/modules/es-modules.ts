/** One process's loader of ES modules. */
import { isBuiltin } from 'node:module';
import { dirname, extname } from 'node:path';
import { versions } from 'node:process';
import { Evaluation, hasAwait } from './evaluation.ts';
import { type HookContext, type Loaded, type Resolved, textOf } from './hooks.ts';
import type { ModuleGraph } from './module-graph.ts';
import { ModuleRecord, type SyntheticModule } from './module-record.ts';
import { fileOf, urlOf } from './paths.ts';
import type { Source } from './sources.ts';
import { codedError } from './thread-cache.ts';
import type { CompiledModule } from './transform.ts';

type Exports = Record<string, unknown>;

const [major, minor] = versions.node.split('.').map(Number) as [number, number];
const hasMetaMain = major > 24 || (major === 24 && minor >= 2) || (major === 22 && minor >= 18);
const missingTypeCode = major > 20 ? 'ERR_IMPORT_ATTRIBUTE_MISSING' : 'ERR_IMPORT_ASSERTION_TYPE_MISSING';
/** The exports that hold all of `module.exports`. */
const wholeExports = major >= 23 ? ['default', 'module.exports'] : ['default'];
const providedScheme = 'provided:';

const requestsOf = ({ source }: ModuleRecord) => (source.format === 'module' ? source.requests : []);

export class EsModules {
  readonly #loader: ModuleGraph;
  readonly #records = new Map<string, ModuleRecord>();
  readonly #evaluation = new Evaluation();
  readonly #builtinUpdates: (() => void)[] = [];

  constructor(loader: ModuleGraph) {
    this.#loader = loader;
  }

  /** Runs the main module or a preload, in microtasks. */
  async run(specifier: string, parentUrl: string | undefined, source?: Source): Promise<void> {
    if (source !== undefined) await this.#evaluate(this.#add(specifier, source));
    else if (this.#loader.registration) await this.#evaluate(await this.#fetchAsync(specifier, parentUrl, undefined));
    else await this.#evaluate(this.#fetch(this.#resolve(specifier, parentUrl, undefined), undefined));
  }

  /** `import()`. */
  async import(specifier: unknown, parentUrl: string, options?: ImportCallOptions): Promise<unknown> {
    const { process, registration, tool } = this.#loader;
    const type = options?.with?.type;
    const resolved = registration ? undefined : this.#resolve(`${specifier}`, parentUrl, type);
    const isRead = resolved === undefined || (resolved.url.startsWith('file:') && !this.#records.has(resolved.url));
    await (isRead ? new Promise<void>((resolve) => process.request(resolve)) : undefined);
    const record = resolved ? this.#fetch(resolved, type) : await this.#fetchAsync(`${specifier}`, parentUrl, type);
    await this.#evaluate(record);
    return tool.resultOfImport?.(record.namespace) ?? record.namespace;
  }

  /** `require()` of an ES module. */
  require(url: string, source: CompiledModule): unknown {
    const record = this.#records.get(url) ?? new ModuleRecord(url, source);
    this.#records.set(url, record);
    // Node 20 does not call the hooks here.
    if (major > 20 && !record.isLinked && source.requests.length > 0) this.#refuseAsyncHooks('requires an ES module');
    this.#link(record);
    if (this.#evaluation.isRunning(record))
      throw codedError('ERR_REQUIRE_CYCLE_MODULE', `Cannot require() ES Module ${fileOf(url)} in a cycle.`);
    const graph = new Set([record]);
    for (const one of graph) for (const dependency of one.dependencies!) graph.add(dependency);
    if ([...graph].some(hasAwait))
      throw codedError('ERR_REQUIRE_ASYNC_MODULE', `cannot require() ${url}, which depends on top-level await`);
    void this.#evaluation.evaluate(record);
    const namespace = record.namespace as Exports;
    if ('module.exports' in namespace) return namespace['module.exports'];
    const needsMarker = 'default' in namespace && !('__esModule' in namespace);
    return needsMarker ? record.createNamespace({ __esModule: () => true }) : namespace;
  }

  syncBuiltins(): void {
    for (const update of this.#builtinUpdates) update();
  }

  async #evaluate(record: ModuleRecord): Promise<void> {
    this.#link(record);
    // The body of a module with `await` can be resumed only after a microtask.
    await undefined;
    await this.#evaluation.evaluate(record);
  }

  /** Node blocks until the hooks' thread responds, which is impossible on one thread. */
  #refuseAsyncHooks(what: string): void {
    const { process, registration } = this.#loader;
    if (registration !== undefined) process.refuse(`${what} after module.register()`, 'use only module.registerHooks');
  }

  #contextOf(type: string | undefined, more: Partial<HookContext>): HookContext {
    return {
      conditions: this.#loader.resolver.conditionsOf('import'),
      importAttributes: type ? { type } : {},
      ...more,
    };
  }

  #resolve(specifier: string, parentURL: string | undefined, type: string | undefined): Resolved {
    const { hooks, resolver, provided } = this.#loader;
    if (provided.has(specifier)) return { url: providedScheme + specifier };
    if (hooks.isEmpty) return { url: resolver.import(specifier, parentURL ?? specifier) };
    return hooks.run('resolve', specifier, this.#contextOf(type, { parentURL }), this.#defaultResolve);
  }

  #fetch({ url, format, importAttributes }: Resolved, written: string | undefined): ModuleRecord {
    const { hooks } = this.#loader;
    const type = importAttributes ? importAttributes.type : written;
    const known = this.#records.get(url);
    if (hooks.isEmpty) {
      this.#checkType(url, type);
      return known ?? this.#add(url, this.#read(url));
    }
    return known ?? this.#add(url, hooks.run('load', url, this.#contextOf(type, { format }), this.#defaultLoad));
  }

  /** Loads a module and its dependencies through the hooks of `module.register`. */
  async #fetchAsync(
    specifier: string,
    parentURL: string | undefined,
    type: string | undefined,
    seen = new Set<ModuleRecord>(),
  ): Promise<ModuleRecord> {
    const { hooks, asyncHooks, registration, provided } = this.#loader;
    if (provided.has(specifier)) return this.#fetch({ url: providedScheme + specifier }, type);
    if (!hooks.isEmpty) this.#refuseAsyncHooks('imports a module through module.registerHooks()');
    await registration;
    const resolved = await asyncHooks.runAsync(
      'resolve',
      specifier,
      this.#contextOf(type, { parentURL }),
      this.#defaultResolve,
    );
    const { url, format, importAttributes = { type } } = resolved;
    if (!this.#records.has(url)) {
      const loaded = await asyncHooks.runAsync(
        'load',
        url,
        this.#contextOf(importAttributes.type, { format }),
        (...args) => {
          const result = this.#defaultLoad(...args);
          return result.format === 'commonjs' ? { ...result, source: null } : result;
        },
      );
      if (!this.#records.has(url)) this.#add(url, loaded);
    }
    const record = this.#records.get(url)!;
    if (record.isLinked || seen.has(record)) return record;
    seen.add(record);
    const dependencies: ModuleRecord[] = [];
    for (const one of requestsOf(record)) dependencies.push(await this.#fetchAsync(one.specifier, url, one.type, seen));
    record.dependencies ??= dependencies;
    return record;
  }

  readonly #defaultResolve = (specifier: string, { parentURL, conditions }: HookContext): Resolved => {
    const { resolver, options } = this.#loader;
    const url = resolver.withConditions(conditions).import(specifier, parentURL ?? urlOf(`${options.directory}/`));
    const hasFormat = /^node:|^file:[^?#]*\.([cm]?js|json)($|[?#])/.test(url);
    return { url, format: hasFormat ? this.#read(url).format : undefined };
  };

  readonly #defaultLoad = (url: string, { format: chosen, importAttributes }: HookContext): Loaded => {
    if (!chosen || chosen === 'json') this.#checkType(url, importAttributes?.type);
    const read = this.#read(url, chosen);
    const format = chosen ?? read.format ?? this.#loader.sources.compile(read, fileOf(url)).format;
    return { format, responseURL: url, source: format === 'builtin' ? null : Buffer.from(read.source) };
  };

  #read(url: string, chosenFormat?: string): Source {
    const { sources, tool } = this.#loader;
    if (url.startsWith('file:')) {
      const file = fileOf(url);
      const extension = extname(file);
      if (chosenFormat || /^(\.[cm]?[jt]s|\.json)?$/.test(extension) || (tool.compile && /^\.[jt]sx$/.test(extension)))
        return sources.read(file);
      throw codedError('ERR_UNKNOWN_FILE_EXTENSION', `Unknown file extension "${extension}" for ${file}`, TypeError);
    }
    if (url.startsWith('node:') || url.startsWith(providedScheme)) return { source: '', format: 'builtin' };
    const [, encoding, data] = /^data:[^,]*?(;base64)?,(.*)/s.exec(url) ?? [];
    if (data === undefined)
      throw codedError('ERR_UNSUPPORTED_ESM_URL_SCHEME', `expected a file:, data: or node: URL, got ${url}`);
    const source = encoding ? Buffer.from(data, 'base64').toString() : decodeURIComponent(data);
    return { source, format: url.startsWith('data:application/json') ? 'json' : 'module' };
  }

  #checkType(url: string, type: string | undefined): void {
    const isJson = url.includes('json') && /^file:[^?#]*\.json($|[?#])|^data:application\/json/.test(url);
    if (isJson && type === undefined && !this.#loader.tool.isLenient)
      throw codedError(missingTypeCode, `Module "${url}" needs an import attribute of "type: json"`, TypeError);
    if (type !== undefined && !(isJson && type === 'json')) {
      const code = type === 'json' ? 'ERR_IMPORT_ATTRIBUTE_TYPE_INCOMPATIBLE' : 'ERR_IMPORT_ATTRIBUTE_UNSUPPORTED';
      throw codedError(code, `Module "${url}" is not of type "${type}"`, TypeError);
    }
  }

  #add(url: string, loaded: Loaded): ModuleRecord {
    const record = new ModuleRecord(
      url,
      loaded.format === 'builtin' ? this.#builtinOf(url) : this.#compile(url, loaded),
    );
    this.#records.set(url, record);
    return record;
  }

  #compile(url: string, { source: given, format }: Loaded): ModuleRecord['source'] {
    const { process, sources, commonJs, resolver, tool, mainUrl } = this.#loader;
    if (format === 'wasm' || format === 'addon')
      process.refuse(`imports ${url} as ${format}`, 'load it without a hook');
    const name = url.startsWith('file:') ? fileOf(url) : url;
    const source = { source: given == null ? sources.read(name).source : textOf(given), format };
    const load = () => commonJs.load(name, url === mainUrl, source);
    if (format === 'json') {
      // With a query, programs read a file again.
      const data = name === url || url.includes('?') ? sources.parseJson(source.source, name) : load();
      return wrap(['default'], tool.isLenient ? Object.keys(Object(data)) : [], () => data);
    }
    const compiled = sources.compile(source, name);
    if (compiled.format === 'module') return compiled;
    return { ...wrap(wholeExports, sources.exportNamesOf(compiled, name, resolver), load), isCommonJs: true };
  }

  /** Instantiates nothing unless the whole graph loads. */
  #link(root: ModuleRecord): void {
    const seen = new Set<ModuleRecord>();
    const order: ModuleRecord[] = [];
    const visit = (record: ModuleRecord): void => {
      if (record.isLinked || seen.has(record)) return;
      seen.add(record);
      record.dependencies ??= requestsOf(record).map(({ specifier, type }) =>
        this.#fetch(this.#resolve(specifier, record.url, type), type),
      );
      for (const dependency of record.dependencies) visit(dependency);
      order.push(record);
    };
    visit(root);
    for (const record of order) record.resolveImports();
    for (const record of order) {
      let meta: object | undefined;
      record.instantiate(
        (specifier, options) => this.import(specifier, record.url, options),
        () => (meta ??= this.#metaOf(record.url)),
      );
    }
  }

  #metaOf(url: string): object {
    const { resolver, hooks, mainUrl } = this.#loader;
    const paths = url.startsWith('file:') ? { dirname: dirname(fileOf(url)), filename: fileOf(url) } : {};
    const resolve = (specifier: unknown): string => {
      this.#refuseAsyncHooks('calls import.meta.resolve()');
      const last = (passed: string, { parentURL = url }: HookContext) => ({
        url: resolver.import(passed, parentURL, true),
      });
      return hooks.run('resolve', `${specifier}`, this.#contextOf(undefined, { parentURL: url }), last).url;
    };
    return Object.assign(Object.create(null), paths, hasMetaMain && { main: url === mainUrl }, { resolve, url });
  }

  /** Named imports keep the values from the first import, until `syncBuiltinESMExports`. Accessors stay lazy. */
  #builtinOf(url: string): SyntheticModule {
    const { provided, builtin } = this.#loader;
    const name = url.slice(url.indexOf(':') + 1);
    if (!provided.has(name) && !isBuiltin(url))
      throw codedError('ERR_UNKNOWN_BUILTIN_MODULE', `No such built-in module: ${url}`);
    const exports = (provided.get(name) ?? builtin(name)) as Exports;
    const values = new Map<string, unknown>();
    const update = (): void => {
      for (const name of Object.keys(exports)) values.set(name, Object.getOwnPropertyDescriptor(exports, name)?.value);
      values.set('default', exports);
    };
    update();
    this.#builtinUpdates.push(update);
    return {
      format: 'synthetic',
      names: () => [...values.keys()],
      getterOf: (name) =>
        values.has(name) || Object.hasOwn(exports, name) ? () => values.get(name) ?? exports[name] : undefined,
      evaluate: () => undefined,
    };
  }
}

/** Exports the result of `load` under each of `whole`, and copies of its properties under their own names. */
function wrap(whole: readonly string[], properties: readonly string[], load: () => unknown): SyntheticModule {
  const values = new Map<string, unknown>([...whole, ...properties].map((name) => [name, undefined]));
  return {
    format: 'synthetic',
    names: () => [...values.keys()],
    getterOf: (name) => (values.has(name) ? () => values.get(name) : undefined),
    evaluate() {
      const exports = load() as Exports;
      for (const name of properties) {
        try {
          if (Object.hasOwn(exports, name)) values.set(name, exports[name]);
        } catch {
          // Node ignores a getter that throws.
        }
      }
      for (const name of whole) values.set(name, exports);
    },
  };
}
