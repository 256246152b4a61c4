// Not execa: this runs in a container without node_modules.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** Every system call that waits for the disk, except writes to files opened with O_SYNC. */
const calls = 'fsync,fdatasync,sync_file_range,msync,syncfs,sync';
/** strace prints a call's name on entry, before the line is complete. */
const callEntry = new RegExp(`\\b(${calls.replaceAll(',', '|')})\\(`);
/** Also matches the second half of a call that another thread's has interrupted. */
const completedSync = new RegExp(`\\b(?:${calls.replaceAll(',', '|')})(?:\\(| resumed>).*<(\\d+\\.\\d+)>$`);
/** A regular expression for the other system calls that need disk space. Their names differ between architectures. */
const allocatingCalls = '/^(p?write|open|creat|mkdir|rename|link|fallocate|ftruncate|sendfile|splice|copy_file_range)';
const maxSamples = 20;
/** Only catches a hang: on a busy host, strace may need seconds. */
const attachTimeoutMs = 10_000;
const detachTimeoutMs = 1000;
/** Longer than any run. A blocked call continues when strace detaches. */
const foreverMs = 24 * 3_600_000;

/** Our own tracer can stay attached during a pause. */
export type DiskCallControl = Omit<DiskTracer, 'suspend' | 'resume'> & Partial<DiskTracer>;

/**
 * Delays a process's syncs: strace stops the calling thread on entry (strace(1), tampering, `delay_enter`) and reports
 * each call's duration. It also reports the calls that fail for lack of space. Meanwhile other system calls take a few
 * microseconds longer.
 */
export class DiskTracer {
  /** The number of calls that were seen to fail with ENOSPC. */
  failedWrites = 0;
  #watchesWrites = false;
  readonly #pids: () => readonly number[];
  #delayMs = 0;
  #isStalled = false;
  #isSuspended = false;
  #tracer: ChildProcess | undefined;
  #durationsMs: number[] = [];
  /** When the first stalled sync started. */
  #stalledAtMs: number | undefined;
  /** A process can have only one tracer, so changes are serialized. */
  #queue: Promise<unknown> = Promise.resolve();

  /** `pids` returns the node's current processes. Their children are traced too. */
  constructor(pids: () => readonly number[]) {
    this.#pids = pids;
  }

  /** Whether ptrace works here. Some engines forbid it. */
  static async isSupported(): Promise<boolean> {
    const trial = spawn('sleep', ['10'], { stdio: 'ignore' });
    const syncs = new DiskTracer(() => [trial.pid!]);
    try {
      await syncs.slow(1);
      return true;
    } catch {
      return false;
    } finally {
      await syncs.reset();
      trial.kill('SIGKILL');
    }
  }

  /** 0 removes the delay. */
  slow(delayMs: number): Promise<void> {
    this.#delayMs = delayMs;
    this.#durationsMs = [];
    return this.#isStalled ? Promise.resolve() : this.#retrace();
  }

  stall(isStalled: boolean): Promise<void> {
    if (isStalled === this.#isStalled) return Promise.resolve();
    this.#isStalled = isStalled;
    return this.#retrace();
  }

  watchWrites(isOn: boolean): Promise<void> {
    if (isOn === this.#watchesWrites) return Promise.resolve();
    this.#watchesWrites = isOn;
    return this.#retrace();
  }

  /** Clears all state for a new process. */
  reset(): Promise<void> {
    this.#isStalled = false;
    this.#isSuspended = false;
    this.#watchesWrites = false;
    return this.slow(0);
  }

  /** Detaches strace so that the process can stop or exit. `resume` reattaches it. */
  suspend(): Promise<void> {
    this.#isSuspended = true;
    return this.#retrace();
  }

  async resume(): Promise<void> {
    if (!this.#isSuspended) return;
    this.#isSuspended = false;
    if (this.#pids().length > 0) await this.#retrace();
  }

  /** The median duration of the recent syncs, in milliseconds; undefined when there was none. */
  get medianMs(): number | undefined {
    return this.#durationsMs.toSorted((a, b) => a - b)[this.#durationsMs.length >> 1];
  }

  /** How long the first stalled sync has been waiting, or 0 if there is none. */
  get waitingMs(): number {
    return this.#stalledAtMs === undefined ? 0 : Math.round(performance.now() - this.#stalledAtMs);
  }

  #retrace(): Promise<void> {
    const done = this.#queue.then(() => this.#release()).then(() => this.#trace());
    this.#queue = done.catch(() => undefined);
    return done;
  }

  async #release(): Promise<void> {
    const tracer = this.#tracer;
    this.#tracer = undefined;
    if (tracer !== undefined && tracer.exitCode === null && tracer.signalCode === null) {
      const ended = once(tracer, 'exit');
      tracer.kill('SIGTERM');
      // strace waits indefinitely for a process that was killed while one of its threads was delayed.
      const timer = setTimeout(() => tracer.kill('SIGKILL'), detachTimeoutMs);
      await ended;
      clearTimeout(timer);
    }
    this.#stalledAtMs = undefined;
  }

  async #trace(): Promise<void> {
    const delayMs = this.#isStalled ? foreverMs : Math.round(this.#delayMs);
    if ((delayMs === 0 && !this.#watchesWrites) || this.#isSuspended) return;
    const pids = this.#pids().flatMap((pid) => ['-p', String(pid)]);
    if (pids.length === 0) throw new Error('the node has no running process');
    const traced = this.#watchesWrites ? `${calls},${allocatingCalls}` : calls;
    const action = delayMs === 0 ? 'status=failed' : `inject=${calls}:delay_enter=${delayMs}ms`;
    const args = ['-f', '-T', '-s', '0', '-e', `trace=${traced}`, '-e', action, ...pids];
    const tracer = spawn('strace', args, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#tracer = tracer;
    if (this.#isStalled)
      tracer.stderr.on('data', (text: Buffer) => {
        if (this.#tracer === tracer && callEntry.test(String(text))) this.#stalledAtMs ??= performance.now();
      });
    await this.#attached(tracer);
  }

  #attached(tracer: ChildProcess): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(
        () => reject(new Error(`strace did not attach within ${attachTimeoutMs} ms`)),
        attachTimeoutMs,
      );
      const fail = (why: string): void => {
        clearTimeout(timer);
        if (this.#tracer === tracer) this.#tracer = undefined;
        reject(new Error(`cannot slow the syncs of this process: ${why}`));
      };
      let last = 'strace exited';
      tracer.once('error', ({ message }) => fail(message));
      tracer.once('exit', () => fail(last));
      createInterface({ input: tracer.stderr! }).on('line', (line) => {
        last = line;
        if (/^strace: Process \d+ attached/.test(line)) {
          clearTimeout(timer);
          resolve();
        }
        if (line.includes(' = -1 ENOSPC ')) this.failedWrites++;
        const [, seconds] = completedSync.exec(line) ?? [];
        if (seconds === undefined || this.#tracer !== tracer) return;
        this.#durationsMs.push(Number(seconds) * 1000);
        if (this.#durationsMs.length > maxSamples) this.#durationsMs.shift();
      });
    });
  }
}
