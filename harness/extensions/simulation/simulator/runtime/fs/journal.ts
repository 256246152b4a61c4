/** Applies changes to the cache of a volume, and to its disk once the model of durability says so. */
import {
  applyChange,
  type DataChange,
  type EntryChange,
  PendingChanges,
  sectorBytes,
} from '../../../../../environments/cluster/durability.ts';
import type { Random } from '../../../../../support/random.ts';
import type { Simulation } from '../../core/simulation.ts';
import { toHostPath } from './host-files.ts';
import type { Directory, Inode, RegularFile } from './inodes.ts';

/** Sets a name, or removes it. */
export type Entry = readonly [directory: Directory, name: string, inode: Inode | undefined];

interface Entries extends EntryChange<Inode> {
  readonly entries: readonly Entry[];
}

const contentOf = (file: Inode) => (file as RegularFile).durable;

export class Journal {
  /** Where the volume may differ from the host's files: these paths, and everything below them. */
  readonly changedPaths = new Set(['/faultline']);
  readonly #pending: PendingChanges<Inode, Entries, DataChange>;

  constructor(simulation: Simulation) {
    this.#pending = new PendingChanges({
      nowMs: () => simulation.nowMs(),
      persistEntries({ entries }) {
        for (const [directory, name, inode] of entries) directory.setDurable(name, inode);
      },
      persistData: (file, change) => applyChange(contentOf(file), change),
      sectorsOf: ({ size }) => Array.from({ length: Math.ceil(size / sectorBytes) }, (_, at) => at * sectorBytes),
    });
  }

  /** Identifies the latest change, for `sync`. */
  get order(): number {
    return this.#pending.order;
  }

  /** Changes entries atomically. */
  setEntries(...entries: Entry[]): void {
    const inodes = entries.flatMap(([directory, name, inode]) => [directory.get(name) ?? [], inode ?? []].flat());
    for (const [directory, name, inode] of entries) {
      directory.set(name, inode);
      if (directory.lower !== undefined) this.changedPaths.add(toHostPath(directory.pathOf(name)));
    }
    this.#pending.addEntries({ entries, inodes });
  }

  /** Writes, or without `bytes` truncates. */
  setData(file: RegularFile, position: number, bytes?: Uint8Array): void {
    if (file.lower?.path !== undefined) this.changedPaths.add(file.lower.path);
    if (bytes === undefined) file.cached.truncate(position);
    else file.cached.write(bytes, position);
    this.#pending.addData(file, { position, bytes: bytes && new Uint8Array(bytes) });
  }

  sync(inode: Inode, order: number): void {
    this.#pending.sync(inode, order);
  }

  /** Persists a random part of the changes, and forgets the others. */
  persistSome(random: Random): void {
    this.#pending.writeBack();
    this.#pending.losePower(random, contentOf);
    this.discard();
  }

  /** Forgets all changes that are not durable. */
  discard(): void {
    for (const file of this.#pending.data.keys()) (file as RegularFile).dropCache();
    this.#pending.clear();
  }
}
