/** Directories that only their user can write to, for state files that `faultline clean` acts on. */
import { chmodSync, existsSync, lstatSync, readdirSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { EnvironmentError } from '../../support/errors.ts';
import { makeWritable } from '../../support/host.ts';

/** The second is for users without a writable home directory, as in many containers. */
function directories(kind: string): string[] {
  const temporary = join(tmpdir(), `faultline-${kind}-${process.getuid?.()}`);
  try {
    const { XDG_STATE_HOME = '' } = process.env;
    const state = isAbsolute(XDG_STATE_HOME) ? XDG_STATE_HOME : join(homedir(), '.local/state');
    return [join(state, 'faultline', kind), temporary];
  } catch {
    return [temporary];
  }
}

/** @throws EnvironmentError */
export function writableDirectory(kind: string): string {
  const errors: string[] = [];
  for (const directory of directories(kind)) {
    try {
      const isNew = !existsSync(directory);
      makeWritable(directory);
      if (isNew) chmodSync(directory, 0o700);
      requirePrivate(directory);
      return directory;
    } catch (error) {
      errors.push((error as Error).message);
    }
  }
  throw new EnvironmentError(`cannot record the fault for 'faultline clean'; set XDG_STATE_HOME: ${errors.join('; ')}`);
}

export function requirePrivate(path: string): void {
  const stat = lstatSync(path);
  if (stat.isSymbolicLink()) throw new Error(`${path} is a symbolic link`);
  if (stat.uid !== process.getuid?.()) throw new Error(`${path} belongs to another user`);
  if ((stat.mode & 0o022) !== 0) throw new Error(`${path} is writable by other users`);
}

export const stateFiles = (kind: string): string[] =>
  directories(kind).flatMap((directory) =>
    namesIn(directory)
      .filter((name) => name.endsWith('.json'))
      .map((name) => join(directory, name)),
  );

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).sort();
  } catch {
    return []; // no run of this user has written there
  }
}
