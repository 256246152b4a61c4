import { execFileSync } from 'node:child_process';
import { delimiter, join } from 'node:path';

const root = join(import.meta.dirname, '../../..');

/** The PATH without the executables of the clone. */
export const userPath = process.env
  .PATH!.split(delimiter)
  .filter((directory) => !directory.includes('node_modules'))
  .join(delimiter);

/** Writes the package's tarball to `directory`. */
export function pack(directory: string): void {
  execFileSync('npm', ['pack', '--pack-destination', directory], { cwd: root, stdio: 'pipe' });
}
