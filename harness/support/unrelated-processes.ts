/** A process shows no environment while it executes a program, so one inspection does not prove it unrelated. */
const confirmationMs = 1000;
/** In a longer time, the kernel might have gone through all of its pids. */
const maxScanGapMs = 5000;

interface Sighting {
  readonly session: number;
  readonly firstMs: number;
  readonly isConfirmed: boolean;
}

/** Remembers the processes that belong to no node, so that a scan need not inspect them again. */
export class UnrelatedProcesses {
  #sightings = new Map<number, Sighting>();
  #lastPid = 0;
  #scannedMs = 0;

  /** Begins a scan. `lastPid` is the pid that the kernel had assigned last once `pids` were listed, or 0 if unknown. */
  toInspect(pids: readonly number[], lastPid: number, nowMs: number): number[] {
    const before = this.#lastPid;
    const mayBeReused = (pid: number): boolean =>
      before <= lastPid ? before < pid && pid <= lastPid : before < pid || pid <= lastPid;
    const isContinuous = lastPid > 0 && nowMs - this.#scannedMs <= maxScanGapMs;
    const listed = new Set(pids);
    for (const pid of this.#sightings.keys())
      if (!isContinuous || !listed.has(pid) || mayBeReused(pid)) this.#sightings.delete(pid);
    this.#lastPid = lastPid;
    this.#scannedMs = nowMs;
    return pids.filter((pid) => !this.#sightings.get(pid)?.isConfirmed);
  }

  /** The current scan found that the process belongs to no node. */
  add(pid: number, session: number): void {
    const { firstMs = this.#scannedMs } = this.#sightings.get(pid) ?? {};
    this.#sightings.set(pid, { session, firstMs, isConfirmed: this.#scannedMs - firstMs >= confirmationMs });
  }

  /** The session has turned out to be a node's. */
  forgetSession(session: number): void {
    for (const [pid, sighting] of this.#sightings) if (sighting.session === session) this.#sightings.delete(pid);
  }
}
