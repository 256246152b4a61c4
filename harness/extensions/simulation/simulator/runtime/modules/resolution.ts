/** Finds modules. The conditions and `NODE_PATH` of the host process have no effect. */
import { isBuiltin } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import { outsideSimulation } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { type Disk, type Files, hostFiles } from './files.ts';
import { manifestIn, packageScopeOf, searchPathsOf } from './packages.ts';
import { fileOf, isInstalled, isPath, urlOf } from './paths.ts';
import { codedError, ThreadCache } from './thread-cache.ts';
import type { TypeScriptTool } from './typescript-tools.ts';

/** A result for the host's files. It is valid for a process that has changed nothing at `paths`. */
interface Found {
  readonly result: string | undefined;
  readonly paths: readonly string[];
}

/** By parent, and then by specifier. Joining the two to one key would cost more than the lookups. */
type Table = ThreadCache<ThreadCache<Found>>;

const tables = new ThreadCache<{ readonly required: Table; readonly imported: Table }>();
const newRow = (): ThreadCache<Found> => new ThreadCache();
const packageOf = (request: string): string => /^(@[^/]*\/)?[^/]*/.exec(request)![0];

export class Resolver {
  readonly #process: SimulatedProcess;
  readonly #disk: Disk;
  readonly #tool: TypeScriptTool;
  readonly #conditions: readonly string[];
  readonly #tables: { readonly required: Table; readonly imported: Table };
  /** As in Node, a request keeps its file after that has been removed. */
  readonly #ownFiles = new Map<string, string | undefined>();

