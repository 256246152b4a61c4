import type { Clock, Timer } from '../../../../../system-under-test/contract/world.ts';
import { EventQueue, ScheduledEvent } from '../../../../support/event-queue.ts';
import { nsPerMs } from '../../../../support/time.ts';
import type { Simulation } from '../core/simulation.ts';

type Callback = () => void;

/** A timer as the event loop sees it. */
export interface LoopTimer {
  /** On the process's monotonic clock. May move forward while the timer is queued. */
  readonly dueNs: number;
  /** Timers with the same due time run in this order. */
  readonly order: number;
  readonly isActive: boolean;
  readonly isReferenced: boolean;
  /** Called when the timer leaves the queue: `isDue` is false if it was cleared. */
  expire(isDue: boolean): void;
}

class TimerEvent extends ScheduledEvent {
  readonly timer: LoopTimer;

  constructor(timer: LoopTimer) {
    super(timer.dueNs, timer.order, noop);
    this.timer = timer;
  }
}

export interface EventLoopContext {
  readonly simulation: Simulation;
  readonly clock: Clock;
  /** Makes the process the current one during an iteration. */
  enter(iteration: Callback): void;
  /** Runs a callback, and then all ticks and microtasks. */
  call(callback: Callback): void;
  /** Called after an iteration if nothing keeps the loop alive. */
  onIdle(): void;
}

/** An iteration takes this long, so that a chain of `setImmediate` calls cannot stop time. */
const iterationMs = 0.002;
/** After this many iterations without waiting, each takes longer, or polling would dominate the simulation. */
const maxQuickIterations = 1000;
const slowIterationMs = 0.25;

/** One process's event loop on virtual time, with the phases of libuv: timers, I/O, immediates and closed handles. */
export class EventLoop {
  readonly #context: EventLoopContext;
  #timers = new EventQueue<TimerEvent>();
  #io: Callback[] = [];
  #immediates: Callback[] = [];
  #closing: Callback[] = [];
  /** The events of `ioAfter`. */
  readonly #expected = new Set<ScheduledEvent>();
  #references = 0;
  #blockedUntilMs = 0;
  #busyIterations = 0;
  #state: 'waiting' | 'scheduled' | 'running' | 'stopped' = 'waiting';
  #isPaused = false;
  #alarm: Timer | undefined;
  #alarmNs = Number.POSITIVE_INFINITY;

