/** Starts a command in a run's private view of the files. */
import { resolve } from 'node:path';
import type { Command } from '../../system-under-test/contract/nodes.ts';
import type { UserIds } from './os-user.ts';
import { realPath } from './paths.ts';

/** Plain data, because client processes get it too. Without any field, commands see the machine's own files. */
export interface ViewEntry {
  /** A process in the view's mount namespace. `hasUsers` is whether that has a user namespace too. */
  readonly namespace?: { readonly nsenter: string; readonly pid: number; readonly hasUsers: boolean };
  /** The view has a copy of `project`, at the same path below `root`. */
  readonly copy?: { readonly project: string; readonly root: string };
  /** The command's own variables take precedence. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** The words before a command that start it in `directory` of the view's namespace, as `user`. */
export function enteringWords({ namespace }: ViewEntry, directory = '.', user?: UserIds): string[] {
  if (namespace === undefined) return [];
  const { nsenter, pid, hasUsers } = namespace;
  return [
    ...[nsenter, '--target', String(pid), '--mount'],
    // nsenter opens this path before it enters the namespace.
    `--wd=/proc/${pid}/root${realDirectory(directory)}`,
    ...(hasUsers ? ['--user', '--preserve-credentials'] : []),
    ...(user === undefined ? [] : ['--setuid', String(user.uid), '--setgid', String(user.gid)]),
    '--',
  ];
}

/** Points the paths in a text at the copy of the project. */
export function relocate({ copy }: ViewEntry, text: string): string {
  if (copy === undefined) return text;
  const literal = copy.project.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&');
  return text.replaceAll(new RegExp(`(?<![\\w.-])${literal}(?![\\w.-])`, 'g'), (path) => copy.root + path);
}

/** The command with the paths and variables of the view. */
export function commandInView(entry: ViewEntry, command: Command): Command {
  if (entry.environment === undefined) return command;
  const { program, arguments: words, environment, files = {} } = command;
  return {
    ...(program !== undefined && { program: relocate(entry, program) }),
    arguments: words.map((word) => relocate(entry, word)),
    environment: environmentInView(entry, environment),
    files: relocateAll(entry, Object.entries(files)),
  };
}

/** The variables to add to those of this process. */
export function environmentInView(entry: ViewEntry, own: Command['environment'] = {}): Record<string, string> {
  const inherited = Object.entries(process.env).filter(([, value = '']) => relocate(entry, value) !== value);
  return { ...relocateAll(entry, inherited), ...entry.environment, ...relocateAll(entry, Object.entries(own)) };
}

export const directoryInView = (entry: ViewEntry, directory: string | undefined): string | undefined =>
  entry.copy === undefined ? directory : relocate(entry, realDirectory(directory ?? '.'));

const relocateAll = (entry: ViewEntry, texts: readonly [string, string | undefined][]): Record<string, string> =>
  Object.fromEntries(texts.map(([name, text = '']) => [name, relocate(entry, text)]));

/** An absolute link below /proc/PID/root would lead back to the machine's own files. */
const realDirectory = (directory: string): string => realPath(directory) ?? resolve(directory);
