import fs from 'node:fs';
import { dirname } from 'node:path';
import { ifExists, raw } from './inodes.ts';

/** See `Inodes.reach`. */
export type Reach = (realPath: string) => string;

/** As in Linux. */
const maxLinks = 40;

/**
 * Like realpath(3), among the files that the node sees. That function would follow absolute symlinks among the harness's
 * files. Undefined if the path leads nowhere.
 */
export function realPathOf(path: string, reach: Reach): string | undefined {
  const names = path.split('/');
  let real = '/';
  let links = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    if (name === '..') real = dirname(real);
    if (/^\.{0,2}$/.test(name)) continue;
    const next = real === '/' ? `/${name}` : `${real}/${name}`;
    const stats = ifExists(() => fs.lstatSync(raw(reach(next)), { throwIfNoEntry: false }));
    if (stats === undefined) return undefined;
    if (!stats.isSymbolicLink()) {
      real = next;
      continue;
    }
    const target = ifExists(() => fs.readlinkSync(raw(reach(next)), 'latin1'));
    if (target === undefined || ++links > maxLinks) return undefined;
    if (target.startsWith('/')) real = '/';
    names.unshift(...target.split('/'));
  }
  return real;
}