  constructor(context: EventLoopContext) {
    this.#context = context;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** How far synchronous work has taken the process ahead of the simulation. */
  get blockedMs(): number {
    return Math.max(0, this.#blockedUntilMs - this.#context.simulation.nowMs());
  }

  /** Whether anything is pending that keeps a Node process from exiting. */
  get isAlive(): boolean {
    if (this.#references > 0 || this.#hasReadyCallbacks) return true;
    return this.#timers.events.some(({ timer }) => timer.isActive && timer.isReferenced);
  }

  /** How far ahead of the simulation its next callback is, unless a packet arrives. Infinite during a callback. */
  get nextWorkMs(): number {
    if (this.#state === 'running' || this.#state === 'stopped') return Number.POSITIVE_INFINITY;
    if (this.#hasReadyCallbacks) return this.blockedMs;
    const { simulation, clock } = this.#context;
    let aheadMs = (this.#nextTimer()?.atNs ?? Number.POSITIVE_INFINITY) / nsPerMs - clock.monotonicMs();
    for (const { atNs } of this.#expected) aheadMs = Math.min(aheadMs, atNs / nsPerMs - simulation.nowMs());
    return Math.max(aheadMs, this.blockedMs);
  }

  /** Runs the iteration of `nextWorkMs` now, as synchronous work, because another thread is blocked on this one. */
  runAhead(): void {
    this.block(this.nextWorkMs - this.blockedMs + iterationMs);
    const untilNs = this.#blockedUntilMs * nsPerMs;
    for (const event of [...this.#expected].filter(({ atNs }) => atNs <= untilNs).sort((a, b) => a.atNs - b.atNs)) {
      event.run!();
      event.cancel();
    }
    // A regular iteration follows, which sets the alarm and notices an idle loop.
    this.#wake(0);
    this.#state = 'running';
    this.#context.enter(this.#runPhases);
    if (this.#state === 'running') this.#state = 'scheduled';
  }

  /** The process's monotonic clock. */
  nowNs(): number {
    return Math.round((this.#context.clock.monotonicMs() + this.blockedMs) * nsPerMs);
  }

  /** Queues a callback for the I/O phase. */
  io(callback: Callback): void {
    this.#enqueue(this.#io, callback);
  }

  ioAfter(delayMs: number, callback: Callback): void {
    const event = this.#context.simulation.after(delayMs, () => {
      this.#expected.delete(event);
      this.io(callback);
    });
    this.#expected.add(event);
  }

  immediate(callback: Callback): void {
    this.#enqueue(this.#immediates, callback);
  }

  /** Queues the callback of a closed handle. */
  closing(callback: Callback): void {
    this.#enqueue(this.#closing, callback);
  }

  timer(timer: LoopTimer): void {
    if (this.#state === 'stopped') return;
    this.#timers.push(new TimerEvent(timer));
    if (this.#state === 'waiting') this.#setAlarm();
  }

  /** Counts a handle or request that keeps the loop alive, until `unref`. */
  ref(): void {
    this.#references++;
  }

  unref(): void {
    this.#references--;
  }

  /** Accounts for synchronous work. The process's clocks advance at once, and its next iteration waits. */
  block(ms: number): void {
    this.#blockedUntilMs = Math.max(this.#blockedUntilMs, this.#context.simulation.nowMs()) + ms;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#wake(0);
  }

  /** Discards all pending and future callbacks. */
  stop(): void {
    this.#state = 'stopped';
    this.#alarm?.cancel();
    for (const { timer } of this.#timers.events) timer.expire(false);
    this.#timers = new EventQueue();
    this.#io = [];
    this.#immediates = [];
    this.#closing = [];
  }

  get #hasReadyCallbacks(): boolean {
    return this.#io.length + this.#immediates.length + this.#closing.length > 0;
  }

  #enqueue(phase: Callback[], callback: Callback): void {
    if (this.#state === 'stopped') return;
    phase.push(callback);
    this.#wake(0);
  }

  #wake(afterMs: number): void {
    if (this.#state !== 'waiting' || this.#isPaused) return;
    this.#state = 'scheduled';
    this.#context.simulation.after(this.blockedMs + afterMs, this.#iterate);
  }

  readonly #iterate = (): void => {
    if (this.#state === 'stopped') return;
    this.#state = this.#isPaused ? 'waiting' : 'running';
    if (this.#isPaused) return;
    this.#context.enter(this.#runPhases);
    if (this.#state !== 'running') return;
    this.#state = 'waiting';
    if (this.#hasReadyCallbacks) {
      this.#wake(++this.#busyIterations > maxQuickIterations ? slowIterationMs : iterationMs);
      return;
    }
    this.#busyIterations = 0;
    this.#setAlarm();
    if (!this.isAlive) this.#context.onIdle();
  };

  readonly #runPhases = (): void => {
    const nowNs = this.nowNs();
    for (let next = this.#nextTimer(); next !== undefined && next.atNs <= nowNs; next = this.#nextTimer()) {
      const { timer } = this.#timers.take()!;
      this.#context.call(() => timer.expire(true));
    }
    if (this.#io.length > 0) this.#runAll(this.#io.splice(0));
    if (this.#immediates.length > 0) this.#runAll(this.#immediates.splice(0));
    // libuv keeps closing handles in a stack.
    if (this.#closing.length > 0) this.#runAll(this.#closing.splice(0).reverse());
  };

  #runAll(callbacks: readonly Callback[]): void {
    for (const callback of callbacks) if (this.#state === 'running') this.#context.call(callback);
  }

  /** Drops cleared timers and requeues postponed ones, until the first is neither. */
  #nextTimer(): TimerEvent | undefined {
    for (;;) {
      const { first } = this.#timers;
      if (first === undefined || (first.timer.isActive && first.order === first.timer.order)) return first;
      this.#timers.take();
      if (first.timer.isActive) this.#timers.push(new TimerEvent(first.timer));
      else first.timer.expire(false);
    }
  }

  #setAlarm(): void {
    const dueNs = this.#nextTimer()?.atNs;
    if (dueNs === undefined || dueNs >= this.#alarmNs) return;
    const { clock } = this.#context;
    this.#alarm?.cancel();
    this.#alarmNs = dueNs;
    this.#alarm = clock.after(dueNs / nsPerMs - clock.monotonicMs(), this.#onAlarm);
  }

  readonly #onAlarm = (): void => {
    this.#alarmNs = Number.POSITIVE_INFINITY;
    this.#wake(0);
  };
}

function noop(): void {}
