/** Distinguishes a run in progress from one that was killed. File times cannot, because a copy changes them. */
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { identify, isAlive, type ProcessIdentity } from '../support/process-table.ts';

export const runningMarker = '.running';

interface Marker extends ProcessIdentity {
  /** A copy of the directory is not being written. */
  readonly directory: string;
}

/** Marks the directory as being written by this process, until the result is disposed. Never throws. */
export function markRunning(directory: string): Disposable {
  const path = join(directory, runningMarker);
  ignoringErrors(() =>
    writeFileSync(path, JSON.stringify({ ...identify(process.pid), directory: realpathSync(directory) })),
  );
  return { [Symbol.dispose]: () => void ignoringErrors(() => rmSync(path)) };
}

/** False for a process that this one cannot see, as on another host. */
export function isRunning(directory: string): boolean {
  const path = join(directory, runningMarker);
  const hasLiveWriter = (): boolean => {
    const marker = JSON.parse(readFileSync(path, 'utf8')) as Marker;
    return marker.directory === realpathSync(directory) && isAlive(marker);
  };
  return existsSync(path) && (ignoringErrors(hasLiveWriter) ?? false);
}

/** The directory may be deleted at any time, and the run itself reports a full disk. */
function ignoringErrors<Result>(act: () => Result): Result | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}
