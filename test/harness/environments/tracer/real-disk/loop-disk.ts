/** A real file system on a loop device. The process must have a mount namespace of its own, which cleans up after it. */
import fs from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';

export type FileSystem = 'ext4' | 'xfs';

/** By path: the contents of a file in Latin-1, or null for a directory. */
export type Tree = Map<string, string | null>;

export function treeOf(directory: string): Tree {
  const entries = fs.readdirSync(directory, { recursive: true, withFileTypes: true });
  return new Map(
    entries.map((entry) => {
      const path = join(entry.parentPath, entry.name);
      return [path.slice(directory.length + 1), entry.isFile() ? fs.readFileSync(path, 'latin1') : null];
    }),
  );
}

export class LoopDisk {
  readonly root: string;
  readonly #type: FileSystem;
  readonly #work: string;
  #device = '';

  constructor(type: FileSystem, work: string) {
    this.#type = type;
    this.#work = work;
    this.root = join(work, 'disk');
    for (const name of ['disk', 'after']) fs.mkdirSync(join(work, name));
  }

  async format(): Promise<void> {
    const image = join(this.#work, 'image');
    if (this.#device !== '') await execa('umount', [this.root]);
    fs.rmSync(image, { force: true });
    fs.writeFileSync(image, '');
    fs.truncateSync(image, 320 * 2 ** 20);
    // Otherwise ext4 writes its inode tables in the background.
    const options = this.#type === 'ext4' ? ['-b', '4096', '-N', '4096', '-E', 'lazy_itable_init=0'] : [];
    await execa(`mkfs.${this.#type}`, ['-q', ...options, image]);
    await execa('mount', ['-o', 'loop', image, this.root]);
    this.#device = basename((await execa('findmnt', ['-no', 'SOURCE', this.root])).stdout);
  }

  /** Recovers a copy of the image, which has what a power loss would now leave. */
  async readAfterPowerLoss(directory: string): Promise<Tree> {
    const [image, copy, after] = ['image', 'copy', 'after'].map((name) => join(this.#work, name));
    // A copy is a state of the disk only if nothing is written meanwhile.
    for (let before = this.#requests(); ; before = this.#requests()) {
      await (before === undefined ? sleep(1) : execa('cp', ['--sparse=always', image!, copy!]));
      if (before !== undefined && before === this.#requests()) break;
    }
    await execa('mount', ['-o', this.#type === 'xfs' ? 'loop,nouuid' : 'loop', copy!, after!]);
    try {
      return treeOf(join(after!, directory));
    } finally {
      await execa('umount', [after!]);
      fs.rmSync(copy!);
    }
  }

  /** The numbers of completed writes and discards, or undefined while a request is in flight. */
  #requests(): string | undefined {
    const fields = fs.readFileSync(`/sys/block/${this.#device}/stat`, 'utf8').trim().split(/ +/);
    return fields[8] === '0' ? `${fields[4]} ${fields[11]}` : undefined;
  }
}
