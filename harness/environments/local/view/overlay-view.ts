/** A copy-on-write view of all files, in a mount namespace. It needs Linux 5.11, but not root. */
import { existsSync, mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWord } from '../../../support/format.ts';
import { userCache } from '../../../support/installation.ts';
import { isWithin, realPath } from '../../../support/paths.ts';
import type { ViewEntry } from '../../../support/view-entry.ts';
import type { ChangedFile } from '../../cluster/environment.ts';
import { Namespace } from '../../network/hosts/namespace.ts';
import { listFiles } from './changed-files.ts';
import type { FileView, ViewOptions } from './file-view.ts';
import { formatFstab, type MountRequest, readMounts } from './mount-table.ts';
import { OverlayTree } from './overlay-tree.ts';

/** An overlay hides the servers behind its sockets. These belong to the C library, or take a program's log. */
const systemSockets = ['/run/nscd', '/run/systemd/userdb', '/run/systemd/journal', '/var/lib/sss/pipes'];
/** OVERLAYFS_SUPER_MAGIC. The root of a container has this type, and cannot hold an upper layer. */
const overlayType = 0x794c7630;

export interface OverlayOptions extends ViewOptions {
  /** The words that start a command in the user namespace of the run's network, if it has one. */
  readonly parent: readonly string[];
}

const isRoot = (): boolean => process.getuid?.() === 0;
const realPaths = (paths: readonly string[]): string[] => paths.flatMap((path) => realPath(path) ?? []);

export class OverlayView implements FileView {
  readonly entry: ViewEntry;
  readonly #options: OverlayOptions;
  readonly #namespace: Namespace;
  readonly #tree: OverlayTree;
  readonly #openedMs = Date.now();

  private constructor(options: OverlayOptions, namespace: Namespace, tree: OverlayTree, nsenter: string) {
    this.#options = options;
    this.#namespace = namespace;
    this.#tree = tree;
    this.entry = { namespace: { nsenter, pid: namespace.pid, hasUsers: !isRoot() } };
  }

  /** @throws with the output of the command that has failed. Nothing is left running. */
  static async open(options: OverlayOptions): Promise<OverlayView> {
    const users = isRoot() ? [] : ['--user', '--map-current-user', '--keep-caps'];
    const namespace = new Namespace([...options.parent, 'unshare', ...users, '--mount']);
    try {
      const tree = await mountTree(namespace, options);
      return new OverlayView(options, namespace, tree, await namespace.output('command -v nsenter'));
    } catch (error) {
      await namespace.close();
      throw error;
    }
  }

  reach(path: string): string {
    return `/proc/${this.#namespace.pid}/root${path}`;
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
    ];
  }

  close(): Promise<void> {
    return this.#namespace.close();
  }
}

async function mountTree(namespace: Namespace, { dataRoot, folder, shared }: ViewOptions): Promise<OverlayTree> {
  const base = join(dataRoot, '.view');
  mkdirSync(base);
  const isInMemory = statfsSync(base).type === overlayType;
  await namespace.run(isInMemory ? `mount -t tmpfs tmpfs ${shellWord(base)}` : ':');
  const prefix = `/proc/${namespace.pid}/root`;
  const writable = realPaths([folder, homedir(), tmpdir(), '/tmp', '/var/tmp', userCache()]);
  const mounts = readMounts(namespace.pid).filter(({ path }) => path !== base);
  const tree = new OverlayTree({ base, prefix, mounts, writable });
  const mountAll = (requests: readonly MountRequest[]): Promise<void> => {
    // One process mounts all of them, and leaves the machine's mtab alone.
    writeFileSync(join(prefix, base, 'fstab'), formatFstab(requests));
    return namespace.run(`cd ${shellWord(base)}\nmount -n -c -a -T fstab`);
  };
  await mountAll(tree.requests).catch((error: unknown) =>
    mountAll(readOnlyInstead(tree, namespace.pid, [folder, dataRoot], error)),
  );
  await mountAll([
    ...realPaths(systemSockets).map((path) => tree.bind(path, 'bind,ro')),
    ...shared.map((path) => tree.bind(path, 'rbind')),
    tree.bind(dataRoot, 'bind'),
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
  return missing.filter(({ path }) => existsSync(path)).map(({ path }) => tree.bind(path, 'bind,ro'));
}
