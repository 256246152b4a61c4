/** A directory of the store holds one run, or the races of one `faultline race`. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { StoredHead } from './head.ts';
import { inStore } from './latest.ts';
import { files } from './names.ts';
import { unfinishedRaces } from './race-head.ts';

type StoredKind = StoredHead['kind'];

/** Undefined if the path is not a directory of either kind. */
export function kindOf(directory: string): StoredKind | undefined {
  const has = (name: string): boolean => existsSync(join(directory, name));
  if (has(files.run) || has(files.history)) return 'run';
  return has(files.races) || (has('.') && unfinishedRaces(resolve(directory))) ? 'races' : undefined;
}

/** Takes a directory or its `races.json`, as a path or relative to the store, such as `latest`. */
export function findStored(given: string, store: string): { kind: StoredKind; directory: string } | undefined {
  for (const path of [resolve(given), inStore(store, given)]) {
    if (basename(path) === files.races && existsSync(path)) return { kind: 'races', directory: dirname(path) };
    const kind = kindOf(path);
    if (kind !== undefined) return { kind, directory: path };
  }
  return undefined;
}
