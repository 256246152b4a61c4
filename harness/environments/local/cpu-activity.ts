/** Implements `Machine.isBusy` with /proc/PID/task/TID/stat; see proc(5). */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { namesIn, type ProcessScanner, type SessionLeader } from '../../support/process-scan.ts';

/** A scan of all processes takes milliseconds. Threads are listed on each call, since a request may get a new one. */
const rescanMs = 500;
const hasProc = existsSync('/proc/self/task');
/** Enough for the id, the name and the state. */
const buffer = Buffer.alloc(64);

export class CpuActivity {
  readonly #scanner: ProcessScanner;
  /** By the pid of an incarnation's first process. */
  readonly #trees = new Map<number, readonly number[]>();
  #expiresMs = 0;

  constructor(scanner: ProcessScanner) {
    this.#scanner = scanner;
  }

  isBusy(leader: SessionLeader): boolean | undefined {
    if (!hasProc) return undefined;
    if (performance.now() > this.#expiresMs) {
      this.#trees.clear();
      this.#expiresMs = performance.now() + rescanMs;
    }
    const pids = this.#trees.get(leader.pid) ?? this.#scanner.processesOf(leader).map(({ pid }) => pid);
    this.#trees.set(leader.pid, pids);
    return pids.some((pid) => namesIn(`/proc/${pid}/task`).some((id) => isRunning(`/proc/${pid}/task/${id}/stat`)));
  }
}

function isRunning(path: string): boolean {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    return /\) [RD] [^)]*$/.test(buffer.toString('latin1', 0, readSync(file, buffer)));
  } catch {
    return false; // the thread has exited
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
