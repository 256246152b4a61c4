/** Random calls on a few files, as lines for `calls.py`, and the tree that they leave. */

import fs from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { nightlyOr } from '../../../support/nightly.ts';

export function treeOf(directory: string, prefix = ''): Record<string, string> {
  const tree: Record<string, string> = {};
  for (const entry of fs.readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    const name = prefix + entry.name;
    if (entry.isDirectory()) Object.assign(tree, { [name]: '/' }, treeOf(path, `${name}/`));
    else tree[name] = entry.isFile() ? fs.readFileSync(path, 'latin1') : `-> ${fs.readlinkSync(path)}`;
  }
  return tree;
}

export const path = fc.constantFrom('a', 'b', 'd', 'e', 'd/a', 'd/e', 'e/a').map((name) => `'${name}'`);
export const call = fc
  .tuple(path, path, fc.nat(1500), fc.constantFrom(...'uvwxyz'))
  .chain(([one, other, size, letter]) =>
    fc.constantFrom(
      `os.write(file(${one}, os.O_APPEND), b'${letter}' * ${size})`,
      `os.write(file(${one}, os.O_TRUNC), b'${letter}' * ${size})`,
      `os.pwrite(file(${one}), b'${letter}' * 700, ${size})`,
      `os.writev(file(${one}), [b'${letter}' * ${size}, b'!'])`,
      `os.truncate(${one}, ${size})`,
      `os.posix_fallocate(file(${one}), 0, ${size + 1})`,
      `libc.fallocate(file(${one}), 3, ctypes.c_long(100), ctypes.c_long(${size}))`,
      `os.copy_file_range(file(${one}), file(${other}), 900, 0, ${size})`,
      `os.sendfile(file(${one}), file(${other}), 0, ${size})`,
      `os.rename(${one}, ${other})`,
      `libc.renameat2(-100, b${one}, -100, b${other}, 2)`,
      `os.link(${one}, ${other})`,
      `os.symlink('/dev/null', ${one})`,
      `os.unlink(${one})`,
      `os.mkdir(${one})`,
      `os.rmdir(${one})`,
    ),
  );
export const callsOf = (one: fc.Arbitrary<string>) => fc.array(one, { minLength: 25, maxLength: 40 });
export const runs = { seed: 1, numRuns: Number(process.env.FAULTLINE_SWEEP ?? nightlyOr(25, 6)), endOnFailure: true };
