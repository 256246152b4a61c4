import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdtempSync, readdirSync, renameSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const root = join(import.meta.dirname, '../../..');

/** The PATH without the executables of the clone. */
export const userPath = process.env
  .PATH!.split(delimiter)
  .filter((directory) => !directory.includes('node_modules'))
  .join(delimiter);

/** Writes the package's tarball to `directory`. The test files of one run share the first that was packed. */
export function pack(directory: string): void {
  const shared = process.env.FAULTLINE_TEST_SHARED!;
  const packed = join(shared, 'packed');
  if (!existsSync(packed)) {
    const own = mkdtempSync(join(shared, 'packing-'));
    execFileSync('npm', ['pack', '--pack-destination', own], { cwd: root, stdio: 'pipe' });
    try {
      renameSync(own, packed);
    } catch (error) {
      // Another file was faster.
      if (!existsSync(packed)) throw error;
    }
  }
  for (const name of readdirSync(packed)) copyFileSync(join(packed, name), join(directory, name));
}
