/** The formats of /proc/PID/mountinfo and of fstab. See proc_pid_mountinfo(5) and fstab(5). */
import { readFileSync } from 'node:fs';
import { isWithin } from '../../../support/paths.ts';

export interface Mount {
  readonly id: string;
  readonly parentId: string;
  readonly path: string;
  /** Such as `ro` and `nosuid`. */
  readonly flags: readonly string[];
}

/** One line of an fstab. */
export interface MountRequest {
  readonly source: string;
  readonly target: string;
  readonly type: 'overlay' | 'none';
  readonly options: string;
}

export function readMounts(pid: number | 'self'): Mount[] {
  const lines = readFileSync(`/proc/${pid}/mountinfo`, 'utf8').trimEnd().split('\n');
  return lines.map((line) => {
    const { 0: id = '', 1: parentId = '', 4: path = '', 5: flags = '' } = line.split(' ');
    return { id, parentId, path: unescaped(path), flags: flags.split(',') };
  });
}

/** The mount that holds a real path. The table also has hidden mounts, and a child may come before its parent. */
export function mountOf(mounts: readonly Mount[], path: string): Mount | undefined {
  const above = mounts.filter((mount) => isWithin(path, mount.path)).sort((a, b) => a.path.length - b.path.length);
  let holder = above[0];
  for (const mount of above) if (mount.parentId === holder?.id) holder = mount;
  return holder;
}

export const formatFstab = (requests: readonly MountRequest[]): string =>
  requests
    .map(({ source, target, type, options }) => `${escaped(source)} ${escaped(target)} ${type} ${options}\n`)
    .join('');

const unescaped = (field: string): string =>
  field.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));

const escaped = (path: string): string =>
  path.replaceAll(/[ \t\n\\#]/g, (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`);
