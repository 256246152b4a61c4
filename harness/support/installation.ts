/** Where faultline is installed. */
import { homedir } from 'node:os';
import { basename, join, resolve } from 'node:path';

/** True when running from the bundle rather than from the sources. */
export const packaged = basename(import.meta.dirname) === 'dist';

/** The directory of `package.json`. */
export const root = join(import.meta.dirname, packaged ? '..' : '../..');

/** The compile cache. Without it, parsing the sources would dominate the startup of each process in a run. */
export const compileCache = join(root, 'node_modules/.cache/faultline/compile');

/** Holds what is fetched or built. It is outside the installation, which may be read-only and which `npm ci` empties. */
export function userCache(): string {
  const { FAULTLINE_CACHE_DIR: chosen, XDG_CACHE_HOME: ofUser } = process.env;
  return resolve(chosen || join(ofUser || join(homedir(), '.cache'), 'faultline'));
}
