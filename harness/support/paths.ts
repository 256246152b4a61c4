/** Questions about paths. A file may vanish or be unreadable at any time, so none of these throws. */
import { realpathSync, type Stats, statSync } from 'node:fs';
import { sep } from 'node:path';

export function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

export const statsOf = (path: string): Stats | undefined => attempt(() => statSync(path, { throwIfNoEntry: false }));
export const isFile = (path: string): boolean => statsOf(path)?.isFile() === true;
export const isDirectory = (path: string): boolean => statsOf(path)?.isDirectory() === true;
export const realPath = (path: string): string | undefined => attempt(() => realpathSync(path));

/** Whether `path` is `directory` or lies below it. Only the texts are compared, so resolve links and `..` first. */
export const isWithin = (path: string, directory: string): boolean =>
  path.startsWith(directory) &&
  (path === directory || isSeparator(path[directory.length]) || isSeparator(directory.at(-1)));

/** Without the paths that repeat another, or lie below one. */
export const outermost = (paths: readonly string[]): string[] =>
  [...new Set(paths)].filter((path) => !paths.some((other) => other !== path && isWithin(path, other)));

const isSeparator = (character: string | undefined): boolean => character === '/' || character === sep;
