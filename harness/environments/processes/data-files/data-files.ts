/** Damages and restores the data of one node, whose format is unknown. Runs on the node's host. */

import { join } from 'node:path';
import type { Damage, DamagedFile } from '../../../../nemesis/cluster.ts';
import { stream } from '../../../../nemesis/random.ts';
import { defined } from '../../../support/defined.ts';
import { type Modes, relockTree, removeTree, unlockTree } from '../../../support/locked-files.ts';
import { type Flip, flipBits, truncateWithin, undoFlips } from './damage.ts';
import { copyEntries, type Entry, editFile, entriesBelow, filesAmong, removeEntries } from './file-tree.ts';
import { type Extent, hasChanges, type Scan, scanData, survivingExtents } from './live-data.ts';

const maxDamagedFiles = 8;

export interface NodeFiles {
  /** What the files contain now is not live data. */
  markBaseline(): Promise<void>;
  /** Selects the data written since the baseline for the next damage. False if there is none. */
  markLiveData(): Promise<boolean>;
  /** Whether the node has written since the last call, or since `markLiveData`. */
  hasWrittenMore(): Promise<boolean>;
  /** Kills the node, as do the following methods. */
  damageFiles(damage: Damage): Promise<DamagedFile[]>;
  /** Returns to the state before the last damage, which discards all later writes. */
  rollBackFiles(): Promise<void>;
  /** Flips back the bits that are still in place, which discards no write. */
  unflipFiles(): Promise<void>;
}

export interface DataFilesOptions {
  readonly directory: string;
  readonly backupDirectory: string;
  /** Kills the node, keeps it down during `act`, and then makes the files survive a power loss. */
  whileDown<T>(act: () => Promise<T>): Promise<T>;
}

interface Backup {
  readonly entries: readonly Entry[];
  /** The copies are unlocked. */
  readonly modes: Modes;
  readonly flips: Map<string, readonly Flip[]>;
}

export class DataFiles implements NodeFiles {
  readonly #options: DataFilesOptions;
  #baseline: Scan = new Map();
  #marked: Scan = new Map();
  #latest: Scan = new Map();
  #flips = new Map<string, readonly Flip[]>();
  #backup: Backup | undefined;

  constructor(options: DataFilesOptions) {
    this.#options = options;
  }

  async markBaseline(): Promise<void> {
    this.#baseline = await scanData(this.#options.directory);
  }

  async markLiveData(): Promise<boolean> {
    this.#marked = await scanData(this.#options.directory, this.#baseline);
    this.#latest = this.#marked;
    return hasChanges(this.#marked);
  }

  async hasWrittenMore(): Promise<boolean> {
    this.#latest = await scanData(this.#options.directory, this.#latest);
    return hasChanges(this.#latest);
  }

  damageFiles(damage: Damage): Promise<DamagedFile[]> {
    const { directory, backupDirectory } = this.#options;
    return this.#whileUnlocked(async (modes) => {
      const entries = await entriesBelow(directory);
      removeTree(backupDirectory);
      await copyEntries(entries, directory, backupDirectory);
      this.#backup = { entries, modes, flips: new Map(this.#flips) };
      if (damage.how !== 'wipe') return this.#edit(damage);
      await removeEntries(directory);
      this.#flips.clear();
      return filesAmong(entries).map(({ path, stats }) => ({ path, offsets: [0], bytes: stats.size }));
    });
  }

  rollBackFiles(): Promise<void> {
    const { directory, backupDirectory } = this.#options;
    return this.#whileUnlocked(async (modes) => {
      const backup = defined(this.#backup, 'files are backed up before they are damaged');
      const { entries, flips, modes: earlierModes } = backup;
      await removeEntries(directory);
      await copyEntries(entries, backupDirectory, directory);
      for (const { path } of entries) modes.delete(path);
      for (const [path, mode] of earlierModes) modes.set(path, mode);
      this.#flips = flips;
    });
  }

  unflipFiles(): Promise<void> {
    const { directory } = this.#options;
    return this.#whileUnlocked(async () => {
      for (const { path } of filesAmong(await entriesBelow(directory))) {
        const flips = this.#flips.get(path);
        if (flips !== undefined) await editFile(join(directory, path), (file) => undoFlips(file, flips));
      }
      this.#flips.clear();
    });
  }

  /** `act` may change the modes that the files get afterwards. */
  #whileUnlocked<T>(act: (modes: Map<string, number>) => Promise<T>): Promise<T> {
    const { directory, whileDown } = this.#options;
    return whileDown(() => {
      const modes = new Map(unlockTree(directory));
      return act(modes).finally(() => relockTree(directory, modes));
    });
  }

  async #edit({ how, bits, seed }: Damage): Promise<DamagedFile[]> {
    const damaged: DamagedFile[] = [];
    for (const [path, extents] of (await this.#targets()).slice(0, maxDamagedFiles)) {
      const random = stream(seed, path);
      const target = join(this.#options.directory, path);
      if (how === 'truncate') {
        const { start, end } = await editFile(target, (file) => truncateWithin(file, extents, random));
        damaged.push({ path, offsets: [start], bytes: end - start });
      } else {
        const flips = await editFile(target, (file) => flipBits(file, extents, bits, random));
        this.#flips.set(path, [...(this.#flips.get(path) ?? []), ...flips]);
        damaged.push({ path, offsets: flips.map(({ offset }) => offset), bytes: flips.length });
      }
    }
    return damaged;
  }

  /** Spares what the node wrote after the mark, because damage to the last write looks like a torn write. */
  async #targets(): Promise<[path: string, extents: readonly Extent[]][]> {
    const now = await scanData(this.#options.directory, this.#marked);
    const surviving = new Map<string, readonly Extent[]>();
    const rewritten = new Map<string, readonly Extent[]>();
    for (const [path, file] of now) {
      const marked = this.#marked.get(path);
      if (marked === undefined || marked.changed.length === 0) continue;
      const extents = survivingExtents(marked, file);
      if (extents.length > 0) surviving.set(path, extents);
      else if (file.changed.length > 0) rewritten.set(path, firstHalf(file.changed));
    }
    // A program that rewrites all its data every time has no older bytes.
    return [...(surviving.size > 0 ? surviving : rewritten)];
  }
}

function firstHalf(extents: readonly Extent[]): Extent[] {
  const middle = Math.ceil((extents[0]!.start + extents.at(-1)!.end) / 2);
  return extents.filter(({ start }) => start < middle).map(({ start, end }) => ({ start, end: Math.min(end, middle) }));
}
