/** A copy of a directory in memory. It sets the files' times to zero, so that a restore rewrites only what has changed. */
import fs, { type Stats } from 'node:fs';

interface Entry {
  readonly stats: Stats;
  /** A file's data without its trailing zeros, or a link's target. */
  readonly bytes: Buffer | undefined;
  ino: number;
}

const zeros = Buffer.alloc(8192);

/** In the order of names, with each directory before its entries. The caller may remove a directory that it receives. */
export function* entriesBelow(directory: string): Generator<readonly [path: string, stats: Stats]> {
  for (const name of fs.readdirSync(directory).sort()) {
    const path = `${directory}/${name}`;
    const stats = fs.lstatSync(path);
    yield [path, stats];
    if (stats.isDirectory() && fs.existsSync(path)) yield* entriesBelow(path);
  }
}

export function emptyDirectory(directory: string): void {
  for (const name of fs.readdirSync(directory)) fs.rmSync(`${directory}/${name}`, { recursive: true });
}

function readSparse(path: string): Buffer {
  const bytes = fs.readFileSync(path);
  let end = bytes.length;
  while (end >= zeros.length && zeros.equals(bytes.subarray(end - zeros.length, end))) end -= zeros.length;
  return Buffer.from(bytes.subarray(0, end));
}

export class DirectorySnapshot {
  readonly #directory: string;
  readonly #entries = new Map<string, Entry>();

  constructor(directory: string) {
    this.#directory = directory;
    for (const [path, stats] of entriesBelow(directory)) {
      const bytes = stats.isFile()
        ? readSparse(path)
        : stats.isSymbolicLink()
          ? fs.readlinkSync(path, 'buffer')
          : undefined;
      if (bytes !== undefined || stats.isDirectory()) this.#entries.set(path, { stats, bytes, ino: stats.ino });
      fs.lutimesSync(path, 0, 0);
    }
  }

  restore(): void {
    const missing = new Map(this.#entries);
    for (const [path, stats] of entriesBelow(this.#directory)) {
      const saved = missing.get(path);
      const isKept =
        saved?.ino === stats.ino && saved.stats.mode === stats.mode && (stats.isDirectory() || stats.mtimeMs === 0);
      if (isKept) missing.delete(path);
      else fs.rmSync(path, { recursive: true });
    }
    for (const [path, entry] of missing) entry.ino = create(path, entry);
  }
}

function create(path: string, { stats, bytes }: Entry): number {
  const { mode, size, uid, gid } = stats;
  if (bytes === undefined) fs.mkdirSync(path, mode);
  else if (stats.isSymbolicLink()) fs.symlinkSync(bytes, path);
  else {
    fs.writeFileSync(path, bytes, { mode, flag: 'wx' });
    if (bytes.length < size) fs.truncateSync(path, size);
  }
  fs.lchownSync(path, uid, gid);
  fs.lutimesSync(path, 0, 0);
  return fs.lstatSync(path).ino;
}
