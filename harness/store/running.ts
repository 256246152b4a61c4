/** Distinguishes a run in progress from one that was killed. File times cannot, because a copy changes them. */
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { now } from '../support/host.ts';
import { identify, isAlive, type ProcessIdentity } from '../support/process-table.ts';

export const runningMarker = '.running';

interface Marker extends ProcessIdentity {
  /** A copy of the directory is not being written. */
  readonly directory: string;
  /** Another host or container cannot see the process, and relies on this time instead. */
  readonly host: string;
  readonly renewedMs: number;
}

const renewalMs = 10_000;
/** Checking a long history can keep a process from renewing its marker. */
const maxAgeMs = 120_000;

/** Marks the directory as being written by this process, until the result is disposed. Never throws. */
export function markRunning(directory: string): Disposable {
  const path = join(directory, runningMarker);
  const write = (): void => {
    const writer = { ...identify(process.pid), directory: realpathSync(directory), host: hostname() };
    writeFileSync(path, JSON.stringify({ ...writer, renewedMs: now().getTime() }));
  };
  ignoringErrors(write);
  const renewal = setInterval(() => ignoringErrors(write), renewalMs).unref();
  return {
    [Symbol.dispose]() {
      clearInterval(renewal);
      ignoringErrors(() => rmSync(path));
    },
  };
}

export function isRunning(directory: string): boolean {
  const path = join(directory, runningMarker);
  const hasLiveWriter = (): boolean => {
    const marker = JSON.parse(readFileSync(path, 'utf8')) as Marker;
    if (marker.host !== hostname()) return now().getTime() - marker.renewedMs < maxAgeMs;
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
