/** Shifts the clocks of a traced node. Each incarnation starts with correct ones. */
import type { ClockReading } from '../../nemesis/cluster.ts';
import { nowMs, nsPerMs, type Time } from '../support/time.ts';
import type { Rule } from './protocol.ts';
import type { Interceptor, Tracer } from './tracer.ts';

/** TIMER_ABSTIME and TFD_TIMER_ABSTIME. */
const isAbsolute = { argument: 1, mask: 1 };
/** LOCK_PI, WAIT_BITSET, WAIT_REQUEUE_PI and LOCK_PI2. The timeout of FUTEX_WAIT is relative. */
const isAbsoluteFutex = { argument: 1, mask: 0x7f, values: [6, 9, 11, 13] };

const rules: readonly Rule[] = [
  { name: 'futex', call: 202, action: 'deadline', operand: 3, when: [isAbsoluteFutex, { argument: 3 }] },
  { name: 'futex_waitv', call: 449, action: 'deadline', operand: 3, when: [{ argument: 3 }] },
  { name: 'futex_wait', call: 455, action: 'deadline', operand: 4, when: [{ argument: 4 }] },
  { name: 'clock_nanosleep', call: 230, action: 'deadline', operand: 2, when: [isAbsolute] },
  { name: 'timer_settime', call: 223, action: 'deadline', operand: 2, isArray: true, when: [isAbsolute] },
  { name: 'timerfd_settime', call: 286, action: 'deadline', operand: 2, isArray: true, when: [isAbsolute] },
  { name: 'mq_timedsend', call: 242, action: 'deadline', operand: 4, when: [{ argument: 4 }] },
  { name: 'mq_timedreceive', call: 243, action: 'deadline', operand: 4, when: [{ argument: 4 }] },
  // Not the clocks of CPU time, which always need a system call.
  { name: 'clock_gettime', call: 228, action: 'read-clock', when: [{ argument: 0, values: [0, 1, 4, 5, 6, 7, 11] }] },
  { name: 'gettimeofday', call: 96, action: 'read-clock' },
  { name: 'time', call: 201, action: 'read-clock' },
];

export const tracedClockNote = 'clock faults did not change file times or the length of relative timeouts';

export class TracedClock implements Interceptor {
  readonly rules = rules;
  readonly #time: Time;
  #tracer: Tracer | undefined;
  #driftPpm = 0;
  /** The version of the clocks from which on they have been wrong. */
  #skewedFrom = Infinity;

  constructor(time: Time) {
    this.#time = time;
  }

  onStart(tracer: Tracer): void {
    this.#tracer = tracer;
    this.#driftPpm = 0;
    this.#skewedFrom = Infinity;
  }

  async jump(byMs: number): Promise<void> {
    this.#tracer?.send('set-clock', 0, [byMs * nsPerMs, this.#driftPpm, 0]);
    const { version } = await this.#state();
    this.#skewedFrom = Math.min(this.#skewedFrom, version);
  }

  async setRate(rate: number): Promise<void> {
    if (!(rate >= 0.001 && rate <= 1000)) throw new Error(`expected a clock rate from 0.001 to 1000, got ${rate}`);
    this.#driftPpm = (rate - 1) * 1e6;
    await this.jump(0);
  }

  async reset(): Promise<void> {
    this.#driftPpm = 0;
    this.#tracer?.send('set-clock', 0, [0, 0, 1]);
    await this.#tracer?.readClocks();
    this.#skewedFrom = Infinity;
  }

  /** What the program would read now. */
  async read(): Promise<ClockReading> {
    const fromMs = nowMs(this.#time);
    const { wallNs, monotonicNs } = await this.#state();
    const atMs = nowMs(this.#time);
    const uncertaintyMs = ((atMs - fromMs) * Math.abs(this.#driftPpm)) / 1e6;
    return { atMs, wallOffsetMs: wallNs / nsPerMs, monotonicMs: atMs + monotonicNs / nsPerMs, uncertaintyMs };
  }

  /** Whether the program has read a wrong clock since the last reset. */
  async wasRead(): Promise<boolean> {
    const { wallRead = 0, monotonicRead = 0 } = (await this.#state().catch(() => undefined)) ?? {};
    return Math.max(wallRead, this.#driftPpm === 0 ? 0 : monotonicRead) >= this.#skewedFrom;
  }

  async #state(): Promise<Record<'version' | 'wallNs' | 'wallRead' | 'monotonicNs' | 'monotonicRead', number>> {
    const event = await this.#tracer?.readClocks();
    if (event === undefined) throw new Error('the node is not running');
    const [version = 0, wallNs = 0, wallRead = 0, monotonicNs = 0, monotonicRead = 0] = event.args;
    return { version, wallNs, wallRead, monotonicNs, monotonicRead };
  }
}
