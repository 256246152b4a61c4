/** Finds changed files by their times, which needs no earlier scan to compare with. */
import { fstatSync, readdirSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../../../support/paths.ts';

export interface Scan {
  /** Files, and directories with a trailing slash. Shallow ones first. */
  readonly changed: string[];
  /** False if there were too many files, or a directory could not be read. */
  readonly isComplete: boolean;
}

export interface ScanOptions {
  readonly excluded: readonly string[];
  readonly maxEntries?: number;
  isChanged(atMs: number): boolean;
}

/** Dependencies, and what tools and compilers keep for themselves. */
const toolDirectory = /^(node_modules|vendor|\.?venv|__pycache__|bootsnap|\.(git|hg|idea|next|nuxt|turbo|\w+_cache))$/;
const log = /^(logs?|log\.txt|nohup\.out)$|\.log([.-][\d.-]+)?$/;

/** Databases also write to their shared memory for a reader. */
export const isToolFile = (path: string): boolean =>
  /^\/dev\/shm\/|-shm$/.test(path) || path.split('/').some((name) => log.test(name) || toolDirectory.test(name));

/** `root` is a directory or a file. */
export function changedFiles(root: string, { excluded, isChanged, maxEntries = 20_000 }: ScanOptions): Scan {
  const idOf = ({ dev, ino }: Stats): string => `${dev}:${ino}`;
  // Our own output may be redirected to a file.
  const seen = new Set([1, 2].map((descriptor) => attempt(() => idOf(fstatSync(descriptor)))));
  const changed = new Set<string>();
  const paths = [root];
  let isComplete = true;
  for (const path of paths) {
    const stats = attempt(() => statSync(path));
    if (stats === undefined) continue;
    // A directory is listed only if no entry explains its change, as after a removal.
    if (isChanged(stats.ctimeMs) || isChanged(stats.birthtimeMs)) changed.delete(`${dirname(path)}/`);
    const name = basename(path);
    const isExcluded = path !== root && excluded.includes(path);
    if (seen.has(idOf(stats)) || isExcluded || log.test(name) || toolDirectory.test(name)) continue;
    seen.add(idOf(stats));
    // SQLite's readers also write to its shared memory.
    if (stats.isFile() && isChanged(stats.ctimeMs) && !name.endsWith('-shm'))
      changed.add(path.replace(/-(wal|journal)$/, ''));
    if (!stats.isDirectory()) continue;
    if (isChanged(stats.ctimeMs)) changed.add(`${path}/`);
    const names = attempt(() => readdirSync(path));
    if (names === undefined || paths.length + names.length > maxEntries) isComplete = false;
    else paths.push(...names.map((entry) => join(path, entry)));
  }
  return { changed: [...changed], isComplete };
}
