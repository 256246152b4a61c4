import module, { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { UsageError } from './errors.ts';
import { packaged, runningBundle } from './installation.ts';

const require = createRequire(import.meta.url);

/** Whether a name given by a user is the path of a TypeScript or JavaScript module. */
export const isModulePath = (name: string): boolean => /\.[cm]?[jt]s$/.test(name);

/** Loads the default export of a user's module. `what` names the kind of file in errors. @throws UsageError */
export function defaultExportOf(path: string, what: string): unknown {
  const hooks = packaged || runningBundle === undefined ? undefined : resolveOwnNamesTo(runningBundle);
  try {
    return (loaderFor(path)(resolve(path)) as { readonly default?: unknown }).default;
  } catch (error) {
    throw new UsageError(`${what} ${path}: ${(error as Error).message.split('\n')[0]}`, { cause: error });
  } finally {
    hooks?.deregister();
  }
}

const bundledExports = new Map([
  ['faultline', 'index.js'],
  ['faultline/checkers', 'checkers.js'],
]);

/** In a clone, these names would lead to `dist`, which is as old as the last `npm ci`. */
function resolveOwnNamesTo(bundle: string): { deregister(): void } | undefined {
  return module.registerHooks?.({
    resolve(specifier, context, next) {
      const file = bundledExports.get(specifier);
      if (file === undefined) return next(specifier, context);
      return { url: pathToFileURL(join(bundle, file)).href, shortCircuit: true };
    },
  });
}

/** Node 20 does not strip types. */
function loaderFor(path: string): (path: string) => unknown {
  if (process.features.typescript || !path.endsWith('ts')) return require;
  const { createJiti } = require('jiti') as typeof import('jiti');
  // One copy of this package, as with Node's own loader.
  return createJiti(import.meta.url, { nativeModules: ['faultline'] });
}
