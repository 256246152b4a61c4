/** One process's loader of ES modules. */
import { isBuiltin } from 'node:module';
import { dirname, extname } from 'node:path';
import { versions } from 'node:process';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { SimulatedProcess } from '../simulated-process.ts';
import { Evaluation, hasAwait } from './evaluation.ts';
import { ModuleRecord, type SyntheticModule } from './module-record.ts';
import { type Dialect, resolveImport } from './resolution.ts';
import { type Compiled, exportNamesOf } from './sources.ts';
import { codedError, ThreadCache } from './thread-cache.ts';
import { compileModule } from './transform.ts';

export interface EsModulesContext {
  readonly process: SimulatedProcess;
  readonly dialect: Dialect;
  builtin(name: string): unknown;
  compile(file: string): Compiled;
  loadCommonJs(file: string): unknown;
  isMain(url: string): boolean;
  onMissing(path: string): void;
}

type Exports = Record<string, unknown>;

const [major, minor] = versions.node.split('.').map(Number) as [number, number];
const hasMetaMain = major > 24 || (major === 24 && minor >= 2) || (major === 22 && minor >= 18);
const missingTypeCode = major > 20 ? 'ERR_IMPORT_ATTRIBUTE_MISSING' : 'ERR_IMPORT_ASSERTION_TYPE_MISSING';
/** The exports that hold all of `module.exports`. */
const wholeExports = major >= 23 ? ['default', 'module.exports'] : ['default'];
const files = new ThreadCache<string>();
const fileOf = (url: string): string => files.get(url, () => fileURLToPath(url));

export class EsModules {
  readonly #context: EsModulesContext;
  readonly #records = new Map<string, ModuleRecord>();
  readonly #urls = new Map<ModuleRecord, string>();
  readonly #linked = new Set<ModuleRecord>();
  readonly #evaluation = new Evaluation();
  readonly #builtinUpdates: (() => void)[] = [];

  constructor(context: EsModulesContext) {
    this.#context = context;
  }

  /** Loads and evaluates a module, in microtasks. */
  async run(url: string, type?: string): Promise<ModuleRecord> {
    const record = this.#link(url, type);
    // The body of a module with `await` can be resumed only after a microtask.
    await undefined;
    await this.#evaluation.evaluate(record);
    return record;
  }

  /** `import()`. */
  async import(specifier: unknown, parentUrl: string, options?: ImportCallOptions): Promise<unknown> {
    const { process } = this.#context;
    const url = this.#resolve(`${specifier}`, parentUrl);
    const isRead = url.startsWith('file:') && !this.#records.has(url);
    await (isRead ? new Promise<void>((resolve) => process.request(resolve)) : undefined);
    return (await this.run(url, options?.with?.type)).namespace;
  }