  constructor(process: SimulatedProcess, disk: Disk, tool: TypeScriptTool, conditions: readonly string[]) {
    this.#process = process;
    this.#disk = disk;
    this.#tool = tool;
    this.#conditions = conditions;
    this.#tables = tables.get(`${tool.key}\0${conditions}`, () => ({
      required: new ThreadCache(),
      imported: new ThreadCache(),
    }));
  }

  conditionsOf(kind: 'import' | 'require'): string[] {
    return ['node', kind, 'module-sync', 'node-addons', ...this.#conditions];
  }

  /** For a hook that passes other conditions on. */
  withConditions(conditions: readonly string[]): Resolver {
    const added = conditions.filter((one) => !/^(node|import|require|module-sync|node-addons)$/.test(one));
    return `${added}` === `${this.#conditions}` ? this : new Resolver(this.#process, this.#disk, this.#tool, added);
  }

  /** Returns a file or the name of a built-in module. `handlers` is `require.extensions`. */
  require(request: string, directory: string, searched: readonly string[], handlers?: object): string | undefined {
    const usual = searchPathsOf(directory);
    const { extensions } = this.#tool;
    if (usual.every((path, at) => path === searched[at])) {
      const { result, paths } = this.#tables.required.get(directory, newRow).get(request, () => {
        const file = this.#findRequired(request, directory, usual, extensions, hostFiles);
        const stem = isPath(request) ? resolve(directory, request) : (file ?? '');
        return { result: file, paths: file?.startsWith(stem) === false ? [stem, file] : [stem] };
      });
      if (result !== undefined && !paths.some(this.#isChanged)) return result;
    }
    const known = handlers === undefined ? extensions : Object.keys(handlers);
    const key = `${request}\0${directory}\0${searched}`;
    const file =
      this.#ownFiles.get(key) ?? this.#findRequired(request, directory, searched, known, this.#disk.simulated);
    this.#ownFiles.set(key, file);
    return file;
  }

  /** Returns a URL. With `mayBeMissing`, as for `import.meta.resolve`, the file need not exist. */
  import(specifier: string, parentUrl: string, mayBeMissing = false): string {
    const { result, paths } = this.#tables.imported.get(parentUrl, newRow).get(specifier, () => {
      try {
        const url = this.#findImported(specifier, parentUrl, hostFiles, false);
        return { result: url, paths: url.startsWith('file:') ? [fileOf(url)] : [] };
      } catch {
        return { result: undefined, paths: [] };
      }
    });
    if (result !== undefined && !paths.some(this.#isChanged)) return result;
    return this.#findImported(specifier, parentUrl, this.#disk.simulated, mayBeMissing);
  }

  readonly #isChanged = (path: string): boolean => this.#disk.isChanged(path);

  #findRequired(
    request: string,
    directory: string,
    searched: readonly string[],
    extensions: readonly string[],
    files: Files,
  ): string | undefined {
    const suffix = /(^|[/\\])\.{0,2}$/.test(request) ? '/' : '';
    const fileIn = (base: string) => this.#findFile(resolve(base, request) + suffix, directory, extensions, files);
    if (isPath(request)) return fileIn(directory);
    const alias = this.#findAlias(request, directory, files);
    if (alias !== undefined) return alias;
    const mapped = (specifier: string, base: string): string | undefined => {
      const url = this.#locate(specifier, urlOf(join(base, 'package.json')), 'require', files);
      return url.protocol === 'file:' ? this.#findFile(fileURLToPath(url), directory, [], files) : url.href;
    };
    const name = packageOf(request);
    const scope = packageScopeOf(directory, files === hostFiles ? files : this.#disk.filesAt(directory));
    if (request.startsWith('#') ? scope?.imports != null : scope?.name === name && scope.exports != null)
      return mapped(request, directory);
    for (const path of searched) {
      if (files.kindOf(path) === undefined) continue;
      const manifest = manifestIn(join(path, name), files);
      // A package can resolve its own name, wherever it is installed.
      if (manifest?.exports != null)
        return mapped((manifest.name ?? name) + request.slice(name.length), join(path, name));
      const file = fileIn(path);
      if (file !== undefined) return file;
    }
    return undefined;
  }

  #findImported(specifier: string, parentUrl: string, files: Files, mayBeMissing: boolean): string {
    if (isBuiltin(specifier)) return specifier.startsWith('node:') ? specifier : `node:${specifier}`;
    const parent = parentUrl.startsWith('file:') ? fileOf(parentUrl) : parentUrl;
    const alias = isPath(specifier) ? undefined : this.#findAlias(specifier, parent, files);
    if (alias !== undefined) return urlOf(alias);
    const url = this.#locate(specifier, parentUrl, 'import', files);
    if (url.protocol !== 'file:') return url.href;
    const path = fileURLToPath(url);
    const file = this.#findFile(path, parent, this.#tool.isLenient ? this.#tool.extensions : [], files);
    if (file !== undefined) return urlOf(file) + url.search + url.hash;
    if (mayBeMissing) return url.href;
    const [code, message] = files.kindOf(path)
      ? ['ERR_UNSUPPORTED_DIR_IMPORT', `Directory import '${path}' is not supported resolving ES modules`]
      : ['ERR_MODULE_NOT_FOUND', `Cannot find module '${path}'`];
    throw Object.assign(codedError(code, `${message} imported from ${parent}`), { url: url.href });
  }

  /** Applies `exports` and `imports`, which only the host's packages can have. The file may not exist. */
  #locate(specifier: string, parentUrl: string, kind: 'import' | 'require', files: Files): URL {
    const hasFile = parentUrl.startsWith('file:');
    if (hasFile && /^(\.{0,2}\/|file:)/.test(specifier)) return new URL(specifier, parentUrl);
    if (hasFile && files !== hostFiles) {
      const searched = searchPathsOf(dirname(fileOf(parentUrl)));
      const roots = searched.map((path) => (specifier[0] === '#' ? dirname(path) : join(path, packageOf(specifier))));
      const written = roots.find((root) => this.#isChanged(join(root, 'package.json')) && files.kindOf(root));
      if (written !== undefined)
        this.#process.refuse(`loads a package that it has written (${written})`, 'load the file by its path');
    }
    try {
      return outsideSimulation(() => moduleResolve(specifier, new URL(parentUrl), new Set(this.conditionsOf(kind))));
    } catch (error) {
      const { url } = error as { url?: string };
      if (url === undefined) throw error;
      return new URL(url);
    }
  }

  /** Applies `paths` of tsconfig.json. */
  #findAlias(specifier: string, parent: string, files: Files): string | undefined {
    if (isInstalled(parent)) return undefined;
    const candidates = this.#tool.aliasesOf?.(specifier) ?? [];
    return candidates.map((path) => this.#findFile(path, parent, this.#tool.extensions, files)).find(Boolean);
  }

  /** If there are extensions, it also tries `main` and index files. */
  #findFile(path: string, parent: string, extensions: readonly string[], files: Files): string | undefined {
    const isFile = (candidate: string): boolean => files.kindOf(candidate) === 'file';
    const extended = (stem: string): string[] => extensions.map((extension) => stem + extension);
    const sources = this.#tool.sourcesOf?.(path) ?? [];
    const plain = path.endsWith('/') ? [] : [path, ...extended(path)];
    let file = (isInstalled(parent) || isInstalled(path) ? [...plain, ...sources] : [...sources, ...plain]).find(
      isFile,
    );
    if (file === undefined && extensions.length > 0 && files.kindOf(path) === 'directory') {
      const main = manifestIn(path, files)?.main;
      const entry = typeof main === 'string' && main !== '' ? resolve(path, main) : undefined;
      const declared = entry === undefined ? [] : [entry, ...extended(entry), ...extended(join(entry, 'index'))];
      file = [...declared, ...extended(join(path, 'index'))].find(isFile);
    }
    return file && files.realPath(file);
  }
}

export function notFound(request: string, requireStack: readonly string[]): Error {
  const stack = requireStack.length === 0 ? '' : ['\nRequire stack:', ...requireStack].join('\n- ');
  return Object.assign(codedError('MODULE_NOT_FOUND', `Cannot find module '${request}'${stack}`), { requireStack });
}
