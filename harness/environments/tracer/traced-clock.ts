/** Shifts the clocks of a traced node. Each incarnation starts with correct ones. */

import type { ClockReading } from '../../../nemesis/cluster.ts';
import type { FastClocks } from '../../config/traced-calls.ts';
import { nowMs, nsPerMs, type Time } from '../../support/time.ts';
import { clockRules, inspectedCalls } from './clock-calls.ts';
import type { CallFilter, Rule } from './protocol.ts';
import type { Interceptor, Tracer } from './tracer.ts';

export const describeInaccuracy = (node: string, inaccuracy: string): string =>
  `the tracer cannot model the clocks of ${node}: ${inaccuracy}`;

export class TracedClock implements Interceptor {
  readonly rules: readonly Rule[];
  readonly unreportedCalls: readonly CallFilter[];
  /** Why a wait of the program may have ended early on its own clock, which no real machine allows. */
  inaccuracy: string | undefined;
  readonly #slowestRate: number | undefined;
  readonly #time: Time;
  #tracer: Tracer | undefined;
  readonly #fast: FastClocks | undefined;
  /** Relative to the speed of the run, like all rates here. */
  #rate = 1;
  #realTimeSource: string | undefined;
  /** The version of the clocks from which on they have been wrong. */
  #skewedFrom = Infinity;

  /** `slowestRate` is below 1, and given if the clock may drift. Timers are set for that rate. */
  constructor(time: Time, slowestRate?: number, fast?: FastClocks) {
    const atNormalSpeed = slowestRate === undefined ? 'jumping' : 'drifting';
    const tracing = fast === undefined ? atNormalSpeed : 'fast';
    this.rules = clockRules(tracing);
    this.unreportedCalls = inspectedCalls(tracing);
    this.#fast = fast;
    this.#slowestRate = slowestRate;
    this.#time = time;
  }

  onStart(tracer: Tracer): void {
    this.#tracer = tracer;
    this.#rate = 1;
    this.#skewedFrom = Infinity;
    this.#realTimeSource = undefined;
    if (this.#fast !== undefined) tracer.send('set-speed', 0, [this.#fast.speed, this.#fast.originMs]);
    else if (this.#slowestRate === undefined) return;
    tracer.send('set-slowest-drift', 0, [this.#driftPpmAt(this.#slowestRate ?? 1)]);
  }

  onRealTime(source: string): void {
    this.#realTimeSource ??= source;
    this.#checkRealTime();
  }

  async jump(byMs: number): Promise<void> {
    this.#tracer?.send('set-clock', 0, [byMs * nsPerMs, this.#driftPpmAt(this.#rate), 0]);
    const { version } = await this.#state();
    this.#skewedFrom = Math.min(this.#skewedFrom, version);
  }

  async setRate(rate: number): Promise<void> {
    if (!(rate >= 0.001 && rate <= 1000)) throw new Error(`expected a clock rate from 0.001 to 1000, got ${rate}`);
    this.#rate = rate;
    await this.jump(0);
    this.#checkRealTime();
    if (rate < 1 && this.#slowestRate === undefined)
      this.inaccuracy ??= 'its sleeps can end early on a slow clock, unless the faults include clock:drift';
    if (rate < (this.#slowestRate ?? 0) && (await this.#tracer?.readClocks())?.result)
      this.inaccuracy ??= `its timers and socket timeouts can expire early at a clock rate below ${this.#slowestRate}`;
  }

  async reset(): Promise<void> {
    this.#rate = 1;
    this.#tracer?.send('set-clock', 0, [0, this.#driftPpmAt(1), 1]);
    await this.#tracer?.readClocks();
    this.#skewedFrom = Infinity;
  }

  /** What the program would read now. */
  async read(): Promise<ClockReading> {
    const fromMs = nowMs(this.#time);
    const { wallNs, monotonicNs } = await this.#state();
    const atMs = nowMs(this.#time);
    const uncertaintyMs = (atMs - fromMs) * Math.abs(this.#rate - 1);
    const monotonicMs = atMs + monotonicNs / nsPerMs / this.#speed;
    return { atMs, wallOffsetMs: wallNs / nsPerMs, monotonicMs, uncertaintyMs };
  }

  /** Whether the program has read a wrong clock since the last reset. */
  async wasRead(): Promise<boolean> {
    const { wallRead = 0, monotonicRead = 0 } = (await this.#state().catch(() => undefined)) ?? {};
    return Math.max(wallRead, this.#rate === 1 ? 0 : monotonicRead) >= this.#skewedFrom;
  }

  get #speed(): number {
    return this.#fast?.speed ?? 1;
  }

  #driftPpmAt(rate: number): number {
    return (rate * this.#speed - 1) * 1e6;
  }

  #checkRealTime(): void {
    const source = this.#realTimeSource;
    if (source === undefined) return;
    if (this.#speed > 1) this.inaccuracy ??= `it uses ${source}, which stays on real time`;
    if (this.#rate < 1) this.inaccuracy ??= `its ${source} timeouts can expire early on a slow clock`;
  }

  async #state(): Promise<Record<'version' | 'wallNs' | 'wallRead' | 'monotonicNs' | 'monotonicRead', number>> {
    const event = await this.#tracer?.readClocks();
    if (event === undefined) throw new Error('the node is not running');
    const [version = 0, wallNs = 0, wallRead = 0, monotonicNs = 0, monotonicRead = 0] = event.args;
    return { version, wallNs, wallRead, monotonicNs, monotonicRead };
  }
}
