/** The formats of /proc/PID/mountinfo and of fstab. See proc_pid_mountinfo(5) and fstab(5). */
import { readFileSync } from 'node:fs';

export interface Mount {
  readonly path: string;
  readonly isReadOnly: boolean;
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
    const { 4: path = '', 5: options = '' } = line.split(' ');
    return { path: unescaped(path), isReadOnly: options.startsWith('ro') };
  });
}

export const formatFstab = (requests: readonly MountRequest[]): string =>
  requests
    .map(({ source, target, type, options }) => `${escaped(source)} ${escaped(target)} ${type} ${options}\n`)
    .join('');

const unescaped = (field: string): string =>
  field.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));

const escaped = (path: string): string =>
  path.replaceAll(/[ \t\n\\#]/g, (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`);
