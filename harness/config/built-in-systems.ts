import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { referenceNames } from '../../system-under-test/load-one.ts';
import { root } from '../support/installation.ts';

const directory = join(root, 'system-under-test/plug-in');
const suffix = '.yaml';

/** The paths of the bundled system files, by system name. */
export const pluggedIn: ReadonlyMap<string, string> = new Map(
  readdirSync(directory)
    .filter((file) => file.endsWith(suffix))
    .map((file) => [basename(file, suffix), join(directory, file)]),
);

/** The names of the systems that are available without a user's file. */
export const builtInSystems: readonly string[] = [...referenceNames, ...pluggedIn.keys()];
