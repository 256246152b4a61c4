/**
 * Modes, owners, times and extended attributes go through the journal, like names. So a power loss never keeps such a
 * change and loses an earlier rename.
 */

import fs from 'node:fs';
import type { TraceEvent } from '../protocol.ts';
import { type CallName, calls } from '../system-calls.ts';
import { readMemory } from '../tracer.ts';
import type { PathArgument, StorageRule } from './calls.ts';
import { AT_FDCWD, type Completion, pathOf } from './changes.ts';
import { currentPathOf, type Inode, type Inodes, ifExists, raw } from './inodes.ts';
import { attributeNames, attributesOf } from './kept-attributes.ts';
import type { PageCache } from './page-cache.ts';

const maxXattrNameBytes = 255;

const rule = (name: CallName, path?: PathArgument): StorageRule => ({
  name,
  call: calls[name],
  action: 'change',
  effect: 'attributes',
  ...(path === undefined ? { file: 0 } : { paths: [path] }),
});

export const attributeRules: readonly StorageRule[] = [
  rule('chmod', [0]),
  rule('fchmod'),
  rule('fchmodat', [1, 0]),
  rule('fchmodat2', [1, 0]),
  rule('chown', [0]),
  rule('fchown'),
  rule('lchown', [0]),
  rule('fchownat', [1, 0]),
  rule('utime', [0]),
  rule('utimes', [0]),
  rule('futimesat', [1, 0]),
  rule('utimensat', [1, 0]),
  rule('setxattr', [0]),
  rule('lsetxattr', [0]),
  rule('fsetxattr'),
  rule('removexattr', [0]),
  rule('lremovexattr', [0]),
  rule('fremovexattr'),
];

/** Undefined if the call changes nothing on the disk. */
export function beginAttributeChange(cache: PageCache, event: TraceEvent, rule: StorageRule): Completion | undefined {
  const candidates = candidatesOf(cache, event, rule);
  if (candidates.length === 0) return undefined;
  if (rule.name.endsWith('xattr')) {
    const inode = rule.name.startsWith('l') ? candidates.at(-1)! : candidates[0]!;
    return beginXattrChange(cache, event, inode);
  }
  const before = candidates.map((inode) => [inode, attributesOf(inode)] as const);
  return () => {
    for (const [inode, was] of before) {
      const now = attributesOf(inode);
      const changed = attributeNames.filter((name) => was[name] !== now[name]);
      if (changed.length === 0) continue;
      const previous = Object.fromEntries(changed.map((name) => [name, was[name]]));
      const what = `${/chmod|chown|utime/.exec(rule.name)![0]} ${cache.inodes.nameOf(currentPathOf(inode))}`;
      cache.addEntries({
        entries: [],
        inodes: [inode],
        previousAttributes: [[inode, previous]],
        what,
        createsFile: false,
      });
    }
  };
}

/** The event has the previous value, and a negative length if there was none. */
function beginXattrChange(cache: PageCache, { thread, args, length, data }: TraceEvent, inode: Inode): Completion {
  const [name = ''] = readMemory(thread, args[1]!, maxXattrNameBytes).toString('latin1').split('\0', 1);
  const previousXattr = { inode, name, value: length < 0 ? undefined : data };
  const what = `change the attribute ${raw(name)} of ${cache.inodes.nameOf(currentPathOf(inode))}`;
  return (result = 0) => {
    if (result === 0) cache.addEntries({ entries: [], inodes: [inode], previousXattr, what, createsFile: false });
  };
}

/** A symlink and its target, since the comparison afterwards shows which one the call has changed. */
function candidatesOf({ inodes }: PageCache, event: TraceEvent, { paths: [argument] = [] }: StorageRule): Inode[] {
  const paths =
    argument === undefined ? [event.path] : [true, false].map((follows) => targetOf(inodes, event, argument, follows));
  const opened = argument === undefined ? inodes.known(event.inode) : undefined;
  if (opened !== undefined) return [opened];
  return [...new Set(paths)].flatMap((path) => inodes.at(path) ?? []);
}

/** A missing or empty path stands for the descriptor's own file. */
function targetOf(inodes: Inodes, event: TraceEvent, argument: PathArgument, followsLink: boolean): string {
  const [, directory] = argument;
  const descriptor = directory === undefined ? AT_FDCWD : event.args[directory]! | 0;
  const link = `/proc/${event.thread}/${descriptor === AT_FDCWD ? 'cwd' : `fd/${descriptor}`}`;
  return pathOf(event, argument, followsLink, inodes.reach) || (ifExists(() => fs.readlinkSync(link, 'latin1')) ?? '');
}
