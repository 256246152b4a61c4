/** Records which nodes read and change each file. See `native/uses.c`. */

import { constants } from 'node:fs';
import type { NodeName } from '../../../nemesis/cluster.ts';
import { raw, withoutDeleted } from './disk/inodes.ts';
import type { CallFilter, TraceEvent } from './protocol.ts';
import { type CallName, calls } from './system-calls.ts';
import type { Interceptor, Tracer } from './tracer.ts';

/** `enum use` of `native/tracer.h`. */
const use = { reads: 1, changes: 2, maps: 4, ofDirectory: 8, makes: 16 };
const MAP_ANONYMOUS = 0x20;

const always = (...names: CallName[]): CallFilter[] => names.map((name) => ({ name, call: calls[name] }));

/** inotify reports none of these as a use of the file. */
const commonCalls: readonly CallFilter[] = [
  ...always('rename', 'renameat', 'renameat2', 'link', 'linkat', 'symlink', 'symlinkat', 'mkdir', 'mkdirat'),
  ...always('getdents64', 'sendfile', 'splice', 'copy_file_range'),
  { name: 'mmap', call: calls.mmap, when: [{ argument: 3, mask: MAP_ANONYMOUS, values: [0] }] },
];
const callsWithInotify = [...commonCalls, ...always('open', 'openat', 'openat2', 'creat')];
const callsWithoutInotify: readonly CallFilter[] = [
  ...commonCalls,
  ...always('read', 'readv', 'pread64', 'preadv', 'preadv2', 'write', 'writev', 'pwrite64', 'pwritev', 'pwritev2'),
  { name: 'open', call: calls.open, when: [{ argument: 1, mask: constants.O_CREAT }] },
  { name: 'openat', call: calls.openat, when: [{ argument: 2, mask: constants.O_CREAT }] },
];

interface Users {
  readonly readers: Set<NodeName>;
  readonly changers: Set<NodeName>;
}

/** One inode, under all its names. */
interface UsedFile {
  /** Since the load began. A mapping is used without calls, so it counts from whenever it was made. */
  users: Users;
  readonly mappers: Users;
  wasEverRead: boolean;
}

export interface SharedFile {
  readonly path: string;
  readonly changer: NodeName;
  readonly reader: NodeName;
}

export interface FileUsesOptions {
  /** The directories that the harness has made for the nodes. */
  readonly directories: readonly string[];
  /**
   * Otherwise each read and write stops the node, also on a socket. But inotify cannot distinguish the nodes' reads from
   * those with which a traced disk saves what a write destroys.
   */
  readonly usesInotify: boolean;
  isIgnored(path: string): boolean;
}

const copyOf = (users?: Users): Users => ({ readers: new Set(users?.readers), changers: new Set(users?.changers) });

export class FileUses {
  readonly #options: FileUsesOptions;
  readonly #byInode = new Map<string, UsedFile>();
  readonly #byPath = new Map<string, Set<UsedFile>>();
  /** Only their listings carry data. Runtimes list other directories, such as the project's, to find modules. */
  readonly #newDirectories: Set<string>;
  readonly #tracers = new Map<NodeName, Tracer>();
  /** By the two nodes. */
  readonly #shared = new Map<string, SharedFile>();
  #hasLoadBegun = false;

  constructor(options: FileUsesOptions) {
    this.#options = options;
    this.#newDirectories = new Set(options.directories);
  }

  interceptorOf(node: NodeName): Interceptor {
    return {
      rules: [],
      watchedCalls: this.#options.usesInotify ? callsWithInotify : callsWithoutInotify,
      onStart: (tracer) => {
        this.#tracers.set(node, tracer);
        this.#watch(tracer);
      },
      onUse: (event) => this.#record(node, event),
    };
  }

  /** Resolves once the uses so far are recorded. */
  async flush(): Promise<void> {
    await Promise.all(Array.from(this.#tracers.values(), (tracer) => tracer.readClocks()));
  }

  async beginLoad(): Promise<void> {
    await this.flush();
    this.#hasLoadBegun = true;
    for (const [path, files] of this.#byPath)
      for (const file of files) {
        file.users = copyOf(file.mappers);
        this.#findSharing(file, path);
      }
    // The tracers report each use once, so they must forget the earlier ones.
    for (const tracer of this.#tracers.values()) this.#watch(tracer);
    await this.flush();
  }

  /** For each pair of nodes, the first file that one has changed and the other has read during the load. */
  get shared(): SharedFile[] {
    return [...this.#shared.values()];
  }

  /** Another node that has read or changed a file with this path during the load. */
  otherUserOf(path: string, node: NodeName): NodeName | undefined {
    return this.#filesAt(path)
      .flatMap(({ users }) => [...users.changers, ...users.readers])
      .find((user) => user !== node);
  }

  /** Whether any node has read a file with this path, also before the load or under another name. */
  wasRead(path: string): boolean {
    return this.#filesAt(path).some(({ wasEverRead }) => wasEverRead);
  }

  #watch(tracer: Tracer): void {
    tracer.send('watch-uses', 0, [Number(this.#options.usesInotify)]);
  }

  #filesAt(path: string): UsedFile[] {
    return [...(this.#byPath.get(path) ?? [])];
  }

  #record(node: NodeName, event: TraceEvent): void {
    const { flags, inode, position: generation } = event;
    const path = raw(withoutDeleted(event.path)).toString();
    if (this.#options.isIgnored(path)) return;
    if (flags & use.makes) this.#newDirectories.add(path);
    if (flags & use.makes || (flags & use.ofDirectory && !this.#newDirectories.has(path))) return;
    const file = this.#fileOf(`${inode} ${generation}`, path);
    for (const { readers, changers } of flags & use.maps ? [file.users, file.mappers] : [file.users]) {
      if (flags & use.reads) readers.add(node);
      if (flags & use.changes) changers.add(node);
    }
    file.wasEverRead ||= (flags & use.reads) !== 0;
    if (this.#hasLoadBegun) this.#findSharing(file, path);
  }

  #fileOf(key: string, path: string): UsedFile {
    const file = this.#byInode.get(key) ?? { users: copyOf(), mappers: copyOf(), wasEverRead: false };
    this.#byInode.set(key, file);
    this.#byPath.set(path, (this.#byPath.get(path) ?? new Set()).add(file));
    return file;
  }

  #findSharing({ users }: UsedFile, path: string): void {
    for (const changer of users.changers)
      for (const reader of users.readers) {
        const pair = `${changer} ${reader}`;
        if (changer !== reader && !this.#shared.has(pair)) this.#shared.set(pair, { path, changer, reader });
      }
  }
}
