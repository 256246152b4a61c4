import { basename, dirname, join } from 'node:path';
import { type Files, hostFiles } from './files.ts';
import { ThreadCache } from './thread-cache.ts';

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly type?: string;
  readonly main?: unknown;
  readonly exports?: unknown;
  readonly imports?: unknown;
  readonly config?: unknown;
  readonly engines?: unknown;
  readonly scripts?: Readonly<Record<string, string>>;
}

const manifests = new ThreadCache<Manifest | undefined>();
const searchPaths = new ThreadCache<readonly string[]>();

export function manifestIn(directory: string, files: Files = hostFiles): Manifest | undefined {
  const read = (): Manifest | undefined => {
    const file = join(directory, 'package.json');
    return files.kindOf(file) === 'file' ? JSON.parse(files.read(file)) : undefined;
  };
  return files === hostFiles ? manifests.get(directory, read) : read();
}

/** The nearest `package.json` in or above a directory. */
export function packageScopeOf(directory: string, files: Files = hostFiles): Manifest | undefined {
  if (basename(directory) === 'node_modules') return undefined;
  const parent = dirname(directory);
  return manifestIn(directory, files) ?? (parent === directory ? undefined : packageScopeOf(parent, files));
}

/** The `node_modules` directories that are searched from a directory, nearest first. */
export const searchPathsOf = (directory: string): readonly string[] =>
  searchPaths.get(directory, () => [
    ...(basename(directory) === 'node_modules' ? [] : [join(directory, 'node_modules')]),
    ...(dirname(directory) === directory ? [] : searchPathsOf(dirname(directory))),
  ]);
