import { relative, resolve, sep } from 'node:path';

/** A directory relative to its store, with forward slashes. */
export const idIn = (store: string, directory: string): string =>
  relative(resolve(store), directory).split(sep).join('/');
