/** Freeing a shorter column takes longer than collecting it. */
const minFreedLength = 1024;

/**
 * Grows a column to `length` words, padded with zeros. The old memory is freed immediately rather than by the garbage
 * collector, so the old column must not be used again.
 */
export function growColumn(column: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
  // Node 20 lacks `transfer`.
  if (column.length >= minFreedLength && column.buffer.transfer !== undefined)
    return new Int32Array(column.buffer.transfer(4 * length));
  const copy = new Int32Array(length);
  copy.set(column.subarray(0, length));
  return copy;
}

/** Frees the memory of a column immediately. */
export function freeColumn(column: Int32Array<ArrayBuffer>): void {
  if (column.length >= minFreedLength) column.buffer.transfer?.(0);
}
