import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { configIn, defaultSystemFile } from '../../config/find.ts';
import { UsageError } from '../../support/errors.ts';

/** @throws UsageError, also if the path exists */
export function writeDraft(path: string, content: string): void {
  try {
    writeFileSync(path, content, { flag: 'wx' });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === 'EEXIST' ? 'the file already exists; name another, as in init other.yaml' : message;
    throw new UsageError(`cannot write ${path}: ${why}`, { cause: error });
  }
}

/** The arguments that name a system file: none if commands find it by default. A config may add other systems. */
export const naming = (path: string, ...flag: string[]): string[] =>
  resolve(path) === resolve(defaultSystemFile) && configIn('.') === undefined ? [] : [...flag, path];
