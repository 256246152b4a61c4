/** The files that modules are loaded from: the host's, which are read once per thread, or those of a simulated disk. */
import hostFs from 'node:fs';
import { isWithin } from '../../../../../support/paths.ts';
import { ThreadCache } from './thread-cache.ts';

export interface Files {
  kindOf(path: string): 'file' | 'directory' | undefined;
  realPath(path: string): string;
  read(file: string): string;
}

const filesOf = (fs: () => typeof hostFs): Files => ({
  kindOf: (path) => (fs().existsSync(path) ? (fs().statSync(path).isDirectory() ? 'directory' : 'file') : undefined),
  realPath: (path) => fs().realpathSync.native(path),
  read: (file) =>
    fs()
      .readFileSync(file, 'utf8')
      .replace(/^\uFEFF/, ''),
});

function cached<T>(read: (path: string) => T): (path: string) => T {
  const cache = new ThreadCache<T>();
  return (path) => cache.get(path, read);
}

const { kindOf, realPath, read } = filesOf(() => hostFs);
export const hostFiles: Files = { kindOf: cached(kindOf), realPath: cached(realPath), read: cached(read) };

/** One process's view of its disk. */
export class Disk {
  readonly simulated: Files;
  readonly #changedPaths: ReadonlySet<string>;

  /** Without `changedPaths`, the process has the host's files. */
  constructor(fs: () => typeof hostFs, changedPaths: ReadonlySet<string> | undefined) {
    this.simulated = changedPaths === undefined ? hostFiles : filesOf(fs);
    this.#changedPaths = changedPaths ?? new Set();
  }

  /** Whether any path that starts with this one may differ from the host's. */
  isChanged(prefix: string): boolean {
    for (const path of this.#changedPaths) if (path.startsWith(prefix) || isWithin(prefix, path)) return true;
    return false;
  }

  filesAt(path: string): Files {
    return this.isChanged(path) ? this.simulated : hostFiles;
  }
}
