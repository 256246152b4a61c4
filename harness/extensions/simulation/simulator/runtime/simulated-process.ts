import { AsyncResource } from 'node:async_hooks';
import http from 'node:http';
import { AdjustableClock } from '../../../../../system-under-test/kit/world/clock.ts';
import { type Random, randomFrom } from '../../../../support/random.ts';
import { nsPerMs } from '../../../../support/time.ts';
import { drawMs, type LatencyDistribution } from '../core/latency-profile.ts';
import { epochMs, type Simulation } from '../core/simulation.ts';
import { EventLoop } from './event-loop.ts';
import { Refusal } from './refusal.ts';

export interface ProcessContext {
  readonly simulation: Simulation;
  /** The name of the node, or `clients`. */
  readonly name: string;
  readonly seed: number;
  /** Counts the node's starts, from 1. */
  readonly incarnation: number;
  /** False for the clients' process, which also runs the harness. It keeps the real `process`, `console` and files. */
  readonly isNode: boolean;
  /** Receives standard output and standard error. */
  log(text: string): void;
  /** See `Runtime.notes`. */
  readonly notes: Set<string>;
  /** Ends the whole simulation with this error. */
  abort(error: Error): void;
  /** Runs all ticks and microtasks. */
  drain(): void;
  /** Changes the current process, and returns the previous one. */
  switchTo(next: SimulatedProcess | undefined): SimulatedProcess | undefined;
}

/** How a process reacts to what Node would report to its `process` object. */
export interface ProcessHooks {
  /** Must not throw. For a rejection, `promise` is given. */
  uncaught(error: unknown, promise?: Promise<unknown>): void;
  /** Any other event that Node emits on `process`, such as `warning`. */
  event(name: string, args: readonly unknown[]): void;
  /** Nothing keeps the event loop alive. Called outside the process. */
  idle(): void;
}

/** Where a worker thread or a child process comes from. */
interface Origin {
  readonly parent: SimulatedProcess;
  readonly kind: 'thread' | 'process';
}

/** A request to the thread pool, such as a file operation. */
const threadPoolLatency: LatencyDistribution = { minMs: 0.02, meanExtraMs: 0.1 };
/** Reading a clock takes time, so that two readings differ. */
const clockReadNs = 40;
/** A callback that reads a clock more often than this is waiting for it, so time passes faster. */
const maxQuickClockReads = 10_000;
const slowClockReadMs = 0.01;

/**
 * One incarnation of a Node.js process on virtual time, or one of its worker threads: its event loop, clocks, randomness
 * and globals.
 */
