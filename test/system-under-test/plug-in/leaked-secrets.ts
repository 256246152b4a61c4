import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { keptDataDirectory } from '../../../harness/store/names.ts';

/** The files of a store that contain a value of `secrets.run`. The nodes' own data cannot be redacted. */
export const filesWithSecrets = (store: string): readonly string[] =>
  readdirSync(store, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.split(sep).includes(keptDataDirectory))
    .map((name) => join(store, name))
    .filter((path) => statSync(path).isFile() && /secret[0-9a-f]{32}/.test(readFileSync(path, 'latin1')));
