import { statSync } from 'node:fs';
import { now } from '../../support/host.ts';

/** A file modified this recently may change again without getting a later timestamp. */
const settledMs = 1_000;

/**
 * The modification time of a path, or 0 if it does not exist. For a very recent change it returns the current time, so
 * equal results always mean that nothing has changed. A zip file from another time zone may have future times.
 */
export function lastChangeMs(path: string): number {
  const changedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const nowMs = now().getTime();
  return Math.abs(nowMs - changedMs) > settledMs ? changedMs : nowMs;
}