export class SimulatedProcess {
  readonly name: string;
  readonly isNode: boolean;
  readonly simulation: Simulation;
  readonly clock: AdjustableClock;
  readonly loop: EventLoop;
  /** The node's first process. Its descendants have its name, clock and log, and end with it. */
  readonly root: SimulatedProcess;
  /** Itself, unless it is a worker thread. */
  readonly mainThread: SimulatedProcess;
  /** The global variables that this process has set, or that have a value of its own. */
  readonly globals: Record<PropertyKey, unknown> = Object.create(null);
  /** Its `http.globalAgent`, with Node's default options. */
  httpAgent = new http.Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 });
  /** The monotonic time of its start. */
  readonly startedNs: number;
  hooks: ProcessHooks;
  /** A refusal that the program may survive, such as that of an optional addon. It explains an exit that follows. */
  softRefusal: Refusal | undefined;
  /** True for the clients once their config has loaded. Otherwise native addons are refused. */
  loadsAddons = false;
  /** Undefined while it lives; then "exit code 1", "SIGKILL". */
  exitStatus: string | undefined;
  /** Set while it is blocked and other threads run. Collects its ticks, which share Node's queue with theirs. */
  heldTicks: (() => void)[] | undefined;
  readonly #context: ProcessContext;
  /** The live processes and threads of the node. */
  readonly #tree: Set<SimulatedProcess>;
  /** Unique in the simulation. */
  readonly #id: string;
  #children = 0;
  #lastArrivalNs = 0;
  #afterUnwinding: (() => void) | undefined;
  readonly #ioRandom: Random;
  readonly #locals = new Map<unknown, unknown>();
  #exitListeners: (() => void)[] = [];
  #clockReads = 0;
  #lastReadNs = 0;

  constructor(context: ProcessContext, origin?: Origin) {
    const { simulation, switchTo } = context;
    this.#context = context;
    this.name = context.name;
    this.isNode = context.isNode;
    this.simulation = simulation;
    const parent = origin?.parent;
    this.root = parent?.root ?? this;
    this.mainThread = origin?.kind === 'thread' ? origin.parent.mainThread : this;
    this.#tree = parent ? parent.#tree.add(this) : new Set([this]);
    this.#id = parent ? `${parent.#id}.${++parent.#children}` : `${context.name} ${context.incarnation}`;
    this.#ioRandom = this.random('io');
    this.hooks = { uncaught: (error) => context.abort(error as Error), event: () => undefined, idle: () => undefined };
    this.clock =
      parent?.clock ??
      new AdjustableClock({
        monotonicMs: () => simulation.nowMs(),
        wallMs: () => epochMs + simulation.nowMs(),
        after(delayMs, run) {
          const event = simulation.after(delayMs, run);
          return () => event.cancel();
        },
      });
    this.loop = new EventLoop({
      simulation,
      clock: this.clock,
      enter: (iteration) => {
        const previous = switchTo(this);
        iteration();
        switchTo(previous);
      },
      call: (callback) => {
        this.#clockReads = 0;
        this.guard(callback);
        context.drain();
        if (this.#afterUnwinding !== undefined) this.#finishUnwinding();
      },
      onIdle: () => this.hooks.idle(),
    });
    this.startedNs = this.loop.nowNs();
  }

  /**
   * Promises of a process that has exited may still settle. What they do must have no effect: no output, no file changes
   * and no packets.
   */
  get isAlive(): boolean {
    return this.exitStatus === undefined && this.#afterUnwinding === undefined;
  }

  /** The other live threads of its process. */
  get otherThreads(): SimulatedProcess[] {
    return [...this.#tree].filter((other) => other !== this && other.mainThread === this.mainThread);
  }

  /** Creates a worker thread or a child process. It runs nothing until something is queued in its event loop. */
  spawn(kind: Origin['kind']): SimulatedProcess {
    const child = new SimulatedProcess(this.#context, { parent: this, kind });
    child.loop.block(this.loop.blockedMs);
    (kind === 'thread' ? this : this.root).onExit(() => child.exit('SIGKILL'));
    if (!this.isAlive) child.exit('SIGKILL');
    return child;
  }

  /** Pauses the whole node. */
  pause(): void {
    for (const { loop } of this.#tree) loop.pause();
  }

  resume(): void {
    for (const { loop } of this.#tree) loop.resume();
  }

  /** Treats the process as ended for the rest of this callback and its microtasks, and then runs `next` in it. */
  unwind(next: () => void): void {
    if (!this.isAlive) return;
    this.#afterUnwinding = next;
    // Native code may have called the program outside its event loop.
    this.loop.io(() => undefined);
  }

  /** Returns a new generator, which is independent of those for other purposes and processes. */
  random(purpose: string): Random {
    return randomFrom(this.#context.seed, `${this.#id} ${purpose}`);
  }

  /** Returns this process's result of `create`, which is called once. */
  local<T>(create: (process: SimulatedProcess) => T): T {
    if (!this.#locals.has(create)) this.#locals.set(create, create(this));
    return this.#locals.get(create) as T;
  }

  /** A reading of the monotonic clock by the program. Each is greater than the last. */
  readMonotonicNs(): number {
    this.#countClockRead();
    this.#lastReadNs = Math.max(this.#lastReadNs + clockReadNs, this.loop.nowNs());
    return this.#lastReadNs;
  }

  /** A reading of the wall clock by the program, in whole milliseconds. */
  readWallMs(): number {
    this.#countClockRead();
    return Math.floor(this.clock.wallMs() + this.loop.blockedMs);
  }

  /** The wall-clock time of its start. */
  get timeOriginMs(): number {
    return epochMs + this.startedNs / nsPerMs;
  }

  /** Runs the program's code, and treats an error as uncaught. */
  guard(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      if (this.isAlive) this.hooks.uncaught(error);
    }
  }

  /** Returns a function that guards callbacks and runs them in the present context of `AsyncLocalStorage`. */
  captureContext(): (callback: () => void) => void {
    const resource = new AsyncResource('SimulatedRequest', { requireManualDestroy: true });
    return (callback) => resource.runInAsyncScope(this.guard, this, callback);
  }

  /**
   * Starts an asynchronous request, which keeps the process alive. `complete` runs in the I/O phase, after a latency that
   * depends on the seed plus `extraMs`, so independent requests complete in any order.
   */
  request(complete: () => void, extraMs = 0): void {
    const inContext = this.captureContext();
    this.loop.ref();
    this.loop.ioAfter(this.loop.blockedMs + extraMs + drawMs(threadPoolLatency, this.#ioRandom), () => {
      this.loop.unref();
      inContext(complete);
    });
  }

  /** Runs `callback` in another thread or process of the node, after a seeded latency, and in the order of the calls. */
  notify(receiver: SimulatedProcess, callback: () => void): void {
    if (receiver === this) return void this.loop.io(callback);
    const nowNs = this.simulation.nowNs();
    const latencyMs = this.loop.blockedMs + drawMs(threadPoolLatency, this.#ioRandom);
    this.#lastArrivalNs = Math.max(this.#lastArrivalNs, nowNs + Math.round(latencyMs * nsPerMs));
    receiver.loop.ioAfter((this.#lastArrivalNs - nowNs) / nsPerMs, callback);
  }

  log(text: string): void {
    if (this.isAlive) this.#context.log(text);
  }

  /**
   * Ends the simulation because the program did something that cannot be simulated, even if it catches the error.
   * `what` completes "n1 ...", as in "starts a child process (child_process.spawn)".
   */
  refuse(what: string, advice?: string): never {
    const refusal = new Refusal(this.name, what, undefined, advice);
    if (this.isAlive) this.abort(refusal);
    throw refusal;
  }

  /** Reports a call that works, but whose result may differ between runs of a seed. `what` is as for `refuse`. */
  noteUnseeded(what: string): void {
    const who = this.isNode ? this.name : 'a client';
    this.#context.notes.add(`${who} ${what}, which the seed does not control, so the run may not replay exactly`);
  }

  /** Ends the simulation without throwing. */
  abort(error: Error): void {
    this.#context.abort(error);
  }

  /** Listeners run outside any process, in the order they were added. They must not call the program's code. */
  onExit(listener: () => void): void {
    if (this.exitStatus === undefined) this.#exitListeners.push(listener);
  }

  /** Ends the process at once, without running its code. */
  exit(status: string): void {
    if (this.exitStatus !== undefined) return;
    this.exitStatus = status;
    this.#tree.delete(this);
    this.loop.stop();
    const listeners = this.#exitListeners;
    this.#exitListeners = [];
    const previous = this.#context.switchTo(undefined);
    for (const listener of listeners) listener();
    this.#context.switchTo(previous);
  }

  #finishUnwinding(): void {
    const next = this.#afterUnwinding!;
    this.#afterUnwinding = undefined;
    this.guard(next);
    this.#context.drain();
  }

  #countClockRead(): void {
    if (this.isNode && ++this.#clockReads > maxQuickClockReads) this.loop.block(slowClockReadMs);
  }
}
