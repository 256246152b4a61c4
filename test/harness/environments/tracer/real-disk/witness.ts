/** Searches the choices of the model for a power loss that leaves a given tree. */
import { posix } from 'node:path';
import { type Content, sectorBytes } from '../../../../../harness/environments/cluster/durability.ts';
import {
  type FileChange,
  rebuild,
  type Survival,
  upTo,
} from '../../../../../harness/environments/tracer/disk/file-changes.ts';
import { type Inode, readRange, statsOf } from '../../../../../harness/environments/tracer/disk/inodes.ts';
import type { PageCache } from '../../../../../harness/environments/tracer/disk/page-cache.ts';
import type { Outcome } from '../../../../../harness/environments/tracer/disk/unsynced-changes.ts';
import type { Tree } from './loop-disk.ts';

export function findOutcome(cache: PageCache, real: Tree): Outcome | undefined {
  const { committed, journal: later, files } = cache.unsynced;
  for (const journal of [committed, ...later]) {
    const names = namesAt(cache, journal);
    const survivals = new Map<Inode, Survival>();
    const fits = ([path, inode]: [string, Inode]): boolean => {
      const wanted = real.get(path);
      if (typeof wanted !== 'string' || inode.kind !== 'file') return wanted === null && inode.kind === 'directory';
      const survival = findSurvival(inode, files.get(inode) ?? [], journal, Buffer.from(wanted, 'latin1'));
      if (survival !== undefined) survivals.set(inode, survival);
      return survival !== undefined;
    };
    if (names.size === real.size && [...names].every(fits))
      return { journal, survivalOf: (file) => survivals.get(file) ?? upTo(0) };
  }
  return undefined;
}

function namesAt({ inodes, unsynced }: PageCache, journal: number): Map<string, Inode> {
  const directories = new Map<Inode, Map<string, Inode | undefined>>();
  const entriesOf = (directory: Inode) =>
    directories.get(directory) ?? directories.set(directory, new Map()).get(directory)!;
  for (const { path } of inodes.list())
    entriesOf(inodes.at(posix.dirname(path))!).set(posix.basename(path), inodes.at(path));
  for (const { entries } of unsynced.entries.filter(({ order }) => order > journal).reverse())
    for (const [directory, name, before] of entries) entriesOf(directory).set(name, before);
  const below = (directory: Inode, prefix: string): [string, Inode][] =>
    [...entriesOf(directory)].flatMap(([name, inode]) =>
      inode === undefined ? [] : [[prefix + name, inode], ...below(inode, `${prefix + name}/`)],
    );
  return new Map(below(inodes.at(inodes.root)!, ''));
}

/** Takes for each sector the latest version that fits, or else the earliest one. */
function findSurvival(
  file: Inode,
  changes: readonly FileChange[],
  journal: number,
  wanted: Buffer,
): Survival | undefined {
  const cached = readRange(file, 0, statsOf(file).size);
  const leftBy = (survival: Survival): Buffer => {
    const content = new MemoryFile(cached);
    rebuild(content, changes, journal, survival);
    return content.bytes;
  };
  const maxSize = wanted.length;
  const sectorOf = (bytes: Buffer, at: number): Buffer => bytes.subarray(at, at + sectorBytes);
  const choices = ([undefined, 'allocated'] as const).flatMap((zeroTail) => {
    const versions = [0, ...changes.map(({ order }) => order)].map((order) => ({
      order,
      bytes: Buffer.concat([leftBy({ ...upTo(order), maxSize, zeroTail })], maxSize),
    }));
    return [versions.toReversed(), versions].map((preferred) => ({
      latestAt: (at: number) =>
        preferred.find(({ bytes }) => sectorOf(bytes, at).equals(sectorOf(wanted, at)))?.order ?? 0,
      maxSize,
      zeroTail,
    }));
  });
  return choices.find((survival) => leftBy(survival).equals(wanted));
}

class MemoryFile implements Content {
  bytes: Buffer;

  constructor(bytes: Buffer) {
    this.bytes = Buffer.from(bytes);
  }

  get size(): number {
    return this.bytes.length;
  }

  slice(start: number, end: number): Buffer {
    return Buffer.from(this.bytes.subarray(start, end));
  }

  write(bytes: Uint8Array, position: number): void {
    if (bytes.length === 0) return;
    if (position + bytes.length > this.size) this.truncate(position + bytes.length);
    this.bytes.set(bytes, position);
  }

  truncate(size: number): void {
    this.bytes = Buffer.concat([this.bytes], size);
  }
}
