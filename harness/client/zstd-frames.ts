/** Splits Zstandard data into its frames (RFC 8878, section 3.1). */
const frameMagic = 0xfd2fb528;
/** Without its last four bits, which may have any value. */
const skippableMagic = 0x184d2a5;
const runLengthBlock = 1;

/** @throws Error if a frame is incomplete */
export function* zstdFrames(bytes: Buffer): Generator<Buffer> {
  for (let rest = bytes; rest.length > 0; ) {
    const length = frameLength(rest);
    if (length > rest.length) throw new Error('a frame is incomplete');
    yield rest.subarray(0, length);
    rest = rest.subarray(length);
  }
}

function frameLength(bytes: Buffer): number {
  if (bytes.length < 8) return Number.POSITIVE_INFINITY;
  const magic = bytes.readUInt32LE(0);
  if (magic >>> 4 === skippableMagic) return 8 + bytes.readUInt32LE(4);
  if (magic !== frameMagic) throw new Error('it is not a Zstandard frame');
  const descriptor = bytes.readUInt8(4);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3]!;
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6]!;
  const checksumBytes = descriptor & 4 ? 4 : 0;
  for (let at = 5 + windowBytes + dictionaryBytes + sizeBytes; at + 3 <= bytes.length; ) {
    const header = bytes.readUIntLE(at, 3);
    at += 3 + (((header >> 1) & 3) === runLengthBlock ? 1 : header >> 3);
    const isLast = (header & 1) === 1;
    if (isLast) return at + checksumBytes;
  }
  return Number.POSITIVE_INFINITY;
}
