/**
 * Prepares a second root directory, in which overlays cover the machine's files.
 *
 * An ordinary user cannot put an overlay on a directory that has mounts below it, since that would uncover what they
 * hide. Such a directory is rebuilt from its entries, and each of its subdirectories is covered by itself. In a small
 * project, the subdirectories are rebuilt too, so that a program can remove them and rename files between them.
 */
import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  type Stats,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { isWithin } from '../../../support/paths.ts';
import { namesIn } from '../../../support/process-scan.ts';
import { statsOf } from './changed-files.ts';
import { maxEarlyBytes } from './early-copies.ts';
import { type Mount, type MountRequest, mountOf } from './mount-table.ts';
import type { ProjectListing } from './project.ts';

/** These hold no files of the user. */
const kernelDirectories = ['/proc', '/sys', '/dev'];
/** A larger file of a rebuilt directory is read-only, unless it is the project's. */
const maxCopiedBytes = 16 * 2 ** 20;
/** A user namespace cannot clear these, and before version 2.39, `mount` tries to when it makes a bind read-only. */
const lockedFlags = ['nosuid', 'nodev', 'noexec'];

export interface Layer {
  /** The directory of the machine that it covers. */
  readonly path: string;
  /** Holds the changes. */
  readonly upper: string;
}

export interface OverlayTreeOptions {
  /** An empty directory, as the process that mounts sees it. */
  readonly base: string;
  /** The prefix under which this process sees that process's files. */
  readonly prefix: string;
  readonly mounts: readonly Mount[];
  /** Directories that must take new files, although one of their parents may belong to another user. */
  readonly writable: readonly string[];
  readonly project: ProjectListing;
  /** Whether the overlays keep their metadata in user attributes. Only the machine's root can use the trusted ones. */
  readonly hasUserAttributes: boolean;
}

export class OverlayTree {
  /** The new root, as the process that mounts sees it. */
  readonly root: string;
  readonly requests: MountRequest[] = [];
  readonly layers: Layer[] = [];
  /** The named pipes that rebuilt directories need. Node cannot create them. */
  readonly pipes: string[] = [];
  /** What the user may change on the machine, but not in this tree. */
  readonly readOnlyPaths: string[] = [];
  readonly #options: OverlayTreeOptions;
  readonly #isProjectSmall: boolean;

  constructor(options: OverlayTreeOptions) {
    this.#options = options;
    this.#isProjectSmall =
      [...options.project.files.values()].reduce((sum, { size }) => sum + size, 0) <= maxEarlyBytes;
    this.root = join(options.base, 'root');
    // The new root must be a mount point.
    this.requests.push({ ...this.bind('/', 'bind'), source: this.root });
    this.#cover('/');
    const sharedMemory = lstatSync('/dev/shm', { throwIfNoEntry: false });
    if (sharedMemory?.isDirectory()) this.#overlay('/dev/shm', sharedMemory);
  }

  /** Shows the machine's own file or directory. Later requests hide earlier ones. */
  bind(path: string, options: string): MountRequest {
    return { source: path, target: join(this.root, path), type: 'none', options };
  }

  bindReadOnly(path: string): MountRequest {
    const { flags = [] } = mountOf(this.#options.mounts, path) ?? {};
    if (mayAccess(path, constants.W_OK)) this.readOnlyPaths.push(path);
    return this.bind(path, ['bind', 'ro', ...flags.filter((flag) => lockedFlags.includes(flag))].join());
  }

  #cover(path: string): void {
    const { prefix } = this.#options;
    const stats = statsOf(path);
    if (stats === undefined) return;
    const target = join(prefix, this.root, path);
    if (stats.isSymbolicLink()) symlinkSync(readlinkSync(path), target);
    else if (stats.isFile()) this.#copy(path, stats, target);
    else if (stats.isFIFO()) this.pipes.push(join(this.root, path));
    // A socket is left out, so that its server is out of reach.
    if (!stats.isDirectory()) return;
    mkdirSync(target);
    if (kernelDirectories.includes(path)) this.requests.push(this.bind(path, 'rbind'));
    else if (!mayAccess(path, constants.X_OK)) chmodSync(target, 0);
    else if (this.#isRebuilt(path)) {
      for (const name of this.#entriesOf(path)) this.#cover(join(path, name));
      imitate(path, stats, target);
    } else this.#overlay(path, stats);
  }

  /** For a directory whose parent is rebuilt. */
  #isRebuilt(directory: string): boolean {
    const { mounts, project } = this.#options;
    if (mounts.some(({ path }) => path !== directory && isWithin(path, directory))) return true;
    return this.#isProjectSmall && project.directories.has(directory) && project.directories.has(dirname(directory));
  }

