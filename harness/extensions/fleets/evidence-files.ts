/** The files of a run as JSON, within a size limit. */
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { z } from 'zod';
import { files } from '../../store/names.ts';

export interface Size {
  readonly compressed: number;
  readonly plain: number;
}

/** For one run, in bytes. Base64 adds a third to the compressed size. */
export const maxEvidence: Size = { compressed: 16 * 2 ** 20, plain: 256 * 2 ** 20 };
const maxFiles = 200;
/** A shorter end of a log is of no use. */
const minLogBytes = 1024;

/** Neither a path nor a hidden file. */
const plainName = /^[\w+,=][\w.+,=-]{0,99}$/;

export const packedFiles = z.object({
  files: z.array(z.object({ name: z.string().regex(plainName), gzip: z.string() })).max(maxFiles),
  /** See `RunRecord.leftOut`. */
  leftOut: z.array(z.string().max(300)).max(maxFiles),
});

export type PackedFiles = z.infer<typeof packedFiles>;

const ofPass: readonly string[] = [files.run, files.verdict, files.report];
const byPriority: readonly string[] = [...ofPass, files.schedule, files.history, files.observations];

/** Takes each file that still fits, in order of priority. The logs share what is left, and lose their beginnings. */
export async function packFiles(directory: string, isPass: boolean, limit: Size): Promise<PackedFiles> {
  const packed: PackedFiles = { files: [], leftOut: [] };
  const left = { ...limit };
  const entries = await entriesIn(directory);
  for (const [at, { name, size }] of entries.entries()) {
    const isLog = name.endsWith('.log');
    const shares = isLog ? entries.length - at : 1;
    const share = { compressed: Math.floor(left.compressed / shares), plain: Math.floor(left.plain / shares) };
    const isWanted = plainName.test(name) && packed.files.length < maxFiles && (!isPass || ofPass.includes(name));
    const end = isWanted && size !== undefined ? await endOf(join(directory, name), size, share, isLog) : undefined;
    if (end === undefined || end.length !== size) packed.leftOut.push(end ? `the beginning of ${name}` : name);
    if (end === undefined) continue;
    packed.files.push({ name, gzip: end.compressed.toString('base64') });
    left.compressed -= end.compressed.length;
    left.plain -= end.length;
  }
  return { ...packed, leftOut: packed.leftOut.slice(0, maxFiles) };
}

/** Logs come last, the smallest first, so that larger ones get the unused shares. Only regular files have a size. */
async function entriesIn(directory: string): Promise<{ name: string; size: number | undefined }[]> {
  const visible = (await readdir(directory, { withFileTypes: true })).filter(({ name }) => !name.startsWith('.'));
  const entries = await Promise.all(
    visible.map(async (entry) => ({
      name: entry.name,
      size: entry.isFile() ? (await stat(join(directory, entry.name))).size : undefined,
    })),
  );
  const rankOf = (name: string): number =>
    byPriority.includes(name) ? byPriority.indexOf(name) : byPriority.length + Number(name.endsWith('.log'));
  return entries.sort((a, b) => rankOf(a.name) - rankOf(b.name) || (a.size ?? 0) - (b.size ?? 0));
}

/** The whole file if it fits. Otherwise, if it may be cut, an end of it that fits. */
async function endOf(path: string, size: number, room: Size, mayCut: boolean) {
  const file = await open(path);
  try {
    const shortest = mayCut ? Math.min(size, minLogBytes) : size;
    for (let length = Math.min(size, room.plain); length >= shortest; ) {
      const { buffer } = await file.read(Buffer.alloc(length), 0, length, size - length);
      const compressed = await promisify(gzip)(buffer);
      if (compressed.length <= room.compressed) return { length, compressed };
      length = Math.min(length - 1, Math.floor((0.9 * length * room.compressed) / compressed.length));
    }
    return undefined;
  } finally {
    await file.close();
  }
}

/** The contents by file name. @throws if a file is corrupt, or the files exceed the limit */
export async function unpackFiles(packed: PackedFiles, limit: Size): Promise<Map<string, Buffer>> {
  const contents = new Map<string, Buffer>();
  const left = { ...limit };
  for (const { name, gzip } of packed.files) {
    const tooLarge = `expected at most ${limit.compressed} bytes compressed and ${limit.plain} uncompressed, found more at ${name}`;
    left.compressed -= Buffer.byteLength(gzip, 'base64');
    if (left.compressed < 0) throw new Error(tooLarge);
    const content = await promisify(gunzip)(Buffer.from(gzip, 'base64'), { maxOutputLength: left.plain + 1 }).catch(
      (error: Error) => {
        throw new Error(error instanceof RangeError ? tooLarge : `${name}: ${error.message}`);
      },
    );
    left.plain -= content.length;
    if (left.plain < 0) throw new Error(tooLarge);
    contents.set(name, content);
  }
  return contents;
}
