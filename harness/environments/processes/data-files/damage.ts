/** Chooses and changes the bytes of one file. */
import type { FileHandle } from 'node:fs/promises';
import type { RandomSource } from '../../../../nemesis/random.ts';
import { readRange } from './file-tree.ts';
import type { Extent } from './live-data.ts';

const windowBytes = 32;

export interface Flip {
  readonly offset: number;
  /** The damaged byte and those before it, which identify it later. */
  readonly context: Buffer;
}

/** The rest of an extent from a random position. Favors the end, where a log has the records that are still current. */
function drawPosition(extents: readonly Extent[], random: RandomSource): Extent {
  const total = extents.reduce((sum, { start, end }) => sum + end - start, 0);
  let index = Math.floor(total * Math.cbrt(random()));
  for (const { start, end } of extents) {
    if (start + index < end) return { start: start + index, end };
    index -= end - start;
  }
  return extents.at(-1)!;
}

/**
 * Skips zeros, which may be unused space. Prefers the last digit of a number: the record then still parses, so that only
 * a checksum reveals the damage.
 */
async function drawByte(file: FileHandle, extents: readonly Extent[], random: RandomSource): Promise<number> {
  const { start, end } = drawPosition(extents, random);
  const bytes = await readRange(file, start, end);
  const first = Math.max(0, bytes.findIndex(Boolean));
  const digit = bytes.toString('latin1', first, first + windowBytes).search(/\d\D/);
  return start + first + Math.max(0, digit);
}

const contextOf = (file: FileHandle, offset: number): Promise<Buffer> =>
  readRange(file, Math.max(0, offset - windowBytes), offset + 1);

async function flipLowestBit(file: FileHandle, offset: number): Promise<void> {
  const [byte] = await readRange(file, offset, offset + 1);
  await file.write(Buffer.of(byte! ^ 1), 0, 1, offset);
}

/** Flips one bit in each of up to `count` bytes. */
export async function flipBits(
  file: FileHandle,
  extents: readonly Extent[],
  count: number,
  random: RandomSource,
): Promise<Flip[]> {
  const offsets = new Set<number>();
  for (let drawn = 0; drawn < count; drawn++) offsets.add(await drawByte(file, extents, random));
  const flips: Flip[] = [];
  for (const offset of [...offsets].sort((a, b) => a - b)) {
    await flipLowestBit(file, offset);
    flips.push({ offset, context: await contextOf(file, offset) });
  }
  return flips;
}

/** Leaves alone the bytes that the node has since overwritten. */
export async function undoFlips(file: FileHandle, flips: readonly Flip[]): Promise<void> {
  for (const { offset, context } of flips.toReversed())
    if (context.equals(await contextOf(file, offset))) await flipLowestBit(file, offset);
}

/** Resolves to the bytes that were cut off. */
export async function truncateWithin(
  file: FileHandle,
  extents: readonly Extent[],
  random: RandomSource,
): Promise<Extent> {
  const { size } = await file.stat();
  const { start } = drawPosition(extents, random);
  await file.truncate(start);
  return { start, end: size };
}