  /** A directory that cannot be listed still has the entries that lead to the run's own. */
  #entriesOf(directory: string): Set<string> {
    const below = this.#options.writable.filter((path) => path !== directory && isWithin(path, directory));
    const firstName = (path: string): string[] => relative(directory, path).split('/', 1);
    return new Set([...namesIn(directory), ...below.flatMap(firstName)]);
  }

  #copy(path: string, stats: Stats, target: string): void {
    const maxBytes = this.#options.project.files.has(path) ? maxEarlyBytes : maxCopiedBytes;
    if (stats.size <= maxBytes && mayAccess(path, constants.R_OK)) {
      copyFileSync(path, target, constants.COPYFILE_FICLONE);
      imitate(path, stats, target);
    } else {
      writeFileSync(target, '');
      this.requests.push(this.bindReadOnly(path));
    }
  }

  /** The options name only relative paths that are chosen here, so no character needs an escape. */
  #overlay(path: string, stats: Stats): void {
    const { base, prefix, mounts, writable, hasUserAttributes } = this.#options;
    const name = String(this.layers.length);
    const layer = join(prefix, base, name);
    const upper = join(layer, 'upper');
    mkdirSync(upper, { recursive: true });
    mkdirSync(join(layer, 'work'));
    symlinkSync(path, join(layer, 'lower'));
    // The kernel cannot copy the directory of an unmapped user into the upper layer, so it must be there already.
    const parents = new Set(writable.filter((one) => isWithin(one, path)).flatMap((one) => ancestry(one, path)));
    for (const parent of parents) mkdirSync(join(upper, relative(path, parent)), { recursive: true });
    for (const parent of parents) imitate(parent, lstatSync(parent), join(upper, relative(path, parent)));
    imitate(path, stats, upper);
    this.layers.push({ path, upper });
    const options = [
      // A read-only mount needs an overlay too, since it does not prevent a connection to a socket.
      mountOf(mounts, path)?.flags.includes('ro') ? 'ro' : 'rw',
      ...(hasUserAttributes ? ['userxattr'] : []),
      // It omits syncs. Without it, unmounting would sync the machine's whole disk.
      'volatile',
      `lowerdir=${name}/lower,upperdir=${name}/upper,workdir=${name}/work`,
    ];
    this.requests.push({
      source: 'overlay',
      target: join(this.root, path),
      type: 'overlay',
      options: options.join(),
    });
  }
}

/** The directory and its parents, without `top`. */
export const ancestry = (directory: string, top: string): string[] =>
  directory === top ? [] : [directory, ...ancestry(dirname(directory), top)];

/** Gives `target` the times of the original, which build tools compare, and this user the same access to it. */
function imitate(original: string, { mode, uid, gid, atime, mtime }: Stats, target: string): void {
  utimesSync(target, atime, mtime);
  const isRoot = process.getuid?.() === 0;
  const isOwnable = isRoot && (uid !== 0 || gid !== 0);
  try {
    if (isOwnable) chownSync(target, uid, gid);
  } catch {
    // The root of a container may lack that user.
  }
  chmodSync(target, mayAccess(original, constants.W_OK) ? mode | 0o200 : mode & ~0o222);
}

export function mayAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
