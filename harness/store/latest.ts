/** The links to the latest run. The store may be a folder that also has the user's files, which they never replace. */
import { existsSync, lstatSync, readlinkSync } from 'node:fs';
import { rename, rm, symlink } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { temporaryBeside } from './atomic-file.ts';
import { files, latest } from './names.ts';

/** Takes the place of `latest` where the user has an entry of that name. */
const substitute = '.latest';

/** Whether the path is neither free nor a link to a run, which may have been deleted. */
function isForeign(link: string): boolean {
  try {
    if (!lstatSync(link).isSymbolicLink()) return true;
    return !/^\d{8}T\d{6}\.\d{3}/.test(basename(readlinkSync(link))) && !existsSync(join(link, files.run));
  } catch {
    return false;
  }
}

/** The link of a store or a group. */
export function latestIn(directory: string): string {
  const usual = join(directory, latest);
  return isForeign(usual) && existsSync(join(directory, substitute)) ? join(directory, substitute) : usual;
}

/** Resolves a path that is relative to the store, such as `latest` or `latest/schedule.json`. */
export function inStore(store: string, given: string): string {
  const [first, ...rest] = given.split('/');
  return first === latest ? resolve(latestIn(store), ...rest) : resolve(store, given);
}

/** Never throws. The link is only a convenience, so a file system without symlinks must not fail the run. */
export async function replaceLink(wanted: string, target: string): Promise<void> {
  const link = basename(wanted) === latest && isForeign(wanted) ? join(dirname(wanted), substitute) : wanted;
  if (isForeign(link)) return;
  const temporary = temporaryBeside(link);
  try {
    await symlink(target, temporary, 'dir');
    await rename(temporary, link);
  } catch {
    await rm(temporary, { force: true }).catch(() => undefined);
  }
}
