/**
 * Maelstrom's paths in a store. They are all symbolic links, which listings do not follow, so a run is listed once.
 *
 * ```text
 * store/broadcast/20261120T093630.123Z -> ../maelstrom-node-broadcast-none/20261120T093630.101Z-42
 * store/broadcast/latest -> 20261120T093630.123Z
 * store/latest, store/current -> broadcast/20261120T093630.123Z
 * ```
 */
import { existsSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { mkdir, symlink } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { replaceLink } from '../../../store/latest.ts';
import { compactTime, fileName, latest } from '../../../store/names.ts';
import type { RunRecord } from '../../../store/run-record.ts';

/** Never throws, for the reasons of `replaceLink`. */
export async function linkAsMaelstrom(
  store: string,
  directory: string,
  { workload, startedAt }: Pick<RunRecord, 'workload' | 'startedAt'>,
): Promise<void> {
  const group = join(store, fileName(workload));
  const name = await claimName(group, directory, Date.parse(startedAt)).catch(() => undefined);
  if (name !== undefined) await replaceLink(join(group, latest), name);
  const target = relative(store, name === undefined ? directory : join(group, name));
  for (const link of [latest, 'current']) await replaceLink(join(store, link), target);
}

/** A run that started in the same millisecond as another takes the next one. */
async function claimName(group: string, directory: string, startMs: number): Promise<string> {
  await mkdir(group, { recursive: true });
  for (let ms = startMs; ; ms++) {
    const name = compactTime(new Date(ms));
    try {
      await symlink(relative(group, directory), join(group, name), 'dir');
      return name;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

const timestamp = /^\d{8}T\d{6}\.\d{3}Z$/;

/** Removes each link `WORKLOAD/TIMESTAMP` whose run in this store has been deleted. */
export function removeBrokenMaelstromLinks(store: string): void {
  for (const entry of readdirSync(store, { withFileTypes: true })) {
    if (!entry.isDirectory() || entry.name.startsWith('.')) continue;
    const group = resolve(store, entry.name);
    for (const link of readdirSync(group, { withFileTypes: true })) {
      if (!link.isSymbolicLink() || !timestamp.test(link.name)) continue;
      const run = resolve(group, readlinkSync(join(group, link.name)));
      if (dirname(dirname(run)) === resolve(store) && !existsSync(run)) rmSync(join(group, link.name), { force: true });
    }
  }
}
