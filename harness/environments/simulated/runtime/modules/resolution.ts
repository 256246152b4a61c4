/** Finds modules on the real disk. The conditions and `NODE_PATH` of the host process have no effect. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import type { NodeCommand } from './node-command.ts';
import { codedError, ThreadCache } from './thread-cache.ts';

export type Dialect = Pick<NodeCommand, 'conditions' | 'isTsx'>;

interface Manifest {
  readonly name?: string;
  readonly type?: string;
  readonly exports?: unknown;
}

const manifests = new ThreadCache<Manifest | undefined>();
const searchPaths = new ThreadCache<readonly string[]>();
const required = new ThreadCache<string | undefined>();
const imported = new ThreadCache<string>();
const hostRequire = createRequire(import.meta.url);

const isPath = (request: string): boolean => /^\.\.?([/\\]|$)/.test(request) || isAbsolute(request);
const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();
const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;

const manifestIn = (directory: string): Manifest | undefined =>
  manifests.get(directory, () => {
    const file = join(directory, 'package.json');
    return isFile(file) ? JSON.parse(readFileSync(file, 'utf8').replace(/^\uFEFF/, '')) : undefined;
  });

/** The nearest `package.json` in or above a directory. */
export function packageScopeOf(directory: string): Manifest | undefined {
  if (basename(directory) === 'node_modules') return undefined;
  return manifestIn(directory) ?? (dirname(directory) === directory ? undefined : packageScopeOf(dirname(directory)));
}

/** The `node_modules` directories that are searched from a directory, nearest first. */
export const searchPathsOf = (directory: string): readonly string[] =>
  searchPaths.get(directory, () => [
    ...(basename(directory) === 'node_modules' ? [] : [join(directory, 'node_modules')]),
    ...(dirname(directory) === directory ? [] : searchPathsOf(dirname(directory))),
  ]);

const resolveUrl = (specifier: string, base: URL, kind: string, { conditions }: Dialect): URL =>
  moduleResolve(specifier, base, new Set(['node', 'node-addons', 'module-sync', kind, ...conditions]));

/** Returns a file or the name of a built-in module, or undefined if there is none. */
export function resolveRequire(
  request: string,
  directory: string,
  paths: readonly string[],
  dialect: Dialect,
): string | undefined {
  const isLocal = isPath(request);
  const key = `${request}\0${directory}\0${isLocal ? '' : paths}\0${dialect.conditions}\0${dialect.isTsx}`;
  return required.get(key, () => {
    const suffix = /(^|[/\\])\.{0,2}$/.test(request) ? '/' : '';
    const fileIn = (base: string): string | undefined => findFile(resolve(base, request) + suffix, dialect);
    if (isLocal) return fileIn(directory);
    const mapped = (specifier: string, base: string): string | undefined => {
      try {
        const url = resolveUrl(specifier, pathToFileURL(join(base, 'package.json')), 'require', dialect);
        return url.protocol === 'file:' ? fileURLToPath(url) : url.href;
      } catch (error) {
        if (codeOf(error) === 'ERR_MODULE_NOT_FOUND') return undefined;
        throw error;
      }
    };
    const name = /^(@[^/]*\/)?[^/]*/.exec(request)![0];
    const scope = packageScopeOf(directory);
    if (request.startsWith('#') || (scope?.name === name && scope.exports != null)) return mapped(request, directory);
    for (const path of paths.filter((one) => existsSync(one))) {
      const manifest = manifestIn(join(path, name));
      // A package can resolve its own name, wherever it is installed.
      if (manifest?.exports != null)
        return mapped((manifest.name ?? name) + request.slice(name.length), join(path, name));
      const file = fileIn(path);
      if (file !== undefined) return file;
    }
    return undefined;
  });
}

/** Tries extensions, `main` and index files. */
function findFile(path: string, { isTsx }: Dialect): string | undefined {
  const typeScript = isTsx ? [path.replace(/\.([cm]?)js$/, '.$1ts'), `${path}.ts`, join(path, 'index.ts')] : [];
  for (const candidate of [path, ...typeScript]) {
    try {
      const file = hostRequire.resolve(candidate);
      // The host may have registered more extensions than Node has.
      if (isTsx || /\.(js|json|node)$/.test(file) || isFile(candidate) || manifestIn(candidate)) return file;
    } catch (error) {
      if (codeOf(error) !== 'MODULE_NOT_FOUND') throw error;
    }
  }
  return undefined;
}

/** Returns a URL. With `mayBeMissing`, as for `import.meta.resolve`, the file need not exist. */
export function resolveImport(specifier: string, parentUrl: string, dialect: Dialect, mayBeMissing = false): string {
  if (isBuiltin(specifier)) return specifier.startsWith('node:') ? specifier : `node:${specifier}`;
  return imported.get(`${specifier}\0${parentUrl}\0${dialect.conditions}\0${dialect.isTsx}\0${mayBeMissing}`, () => {
    try {
      return resolveUrl(specifier, new URL(parentUrl), 'import', dialect).href;
    } catch (error) {
      const { url } = error as { url?: string };
      if (url === undefined) throw error;
      const file = dialect.isTsx ? findFile(fileURLToPath(url), dialect) : undefined;
      if (file !== undefined) return pathToFileURL(file).href;
      if (mayBeMissing) return url;
      throw error;
    }
  });
}

export function notFound(request: string, requireStack: readonly string[]): Error {
  const stack = requireStack.length === 0 ? '' : ['\nRequire stack:', ...requireStack].join('\n- ');
  return Object.assign(codedError('MODULE_NOT_FOUND', `Cannot find module '${request}'${stack}`), { requireStack });
}
