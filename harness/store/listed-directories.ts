import type { Dirent } from 'node:fs';
import { latest } from './names.ts';

/** Maelstrom's second name for a run has no seed. */
const maelstromLink = /^\d{8}T\d{6}\.\d{3}Z$/;

/**
 * Whether an entry of a store may be a group of runs, or an entry of a group may be a run. Links are also excluded by
 * name, because a zip file or `cp -L` turns them into second copies. Hidden directories are being created or deleted.
 */
export const isListedDirectory = (entry: Dirent): boolean =>
  entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== latest && !maelstromLink.test(entry.name);
