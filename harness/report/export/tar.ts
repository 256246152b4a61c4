import type { Readable } from 'node:stream';
import { pack } from 'tar-fs';

export interface TarContents {
  /** The name of the archive's only top-level directory. */
  readonly top: string;
  readonly directory: string;
  /** The files and trees in `directory` to include. */
  readonly names: readonly string[];
  /** Further files, by name. */
  readonly texts: readonly (readonly [name: string, text: string])[];
}

/** Symbolic links are stored, never followed. Sockets and pipes have no contents, and are left out. */
export const tar = ({ top, directory, names, texts }: TarContents): Readable =>
  pack(directory, {
    entries: [...names],
    strict: false,
    map: (header) => ({ ...header, name: `${top}/${header.name}`, mode: header.mode & 0o777, uid: 0, gid: 0 }),
    finalize: false,
    finish(archive) {
      for (const [name, text] of texts) archive.entry({ name: `${top}/${name}` }, text);
      archive.finalize();
    },
  });
