import { isResize } from './file-changes.ts';
import type { Inodes } from './inodes.ts';
import { linkTo, runTracerCommand } from './tracer-commands.ts';
import type { UnsyncedChanges } from './unsynced-changes.ts';

/** Commits the changes of names and sizes that `chattr +S` or `+D` has made synchronous. The tracer marks such writes. */
export function commitSynchronous(inodes: Inodes, unsynced: UnsyncedChanges): void {
  const changes = [
    ...unsynced.entries.flatMap(({ entries, inodes: own, order }) =>
      (entries.length > 0 ? entries.map(([directory]) => directory) : own).map((inode) => ({ inode, order })),
    ),
    ...[...unsynced.files].flatMap(([inode, own]) => own.filter(isResize).map(({ order }) => ({ inode, order }))),
  ];
  const changed = [...new Set(changes.map(({ inode }) => inode))];
  if (changed.length === 0) return;
  const flags = runTracerCommand(inodes, ['sync-flags', ...changed.map(({ descriptor }) => linkTo(descriptor))]);
  const synchronous = new Set(changed.filter((_, at) => flags[at] === '1'));
  for (const { inode, order } of changes) if (synchronous.has(inode)) unsynced.commit(order);
}
