/** A copy-on-write view of all files, in a mount namespace. It needs Linux 5.11, but not root. */
import { existsSync, mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { shellWord } from '../../../support/format.ts';
import { userCache } from '../../../support/installation.ts';
import { removeTree } from '../../../support/locked-files.ts';
import { isWithin, outermost, realPath } from '../../../support/paths.ts';
import type { ViewEntry } from '../../../support/view-entry.ts';
import type { ChangedFile } from '../../cluster/environment.ts';
import { Namespace } from '../../network/hosts/namespace.ts';
import { listFiles, statsOf } from './changed-files.ts';
import { copyEarly } from './early-copies.ts';
import type { FileView, ViewOptions } from './file-view.ts';
import { formatFstab, type MountRequest, readMounts } from './mount-table.ts';
import { ancestry, OverlayTree } from './overlay-tree.ts';
import { listProject, type ProjectListing } from './project.ts';

/** An overlay hides the servers behind its sockets. These belong to the C library, or take a program's log. */
const systemSockets = ['/run/nscd', '/run/systemd/userdb', '/run/systemd/journal', '/var/lib/sss/pipes'];
/** OVERLAYFS_SUPER_MAGIC. The root of a container has this type, and cannot hold an upper layer. */
const overlayType = 0x794c7630;

export interface OverlayOptions extends ViewOptions {
  /** The words that start a command in the user namespace of the run's network, if it has one. */
  readonly parent: readonly string[];
}

/** Where the overlays keep their changes. */
interface Storage {
  readonly isInMemory: boolean;
  readonly hasUserAttributes: boolean;
}

const isRoot = (): boolean => process.getuid?.() === 0;
const realPaths = (paths: readonly string[]): string[] => paths.flatMap((path) => realPath(path) ?? []);

export class OverlayView implements FileView {
  readonly entry: ViewEntry;
  readonly #options: OverlayOptions;
  readonly #namespace: Namespace;
  readonly #tree: OverlayTree;
  readonly #openedMs = Date.now();
  /** The change time of each file that was copied before the run. */
  readonly #copiedEarly = new Map<string, number | undefined>();

  private constructor(options: OverlayOptions, namespace: Namespace, tree: OverlayTree, nsenter: string) {
    this.#options = options;
    this.#namespace = namespace;
    this.#tree = tree;
    this.entry = { namespace: { nsenter, pid: namespace.pid, hasUsers: !isRoot() } };
  }

  /** @throws with the output of the command that has failed first. Nothing is left running. */
  static async open(options: OverlayOptions): Promise<OverlayView> {
    const project = listProject(options);
    const users = isRoot() ? [] : ['--user', '--map-current-user', '--keep-caps'];
    const errors: unknown[] = [];
    for (const storage of storagesFor(options.dataRoot)) {
      const namespace = new Namespace([...options.parent, 'unshare', ...users, '--mount']);
      try {
        const tree = await mountTree(namespace, options, project, storage);
        const view = new OverlayView(options, namespace, tree, await namespace.output('command -v nsenter'));
        for (const path of copyEarly(project, (one) => view.reach(one)))
          view.#copiedEarly.set(path, statsOf(view.reach(path))?.ctimeMs);
        return view;
      } catch (error) {
        errors.push(error);
        await namespace.close();
        removeTree(baseIn(options.dataRoot));
      }
    }
    throw errors[0];
  }

  /** A process in the view. */
  get pid(): number {
    return this.#namespace.pid;
  }

  /** What the user may change on the machine, but not in the view. */
  get readOnlyPaths(): readonly string[] {
    return this.#tree.readOnlyPaths;
  }

  isInOverlay(path: string): boolean {
    const isCovered = this.#tree.layers.some((layer) => isWithin(path, layer.path));
    return isCovered && this.isPrivate(path) && !isWithin(path, this.#options.dataRoot);
  }

  /** The path and those of its parents that an overlay must copy before the path can change. */
  uncopiedPathsTo(path: string): string[] {
    const layer = this.#tree.layers.findLast((one) => isWithin(path, one.path));
    if (layer === undefined || !this.isInOverlay(path)) return [];
    return ancestry(path, layer.path).filter(
      (one) => statsOf(join(layer.upper, relative(layer.path, one))) === undefined,
    );
  }

  isCopiedEarly(path: string): boolean {
    return this.#copiedEarly.has(path);
  }

  reach(path: string): string {
    return `/proc/${this.pid}/root${path}`;
  }

  isPrivate(path: string): boolean {
    const { dataRoot, shared } = this.#options;
    if (isWithin(path, dataRoot)) return true;
    const isShared = shared.some((one) => isWithin(path, one));
    return !isShared && (!/^\/(proc|sys|dev)(\/|$)/.test(path) || isWithin(path, '/dev/shm'));
  }

  changedFiles(): ChangedFile[] {
    const { layers, root } = this.#tree;
    const covered = new Set(this.#tree.requests.map(({ target }) => target.slice(root.length)));
    const inRebuilt = listFiles(this.reach('/'), '/', (path) => covered.has(path));
    return [
      ...layers.flatMap(({ path, upper }) => listFiles(upper, path)),
      ...inRebuilt.filter(({ changedMs }) => changedMs > this.#openedMs),
    ].filter(({ path, changedMs }) => changedMs !== this.#copiedEarly.get(path));
  }

  close(): Promise<void> {
    return this.#namespace.close();
  }
}

const baseIn = (dataRoot: string): string => join(dataRoot, '.view');

/** In the order of preference. Before Linux 6.6, tmpfs has no user attributes. */
function storagesFor(dataRoot: string): Storage[] {
  return [
    ...(statfsSync(dataRoot).type === overlayType ? [] : [{ isInMemory: false, hasUserAttributes: true }]),
    { isInMemory: true, hasUserAttributes: true },
    ...(isRoot() ? [{ isInMemory: true, hasUserAttributes: false }] : []),
  ];
}

async function mountTree(
  namespace: Namespace,
  { dataRoot, folder, shared }: ViewOptions,
  project: ProjectListing,
  { isInMemory, hasUserAttributes }: Storage,
): Promise<OverlayTree> {
  const base = baseIn(dataRoot);
  const older = join(base, 'older');
  mkdirSync(join(older, 'entry'), { recursive: true });
  await namespace.run(isInMemory ? `mount -t tmpfs tmpfs ${shellWord(base)}` : ':');
  const prefix = `/proc/${namespace.pid}/root`;
  const usual = realPaths([folder, homedir(), tmpdir(), '/tmp', '/var/tmp', '/run/lock', userCache()]);
  const writable = isRoot() ? usual : [...usual, ...project.foreign];
  const mounts = readMounts(namespace.pid).filter(({ path }) => path !== base);
  const tree = new OverlayTree({ base, prefix, mounts, writable, project, hasUserAttributes });
  const mountAll = (requests: readonly MountRequest[]): Promise<void> => {
    // One process mounts all of them, and leaves the machine's mtab alone.
    writeFileSync(join(prefix, base, 'fstab'), formatFstab(requests));
    return namespace.run(`cd ${shellWord(base)}\nmount -n -c -a -T fstab`);
  };
  await mountAll(tree.requests).catch((error: unknown) =>
    mountAll(readOnlyInstead(tree, namespace.pid, [folder, dataRoot], error)),
  );
  if (tree.pipes.length > 0) await namespace.run(`mkfifo ${tree.pipes.map(shellWord).join(' ')}`);
  assertReplaceable(join(prefix, tree.root, older));
  // A rename fails between two mounts, so a path gets none of its own if a shared directory contains it.
  const passed = outermost([...shared, dataRoot]);
  await mountAll([
    ...realPaths(systemSockets).map((path) => tree.bindReadOnly(path)),
    ...passed.map((path) => tree.bind(path, path === dataRoot ? 'bind' : 'rbind')),
    ...(isInMemory ? [tree.bind(base, 'bind')] : []),
  ]);
  // The old root lies on top of the new one, until it is detached. See pivot_root(2).
  await namespace.run(`cd ${shellWord(tree.root)}\npivot_root . .\numount -n -c -l .`);
  return tree;
}

/** Some file systems, such as FAT, cannot be the lower layer of an overlay. @throws `error` if the run needs one */
function readOnlyInstead(tree: OverlayTree, pid: number, needed: readonly string[], error: unknown): MountRequest[] {
  const mounted = new Set(readMounts(pid).map(({ path }) => path));
  const missing = tree.layers.filter(({ path }) => !mounted.has(join(tree.root, path)));
  if (missing.some(({ path }) => needed.some((one) => isWithin(one, path)))) throw error;
  return missing.filter(({ path }) => existsSync(path)).map(({ path }) => tree.bindReadOnly(path));
}

/** An overlay also mounts if its upper layer lacks extended attributes, but then cannot replace an older directory. */
function assertReplaceable(directory: string): void {
  try {
    rmSync(directory, { recursive: true });
    mkdirSync(directory);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    throw new Error(`an overlay cannot replace a directory (${code}); set TMPDIR to a disk with extended attributes`, {
      cause,
    });
  }
}
