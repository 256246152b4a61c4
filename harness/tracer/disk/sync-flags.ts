import { execFileSync } from 'node:child_process';
import { isResize } from './file-changes.ts';
import type { Inodes } from './inodes.ts';
import type { UnsyncedChanges } from './unsynced-changes.ts';

/** Commits the changes of names and sizes that `chattr +S` or `+D` has made synchronous. The tracer marks such writes. */
export function commitSynchronous({ tracerProgram }: Inodes, unsynced: UnsyncedChanges): void {
  const changes = [
    ...unsynced.entries.flatMap(({ entries, order }) => entries.map(([inode]) => ({ inode, order }))),
    ...[...unsynced.files].flatMap(([inode, own]) => own.filter(isResize).map(({ order }) => ({ inode, order }))),
  ];
  const inodes = [...new Set(changes.map(({ inode }) => inode))];
  if (inodes.length === 0) return;
  const paths = inodes.map(({ descriptor }) => `/proc/${process.pid}/fd/${descriptor}`);
  const flags = execFileSync(tracerProgram!, ['sync-flags', ...paths], { encoding: 'utf8' });
  const synchronous = new Set(inodes.filter((_, at) => flags[at] === '1'));
  for (const { inode, order } of changes) if (synchronous.has(inode)) unsynced.commit(order);
}
