/** Describes a waiting call by what it is about to do to the node's files. */

import fs from 'node:fs';
import { counted } from '../../../support/format.ts';
import type { TraceEvent } from '../protocol.ts';
import type { StorageRule } from './calls.ts';
import { isEntryOnDisk, isSynchronous, openFlagsOf, pathsOf } from './changes.ts';
import { type Inodes, ifExists, raw } from './inodes.ts';
import type { PageCache } from './page-cache.ts';

export interface FileOperation {
  /** `overwrite` replaces the start of a file, where headers are. */
  readonly kind: 'creation' | 'truncation' | 'allocation' | 'write' | 'overwrite' | 'sync' | 'rename' | 'removal';
  /** See `Inodes.nameOf`. */
  readonly name: string;
  /** Of a rename. */
  readonly to?: string;
  /** For reports: `append 20 bytes to log`. */
  readonly text: string;
  /** Also true for a synchronous write. */
  readonly isSync?: boolean;
  /** A sync that has nothing to store. */
  readonly isIdle?: boolean;
}

/** With `fail-sync`, a synchronous write may store its data in the cache, and then fails. */
export type Decision = 'proceed' | 'hold' | 'fail' | 'fail-sync';

/** Decides about each file operation of one node. */
export interface OperationGate {
  /** Before each incarnation. */
  reset(): void;
  onCall(thread: number, operation: FileOperation): Decision;
  /** A synchronous write has reached the cache. Returns false if its sync is held. */
  onWritten(thread: number): boolean;
  onReturn(thread: number): void;
}

/** Undefined if the call will change nothing on the disk. */
export function operationOf(cache: PageCache, event: TraceEvent, rule: StorageRule): FileOperation | undefined {
  const { inodes } = cache;
  if (rule.paths !== undefined) return onPaths(inodes, event, rule);
  if (rule.effect === 'sync-all') return { kind: 'sync', name: '.', text: 'sync the file system', isSync: true };
  if (event.path === '' || event.path.endsWith(' (deleted)')) return undefined;
  const name = inodes.nameOf(event.path);
  if (rule.action === 'sync')
    return { kind: 'sync', name, text: `sync ${name}`, isSync: true, isIdle: !cache.isDirty(event.inode) };
  if (rule.effect === 'truncate') return truncation(name, event.size, event.args[1]!);
  if (rule.effect === 'allocate') return { kind: 'allocation', name, text: `allocate space for ${name}` };
  if (rule.effect === 'copy')
    return { kind: 'write', name, text: `copy data to ${name}`, isSync: isSynchronous(event) };
  if (rule.effect !== 'write' || event.length === 0) return undefined;
  const what = `${counted(event.length, 'byte')} to ${name}`;
  const { position, size } = event;
  return {
    kind: position === 0 && size > 0 ? 'overwrite' : 'write',
    name,
    text: position === size ? `append ${what}` : `write ${what} at offset ${position}`,
    isSync: isSynchronous(event),
  };
}

const truncation = (name: string, from: number, to: number): FileOperation | undefined =>
  from === to ? undefined : { kind: 'truncation', name, text: `truncate ${name} from ${from} to ${to} bytes` };

function onPaths(inodes: Inodes, event: TraceEvent, rule: StorageRule): FileOperation | undefined {
  const paths = pathsOf(event, rule, inodes.reach);
  if (paths.includes('') || !paths.some((path) => isEntryOnDisk(inodes, path))) return undefined;
  const [name = '', to] = paths.map((path) => inodes.nameOf(path));
  const stats = ifExists(() => fs.lstatSync(raw(inodes.reach(paths[0]!))));
  if (to !== undefined) return stats && { kind: 'rename', name, to, text: `rename ${name} to ${to}` };
  if (/^(unlink|rmdir)/.test(rule.name)) return stats && { kind: 'removal', name, text: `remove ${name}` };
  if (rule.effect === 'truncate') return stats && truncation(name, stats.size, event.args[1]!);
  if (stats === undefined) return { kind: 'creation', name, text: `create ${name}` };
  const truncates = rule.effect === 'open' && stats.isFile() && openFlagsOf(event, rule) & fs.constants.O_TRUNC;
  return truncates ? truncation(name, stats.size, 0) : undefined;
}
