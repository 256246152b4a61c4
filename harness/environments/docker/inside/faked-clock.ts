import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AdjustableClock, hostClock } from '../../../../system-under-test/kit/world/clock.ts';

const libraries = '/usr/lib';
const control = '/run/faultline-clock';
/** At 10% drift, the clock is off by half a millisecond after this interval. */
const driftIntervalMs = 5;

/**
 * For reference systems, and for a program with the field `clock` that is not traced.
 *
 * Uses libfaketime to move the wall clock of every process started with `environment`. Monotonic clocks are left alone,
 * so timers should be unaffected. The exceptions (measured with libfaketime 0.9.10) are a timerfd set to an absolute
 * monotonic time, and pthread_mutex_timedlock, pthread_cond_clockwait and sem_clockwait with a wall-clock deadline.
 * Systems that use these must not declare a `clock`, nor must systems that use jemalloc (wolfcw/libfaketime, #130,
 * #478). Programs that bypass libc, as Go does, see real time (libfaketime README, 'Compatibility issues'), so their
 * jumps cannot be verified.
 *
 * Every clock read rereads the control file, so a jump takes effect immediately. Drift is implemented as many small
 * jumps, because libfaketime's own rates count from each process's start and also scale its sleeps.
 */
export class FakedClock {
  /** Based on a clock that always reads 0, so its reading is the offset to apply. */
  readonly #offset = new AdjustableClock({ ...hostClock, wallMs: () => 0 });
  #drift: NodeJS.Timeout | undefined;
  readonly environment: Readonly<Record<string, string>> = {
    LD_PRELOAD: libfaketime(),
    FAKETIME_TIMESTAMP_FILE: control,
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    // A workaround for old versions of libc. With newer ones it makes timed waits return at once and starves Python
    // threads.
    FAKETIME_FORCE_MONOTONIC_FIX: '0',
    NO_FAKE_STAT: '1',
  };

  constructor() {
    this.#write();
  }

  jump(byMs: number): void {
    this.#offset.jump(byMs);
    this.#write();
  }

  setRate(rate: number): void {
    clearInterval(this.#drift);
    this.#offset.setRate(rate);
    if (rate !== 1) this.#drift = setInterval(() => this.#write(), driftIntervalMs);
    this.#write();
  }

  reset(): void {
    this.setRate(1);
    this.#offset.reset();
    this.#write();
  }

  /** Replaces the file atomically, so a reader sees either the old offset or the new one. */
  #write(): void {
    const seconds = this.#offset.wallMs() / 1000;
    writeFileSync(`${control}.new`, `${seconds < 0 ? '' : '+'}${seconds.toFixed(6)}\n`);
    renameSync(`${control}.new`, control);
  }
}

/** Finds the multithreaded build, which is in an architecture-specific directory. */
function libfaketime(): string {
  for (const directory of readdirSync(libraries)) {
    const path = join(libraries, directory, 'faketime');
    try {
      const name = readdirSync(path).find((file) => file === 'libfaketimeMT.so.1');
      if (name !== undefined) return join(path, name);
    } catch {
      // Try the next directory.
    }
  }
  throw new Error(`libfaketime not found under ${libraries}`);
}
