// Not execa: this runs in a container without node_modules.
import { execFile } from 'node:child_process';
import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Remains } from '../../../../nemesis/cluster.ts';

const run = promisify(execFile);

const image = '/var/lib/node-disk.img';
/** Larger than any run needs, since a disk that filled up by itself would look like a bug. The file is sparse. */
const size = '16G';
const journalMegabytes = 32;
/** Commit the journal as rarely as possible, so that only explicitly synced data is durable. */
const options = 'commit=300,noauto_da_alloc,noinit_itable';
/** Other containers race for the same free loop device. */
const maxMountAttempts = 20;
/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: stops all writes to the disk, including the journal. */
const shutDown = 'my $flags = pack("L", 2); open(ON, "<", $ARGV[0]) and ioctl(ON, 0x8004587d, $flags) or die $!';

/** A dedicated file system (ext4 on a loop device) that can simulate power loss for any program. */
export class LoopDisk {
  readonly #path: string;

  private constructor(path: string) {
    this.#path = path;
  }

  /** Returns undefined if the engine does not allow mounts in a container. */
  static async mount(path: string): Promise<LoopDisk | undefined> {
    try {
      mkdirSync(path, { recursive: true });
      await run('truncate', ['--size', size, image]);
      await run('mkfs.ext4', ['-q', '-J', `size=${journalMegabytes}`, image]);
      await attach(path);
      return new LoopDisk(path);
    } catch (error) {
      process.stderr.write(
        `power loss and full disks are unavailable on this host: ${(error as Error).message.trim()}\n`,
      );
      return undefined;
    }
  }

  /** Allocates all free space. Rejects if any remains. */
  async fill(): Promise<void> {
    const { bfree, bsize } = statfsSync(this.#path);
    // fallocate allocates as much as it can before failing.
    await run('fallocate', ['--length', String(bfree * bsize), this.#ballast]).catch(() => undefined);
    if (this.leftBytes > 0) throw new Error(`${this.leftBytes} bytes of the disk are still free`);
  }

  /** Excludes the blocks reserved for root (statfs(2), f_bavail). */
  get leftBytes(): number {
    const { bavail, bsize } = statfsSync(this.#path);
    return bavail * bsize;
  }

  free(): void {
    rmSync(this.#ballast, { force: true });
  }

  get #ballast(): string {
    return join(this.#path, '.ballast');
  }

  /** No file on this disk may be open. */
  async losePower(): Promise<Remains> {
    const unsynced = join(this.#path, '.power-unsynced');
    writeFileSync(unsynced, '');
    await run('perl', ['-e', shutDown, this.#path]);
    await run('umount', [this.#path]);
    await attach(this.#path);
    return { synced: existsSync(this.#mark), unsynced: existsSync(unsynced) };
  }

  async sync(): Promise<void> {
    await run('sync', ['--file-system', this.#path]);
  }

  /**
   * Writes and syncs a marker that must survive a power loss. Call it after each wipe, while the node is down, and
   * never later: on ext4 every sync commits the journal, including the node's unsynced renames and deletions.
   */
  mark(): void {
    for (const path of [this.#mark, this.#path]) {
      const file = openSync(path, path === this.#mark ? 'w' : 'r');
      fsyncSync(file);
      closeSync(file);
    }
  }

  get #mark(): string {
    return join(this.#path, '.power-synced');
  }
}

async function attach(path: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const device = (await run('losetup', ['--find'])).stdout.trim();
    try {
      if (!existsSync(device)) await run('mknod', [device, 'b', '7', device.replace('/dev/loop', '')]);
      await run('mount', ['-o', `loop=${device},${options}`, image, path]);
      return;
    } catch (error) {
      if (attempt === maxMountAttempts) throw error;
    }
  }
}