  /** `require()` of an ES module. */
  require(file: string): unknown {
    const record = this.#link(pathToFileURL(file).href, undefined);
    if (this.#evaluation.isRunning(record))
      throw codedError('ERR_REQUIRE_CYCLE_MODULE', `Cannot require() ES Module ${file} in a cycle.`);
    const graph = new Set([record]);
    for (const one of graph) for (const dependency of one.dependencies!) graph.add(dependency);
    if ([...graph].some(hasAwait))
      throw codedError('ERR_REQUIRE_ASYNC_MODULE', `cannot require() ${file}, which depends on top-level await`);
    void this.#evaluation.evaluate(record);
    const namespace = record.namespace as Exports;
    if ('module.exports' in namespace) return namespace['module.exports'];
    const needsMarker = 'default' in namespace && !('__esModule' in namespace);
    return needsMarker ? record.createNamespace({ __esModule: () => true }) : namespace;
  }

  syncBuiltins(): void {
    for (const update of this.#builtinUpdates) update();
  }

  #resolve(specifier: string, parentUrl: string): string {
    const { dialect, onMissing } = this.#context;
    try {
      return resolveImport(specifier, parentUrl, dialect);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_MODULE_NOT_FOUND')
        onMissing(fileOf(resolveImport(specifier, parentUrl, dialect, true)));
      throw error;
    }
  }

  /** Instantiates nothing unless the whole graph loads. */
  #link(url: string, type: string | undefined): ModuleRecord {
    const seen = new Set<ModuleRecord>();
    const order: ModuleRecord[] = [];
    const load = (ownUrl: string, ownType: string | undefined): ModuleRecord => {
      const record = this.#recordOf(ownUrl, ownType);
      if (this.#linked.has(record) || seen.has(record)) return record;
      seen.add(record);
      const requests = record.source.format === 'module' ? record.source.requests : [];
      record.dependencies = requests.map((request) => load(this.#resolve(request.specifier, ownUrl), request.type));
      order.push(record);
      return record;
    };
    const root = load(url, type);
    for (const record of order) record.checkImports();
    for (const record of order) {
      const ownUrl = this.#urls.get(record)!;
      let meta: object | undefined;
      record.instantiate(
        (specifier, options) => this.import(specifier, ownUrl, options),
        () => (meta ??= this.#metaOf(ownUrl)),
      );
      this.#linked.add(record);
    }
    return root;
  }

  #metaOf(url: string): object {
    const { dialect, isMain } = this.#context;
    const paths = url.startsWith('file:') ? { dirname: dirname(fileOf(url)), filename: fileOf(url) } : {};
    const resolve = (specifier: unknown): string => resolveImport(`${specifier}`, url, dialect, true);
    return Object.assign(Object.create(null), paths, hasMetaMain && { main: isMain(url) }, { resolve, url });
  }

  #recordOf(url: string, type: string | undefined): ModuleRecord {
    const isJson = /^file:[^?#]*\.json($|[?#])|^data:application\/json/.test(url);
    if (isJson && type === undefined && !this.#context.dialect.isTsx) {
      const message = `Module "${url}" needs an import attribute of "type: json"`;
      throw codedError(missingTypeCode, message, TypeError);
    }
    if (type !== undefined && !(isJson && type === 'json')) {
      const code = type === 'json' ? 'ERR_IMPORT_ATTRIBUTE_TYPE_INCOMPATIBLE' : 'ERR_IMPORT_ATTRIBUTE_UNSUPPORTED';
      throw codedError(code, `Module "${url}" is not of type "${type}"`, TypeError);
    }
    let record = this.#records.get(url);
    if (record === undefined) {
      record = new ModuleRecord(this.#sourceOf(url, isJson));
      this.#records.set(url, record);
      this.#urls.set(record, url);
    }
    return record;
  }

  #sourceOf(url: string, isJson: boolean): ModuleRecord['source'] {
    const { compile, loadCommonJs, dialect } = this.#context;
    if (url.startsWith('node:')) return this.#builtinOf(url);
    const [, encoding, data] = /^data:[^,]*?(;base64)?,(.*)/s.exec(url) ?? [];
    if (data !== undefined) {
      const text = encoding ? Buffer.from(data, 'base64').toString() : decodeURIComponent(data);
      return isJson ? wrap(['default'], [], () => JSON.parse(text)) : compileModule(text, url);
    }
    if (!url.startsWith('file:'))
      throw codedError('ERR_UNSUPPORTED_ESM_URL_SCHEME', `expected a file:, data: or node: URL, got ${url}`);
    const file = fileOf(url);
    if (isJson) return wrap(['default'], [], () => loadCommonJs(file));
    if (!/^(\.[cm]?[jt]s)?$/.test(extname(file)))
      throw codedError(
        'ERR_UNKNOWN_FILE_EXTENSION',
        `Unknown file extension "${extname(file)}" for ${file}`,
        TypeError,
      );
    const source = compile(file);
    if (source.format === 'module') return source;
    return { ...wrap(wholeExports, exportNamesOf(file, dialect), () => loadCommonJs(file)), isCommonJs: true };
  }

  /** Named imports keep the values from the first import, until `syncBuiltinESMExports`. Accessors stay lazy. */
  #builtinOf(url: string): SyntheticModule {
    if (!isBuiltin(url)) throw codedError('ERR_UNKNOWN_BUILTIN_MODULE', `No such built-in module: ${url}`);
    const exports = this.#context.builtin(url.slice('node:'.length)) as Exports;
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
