/** Writes a tar archive. */
import { createReadStream } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import tarStream, { type Pack } from 'tar-stream';

/** A text, or a file or directory tree on disk. `name` is its path in the archive. */
export type TarEntry = { readonly name: string } & ({ readonly text: string } | { readonly path: string });

/** Symbolic links are stored, never followed. Sockets and pipes have no contents, and are left out. */
export function tar(entries: readonly TarEntry[], nowMs: number): Readable {
  const pack = tarStream.pack();
  const output = new PassThrough();
  const addAll = async (): Promise<void> => {
    for (const entry of entries) {
      if ('path' in entry) await addTree(pack, entry.name, entry.path);
      else pack.entry({ name: entry.name, mtime: new Date(nowMs) }, entry.text);
    }
    pack.finalize();
  };
  Promise.all([addAll(), pipeline(pack, output)]).catch((error: Error) => output.destroy(error));
  return output;
}

async function addTree(pack: Pack, name: string, path: string): Promise<void> {
  const stats = await lstat(path);
  const header = { name, mode: stats.mode & 0o777, mtime: stats.mtime };
  if (stats.isSymbolicLink()) pack.entry({ ...header, type: 'symlink', linkname: await readlink(path) });
  else if (stats.isDirectory()) {
    pack.entry({ ...header, type: 'directory' });
    for (const child of (await readdir(path)).sort()) await addTree(pack, `${name}/${child}`, join(path, child));
  } else if (stats.isFile())
    await new Promise<void>((resolve, reject) => {
      const entry = pack.entry({ ...header, size: stats.size }, (error) => (error ? reject(error) : resolve()));
      createReadStream(path).on('error', reject).pipe(entry);
    });
}
