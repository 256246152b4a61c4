/** Where faultline is installed. */
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';

const here = import.meta.dirname;

/** True in an installed package, which has no sources. */
export const packaged = basename(here) === 'dist';

/** The parent of a clone's bundles, relative to the clone. See `clone-bundle.ts`. */
export const cloneBundles = 'node_modules/.cache/faultline/bundles';

/** The directory of the bundle that this process runs from. Undefined if it runs from the sources. */
export const runningBundle = packaged || basename(dirname(here)) === basename(cloneBundles) ? here : undefined;

/** The directory of `package.json`. */
export const root = findRoot();

function findRoot(): string {
  if (packaged) return dirname(here);
  return runningBundle === undefined ? join(here, '../..') : dirname(here).slice(0, -`/${cloneBundles}`.length);
}

/** The compile cache. Without it, parsing the sources would dominate the startup of each process in a run. */
export const compileCache = join(root, 'node_modules/.cache/faultline/compile');

/** Holds what is fetched or built. It is outside the installation, which may be read-only and which `npm ci` empties. */
export function userCache(): string {
  const { FAULTLINE_CACHE_DIR: chosen, XDG_CACHE_HOME: ofUser } = process.env;
  return resolve(chosen || join(ofUser || join(homedir(), '.cache'), 'faultline'));
}
