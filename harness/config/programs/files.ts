/** Digests of single files, which are read again only when they may have changed. */
import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { now } from '../../support/host.ts';
import { attempt, isFile, statsOf } from '../../support/paths.ts';

/** Timestamps are coarse, so a file that was written this recently can change again and keep its timestamp. */
const timestampResolutionMs = 1000;

/** Equal for a file or directory that has not been written. Undefined if that cannot be relied on yet. */
function stampOf(path: string): string | undefined {
  const stats = statsOf(path);
  if (stats === undefined) return 'missing';
  const { ino, size, mtimeMs, ctimeMs } = stats;
  return Math.abs(now().getTime() - ctimeMs) < timestampResolutionMs
    ? undefined
    : `${ino} ${size} ${mtimeMs} ${ctimeMs}`;
}

/** Remembers a function of a file's contents. */
export function perFile<Value>(compute: (path: string) => Value): (path: string) => Value {
  const known = new Map<string, { readonly stamp: string | undefined; readonly value: Value }>();
  return (path) => {
    const stamp = stampOf(path);
    if (stamp === undefined || known.get(path)?.stamp !== stamp) known.set(path, { stamp, value: compute(path) });
    return known.get(path)!.value;
  };
}

const chunk = Buffer.allocUnsafeSlow(2 ** 20);

/** Line endings of text, and the directory of the interpreter after `#!`, make no difference. */
export const digestOfFile = perFile((path) => (isFile(path) && attempt(() => hashed(path))) || 'missing');

function hashed(path: string): string {
  const file = openSync(path, 'r');
  const hash = createHash('sha256');
  try {
    let length = readSync(file, chunk);
    if (chunk.subarray(0, length).includes(0)) {
      for (; length > 0; length = readSync(file, chunk)) hash.update(chunk.subarray(0, length));
    } else {
      let text = chunk.toString('latin1', 0, length).replace(/^#! *\S*\/(env +)?/, '#!');
      for (; length > 0; text += chunk.toString('latin1', 0, length)) {
        const end = text.endsWith('\r') ? -1 : text.length;
        hash.update(text.slice(0, end).replaceAll('\r\n', '\n'), 'latin1');
        text = text.slice(end);
        length = readSync(file, chunk);
      }
    }
    return hash.digest('hex').slice(0, 16);
  } finally {
    closeSync(file);
  }
}
