/**
 * Evaluates a config file in a simulated process. A real run loads it with jiti, whose dialect differs from Node's, so
 * jiti compiles the same files here. The runtime loads all others.
 */
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { createJiti, type Jiti } from 'jiti';
import type { DefinitionFile } from '../../../../config/definition-file.ts';
import { root } from '../../../../support/installation.ts';
import { restartCallbackTimer } from '../runtime/callback-timer.ts';
import type { createLoader } from '../runtime/modules/loader.ts';
import { packageScopeOf } from '../runtime/modules/packages.ts';
import { ThreadCache } from '../runtime/modules/thread-cache.ts';

type Evaluate = (...args: unknown[]) => Promise<void>;

/** The names that jiti's output uses. */
const parameters = 'exports, require, module, __filename, __dirname, jitiImport, jitiESMResolve';
/** The harness would not recognize the errors of a second copy of these. */
const ownCode = ['harness/', 'system-under-test/', 'dist/'].map((directory) => join(root, directory));
const compilers = new ThreadCache<Jiti>();
const resolved = new ThreadCache<string>();
const compiled = new ThreadCache<Evaluate | undefined>();

/** Resolves to the default export. */
export async function evaluateConfig(
  { path, provided }: DefinitionFile,
  loader: ReturnType<typeof createLoader>,
): Promise<unknown> {
  const jiti = compilers.get(path, () => createJiti(pathToFileURL(path).href, { tsconfigPaths: true }));
  const modules = new Map<string, { exports: unknown }>();
  const resolve = (specifier: string, parentURL: string): string =>
    resolved.get(`${path}\0${parentURL}\0${specifier}`, () => jiti.esmResolve(specifier, { parentURL }));

  async function load(specifier: string, parentUrl: string): Promise<unknown> {
    if (isBuiltin(specifier) || Object.hasOwn(provided, specifier)) return loader.import(specifier, parentUrl);
    const url = resolve(specifier, parentUrl);
    const file = fileURLToPath(url);
    if (ownCode.some((directory) => file.startsWith(directory)))
      throw new Error(`it imports ${specifier} instead of 'faultline'`);
    if (extname(file) === '.json') return loader.createRequire(file)(file);
    const evaluate = compiled.get(file, () => compile(jiti, file));
    if (evaluate === undefined) {
      // Unlike a first `import()`, this takes no virtual time, so a seed runs as it does with an inline system.
      await loader.esModules.run(url, parentUrl);
      return loader.import(url, parentUrl);
    }
    if (!modules.has(file)) {
      const module = { exports: {} };
      modules.set(file, module);
      await evaluate(
        ...[module.exports, loader.createRequire(file), module, file, dirname(file)],
        (other: string) => load(other, url).then(withDefault),
        (other: string) => resolve(other, url),
      );
    }
    return modules.get(file)!.exports;
  }

  return (withDefault(await load(path, pathToFileURL(path).href)) as { default: unknown }).default;
}

/** Undefined for a file that Node can load by itself. */
function compile(jiti: Jiti, filename: string): Evaluate | undefined {
  const ts = /\.[cm]?ts$/.test(filename);
  const source = readFileSync(filename, 'utf8');
  const isScript = extname(filename) === '.js' && packageScopeOf(dirname(filename))?.type !== 'module';
  if (!ts && !(isScript && /^(import|export)\s/m.test(source))) return undefined;
  const code = jiti.transform({ source, filename, ts, async: true });
  restartCallbackTimer();
  return runInThisContext(`(async function (${parameters}) {${code}\n})`, { filename });
}

/** jiti's `interopDefault`: every module has a default export, whose members are also named exports. */
function withDefault(exports: unknown): unknown {
  if (Object(exports) !== exports) return exports;
  const named = exports as Record<PropertyKey, unknown>;
  const get = (_: object, name: PropertyKey): unknown => {
    const main = (named.default ?? named) as typeof named;
    if (name === '__esModule') return true;
    if (name === 'default') return named.__esModule && typeof main.default === 'function' ? main.default : main;
    if (name in named || name === 'then') return named[name];
    return typeof main[name] === 'function' ? main[name].bind(main) : main[name];
  };
  return new Proxy(named, { get });
}
