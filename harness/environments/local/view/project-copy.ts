/**
 * The view for a machine without namespaces: the commands run in a copy of the project. Around it, they find directories
 * of links, so that relative paths lead where they did and new files stay in the run.
 */
import {
  chmodSync,
  constants,
  copyFileSync,
  existsSync,
  lchownSync,
  linkSync,
  mkdirSync,
  readlinkSync,
  realpathSync,
  type Stats,
  statSync,
  symlinkSync,
  utimesSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { EnvironmentError } from '../../../support/errors.ts';
import { removeTree } from '../../../support/locked-files.ts';
import { isWithin } from '../../../support/paths.ts';
import { namesIn } from '../../../support/process-scan.ts';
import { relocate, type ViewEntry } from '../../../support/view-entry.ts';
import type { ChangedFile } from '../../cluster/environment.ts';
import { listFiles, statsOf } from './changed-files.ts';
import type { FileView, ViewOptions } from './file-view.ts';
import { createInPlaceOf } from './private-directory.ts';
import { holdsDependencies, isTooWide, projectOf, realHome } from './project.ts';

const maxBytes = 2 ** 30;
const maxFiles = 50_000;

export class ProjectCopy implements FileView {
  /** Its home has none of the user's files, apart from the copy and the shared paths. */
  readonly entry: ViewEntry;
  /** Its home has links to the user's files, so it is only for processes that the tracer keeps from changing them. */
  readonly guardedEntry: ViewEntry;
  readonly #options: ViewOptions;
  readonly #project: string;
  readonly #home = realHome();
  readonly #root: string;
  readonly #emptyHome: string;
  readonly #temporary = [tmpdir(), '/tmp', '/var/tmp', '/dev/shm'].filter(existsSync).map((path) => realpathSync(path));
  /** What the run has created in the machine's temporary directories. */
  readonly #claimed = new Set<string>();
  /** By device and inode, so that hard links stay one file. */
  readonly #copies = new Map<string, string>();
  readonly #openedMs: number;
  readonly #copied = { files: 0, bytes: 0 };

  /** @throws EnvironmentError if the project is too large */
  constructor(options: ViewOptions) {
    const { dataRoot, folder, shared } = options;
    this.#options = options;
    this.#project = projectOf(folder);
    this.#root = join(dataRoot, '.copy');
    this.#emptyHome = join(dataRoot, 'home.d');
    const entryWith = (home: string): ViewEntry => ({
      copy: { project: this.#project, root: this.#root },
      // Python would write beside the modules of the machine.
      environment: { HOME: home, PYTHONDONTWRITEBYTECODE: '1' },
    });
    const inCopy = (path: string): string => (path === this.#project ? join(this.#root, path) : path);
    createInPlaceOf(this.#home, this.#emptyHome, [this.#project, ...shared], inCopy);
    this.entry = entryWith(shared.some((path) => isWithin(this.#home, path)) ? this.#home : this.#emptyHome);
    this.guardedEntry = entryWith(join(this.#root, this.#home));
    this.#add('/', 'link');
    // The root was changed last. `Date.now()` has no fraction, and so can be earlier than the last files.
    this.#openedMs = statSync(this.#root).ctimeMs;
  }

  reach(path: string): string {
    return path;
  }

  isPrivate(path: string): boolean {
    const isClaimed = (one: string): boolean =>
      one !== dirname(one) && (this.#claimed.has(one) || isClaimed(dirname(one)));
    return isWithin(path, this.#options.dataRoot) || isClaimed(path);
  }

  /** Makes a new name in a temporary directory the run's own. Returns false for any other path. */
  claim(path: string): boolean {
    const isOfUser = [this.#project, this.#home].some((one) => isWithin(path, one));
    if (isOfUser || !this.#temporary.some((one) => isWithin(path, one)) || statsOf(path) !== undefined) return false;
    this.#claimed.add(path);
    return true;
  }

  changedFiles(): ChangedFile[] {
    const all = [...listFiles(this.#root, '/'), ...listFiles(this.#emptyHome, this.#home)];
    const inCopy = all.filter(({ changedMs }) => changedMs > this.#openedMs);
    const claimed = [...this.#claimed].flatMap((path) => {
      const stats = statsOf(path);
      return stats?.isFile() ? [{ path, changedMs: stats.ctimeMs }] : listFiles(path, path);
    });
    return [...inCopy, ...claimed];
  }

  async close(): Promise<void> {
    for (const path of this.#claimed) removeTree(path);
  }

  #add(path: string, how: 'copy' | 'link'): void {
    const { shared, store, folder } = this.#options;
    const stats = statsOf(path);
    const target = join(this.#root, path);
    const leadsOn = [this.#project, this.#home, folder].some((one) => isWithin(one, path));
    if (stats === undefined) return;
    if (stats.isSymbolicLink()) symlinkSync(relocate(this.entry, readlinkSync(path)), target);
    else if (shared.includes(path) || (!leadsOn && (how === 'link' || path === store))) symlinkSync(path, target);
    else if (stats.isFile()) this.#copyFile(path, stats, target);
    else if (stats.isDirectory()) this.#addDirectory(path, stats, target);
  }

  #addDirectory(path: string, stats: Stats, target: string): void {
    const { dataRoot, folder } = this.#options;
    mkdirSync(target);
    const isInProject = isWithin(path, this.#project);
    const copiesOnlyFiles = isTooWide(path, dataRoot);
    const areLinked = !isInProject || (holdsDependencies(path) && !isWithin(folder, path));
    for (const name of namesIn(path)) {
      const entry = join(path, name);
      if (isInProject && areLinked && name === '.cache') continue;
      const isLinked = areLinked || (copiesOnlyFiles && !statsOf(entry)?.isFile());
      // Git rejects a repository whose HEAD is a link.
      this.#add(entry, isLinked && !entry.endsWith('/.git/HEAD') ? 'link' : 'copy');
    }
    keepOwner(target, stats);
    chmodSync(target, stats.mode | 0o700);
  }

  #copyFile(path: string, stats: Stats, target: string): void {
    const inode = `${stats.dev} ${stats.ino}`;
    const earlier = this.#copies.get(inode);
    if (earlier !== undefined) {
      linkSync(earlier, target);
      return;
    }
    const copied = this.#copied;
    copied.files++;
    copied.bytes += stats.size;
    if (copied.files > maxFiles || copied.bytes > maxBytes)
      throw new EnvironmentError(
        `without namespaces, the nodes run in a copy of ${this.#project}, but it exceeds ${maxBytes / 2 ** 30} GiB or ${maxFiles} files at ${path}; list large directories in 'allowWrites', which are not copied`,
      );
    try {
      copyFileSync(path, target, constants.COPYFILE_FICLONE);
    } catch (error) {
      // A node could not read it either.
      if (['EACCES', 'ENOENT'].includes(String((error as NodeJS.ErrnoException).code))) return;
      throw error;
    }
    if (stats.nlink > 1) this.#copies.set(inode, target);
    keepOwner(target, stats);
    // Build tools compare these.
    utimesSync(target, stats.atime, stats.mtime);
  }
}

/** A node of root's run may have another user. */
function keepOwner(target: string, { uid, gid }: Stats): void {
  if (process.getuid?.() === 0 && uid + gid > 0) lchownSync(target, uid, gid);
}
