import inspector from 'node:inspector';
import { Script } from 'node:vm';
import { clientsEnd } from '../../../../../nemesis/cluster.ts';
import { attributeToCall } from '../../../../../system-under-test/define/uncaught-errors.ts';
import { durationMs } from '../../../../support/units.ts';
import { runTicks, type Simulation } from '../core/simulation.ts';
import { endlessLoop, StalledSimulation } from '../core/stalled.ts';
import { callbackCpuMs, realNowMs, restartCallbackTimer } from './callback-timer.ts';
import { currentProcess, switchTo } from './current.ts';
import { MemoryLimit, onLargeAllocation } from './memory-limit.ts';
import { noteNativeImmediates, runBatches } from './net/native-immediates.ts';
import { installPatches } from './patches.ts';
import { SimulatedProcess } from './simulated-process.ts';
import { adoptTimers } from './timers.ts';
import { keepCatchingTicks, limitTicks, recoverFromInterruption } from './uncaught.ts';

export interface RuntimeOptions {
  readonly simulation: Simulation;
  readonly seed: number;
  /** Added to the wall clock of each process. */
  readonly wallOffsetMs?: number;
  /** A callback that uses this much CPU time is an endless loop. */
  readonly callbackTimeoutMs?: number | undefined;
}

const defaultCallbackTimeoutMs = 10_000;
const timeoutVariable = 'FAULTLINE_CALLBACK_TIMEOUT';
/** The real time that a batch may take, as a multiple of the callback timeout. It grows after each stalled run. */
let slack = 1.25;
/** The longest timeout that `vm` accepts. */
const maxTimeoutMs = 2 ** 32 - 1;
/** Events between two iterations of the real event loop, which handles signals and messages from other threads. */
const eventsPerBatch = 2048;
/** A batch also ends after this much real time, so that only one callback can exceed the timeout. */
const maxBatchMs = 100;
/** Enough for the harness's own ticks, such as those of its output streams. */
const maxTicksAfterTimeout = 10_000;

const batchKey = Symbol.for('faultline.batch');
const batchScript = new Script(`this[Symbol.for('${batchKey.description}')]()`, { filename: 'node:faultline-batch' });
const hostGlobal = globalThis;

function configuredTimeoutMs(): number {
  const given = process.env[timeoutVariable];
  return given ? Math.max(maxBatchMs, durationMs(given, timeoutVariable)) : defaultCallbackTimeoutMs;
}

/**
 * Runs a simulation that has Node.js processes in it. Events run in synchronous batches, so nothing real can happen
 * while a simulated process is the current one.
 */
export class Runtime {
  /** Runs the harness and the clients. */
  readonly clients: SimulatedProcess;
  /** What the processes did that may differ between runs of the seed. */
  readonly notes = new Set<string>();
  readonly #options: RuntimeOptions;
  readonly #alive = new Set<SimulatedProcess>();
  readonly #memory = new MemoryLimit();
  readonly #callbackTimeoutMs: number;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: RuntimeOptions) {
    installPatches();
    this.#options = options;
    this.#callbackTimeoutMs = options.callbackTimeoutMs ?? configuredTimeoutMs();
    this.clients = this.#create(clientsEnd, 1, false, () => undefined);
    this.clients.hooks = {
      ...this.clients.hooks,
      uncaught: (error) => void (attributeToCall(error as Error) || this.abort(error)),
    };
    options.simulation.useDriver((isSettled) => this.#drive(isSettled));
  }

  /** Creates a node's process. It runs nothing until something is queued in its event loop. */
  spawn(name: string, incarnation: number, log: (text: string) => void): SimulatedProcess {
    return this.#create(name, incarnation, true, log);
  }

  /** Ends the simulation: `drive` rejects with the first error. */
  abort(error: unknown): void {
    this.#failure ??= { error };
  }

  #create(name: string, incarnation: number, isNode: boolean, log: (text: string) => void): SimulatedProcess {
    const { simulation, seed } = this.#options;
    const abort = (error: Error): void => this.abort(error);
    const drain = this.#drain;
    const created = new SimulatedProcess({
      simulation,
      name,
      seed,
      incarnation,
      isNode,
      log,
      notes: this.notes,
      abort,
      drain,
      switchTo,
    });
    if (this.#options.wallOffsetMs) created.clock.jump(this.#options.wallOffsetMs);
    this.#alive.add(created);
    created.onExit(() => this.#alive.delete(created));
    return created;
  }

  readonly #drain = (): void => {
    runTicks();
    keepCatchingTicks();
    adoptTimers();
    if (restartCallbackTimer()) this.#checkMemory();
    noteNativeImmediates();
  };

  readonly #checkMemory = (): Error | undefined => {
    const running = currentProcess();
    const refusal = running?.isAlive ? this.#memory.check(running, this.#alive) : undefined;
    if (refusal !== undefined) this.abort(refusal);
    return refusal;
  };

  async #drive(isSettled: () => boolean): Promise<void> {
    const isOver = (): boolean => isSettled() || this.#failure !== undefined;
    while (!isOver()) await runBatches((mustEnd, first) => this.#runBatch(() => isOver() || mustEnd(), first));
    for (const left of this.#alive) left.exit('SIGKILL');
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  #runBatch(isOver: () => boolean, first = this.clients): void {
    const { simulation } = this.#options;
    const endMs = realNowMs() + maxBatchMs;
    const batch = (): void => {
      this.#drain(); // what a terminated process has left
      switchTo(this.clients);
      for (let event = 1; event < eventsPerBatch && !isOver(); event++) {
        simulation.step();
        this.#drain();
        if (realNowMs() > endMs) return;
      }
    };
    onLargeAllocation(this.#checkMemory);
    switchTo(first);
    try {
      if (this.#timesOut(batch)) {
        this.#onTimeout();
        this.#drainAfterTimeout();
      }
    } finally {
      adoptTimers();
      switchTo(undefined);
      onLargeAllocation(undefined);
    }
  }

  /** Runs `work`, and returns whether it had to be interrupted. */
  #timesOut(work: () => void): boolean {
    const timeout = Math.min(maxTimeoutMs, Math.ceil(slack * this.#callbackTimeoutMs + maxBatchMs));
    Object.defineProperty(hostGlobal, batchKey, { value: work, configurable: true });
    try {
      // A debugger may stop at a breakpoint for any length of time.
      batchScript.runInThisContext({ displayErrors: false, ...(inspector.url() ? {} : { timeout }) });
    } catch (error) {
      const stuck = switchTo(undefined);
      recoverFromInterruption();
      switchTo(stuck ?? this.clients);
      if ((error as NodeJS.ErrnoException | undefined)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return true;
      this.abort(error);
    } finally {
      Reflect.deleteProperty(hostGlobal, batchKey);
    }
    return false;
  }

  /** What the interrupted code has queued may be endless too, and nothing could interrupt it in the real event loop. */
  #drainAfterTimeout(): void {
    limitTicks(maxTicksAfterTimeout);
    while (this.#timesOut(this.#drain)) limitTicks(0);
    limitTicks(Number.POSITIVE_INFINITY);
  }

  #onTimeout(): void {
    const stuck = currentProcess();
    const cpuMs = callbackCpuMs();
    const timeoutMs = this.#callbackTimeoutMs;
    if (cpuMs < timeoutMs) {
      slack *= Math.min(4, (1.5 * timeoutMs) / cpuMs);
      const cause = `the machine is overloaded, or the command was suspended; ${timeoutVariable} allows more time`;
      this.abort(new StalledSimulation(`seed ${this.#options.seed} was interrupted: ${cause}`));
      return;
    }
    const message = `a callback did not return within ${timeoutMs / 1000} s of CPU time (${timeoutVariable} raises this limit)`;
    if (!stuck?.isNode) {
      this.abort(new Error(`seed ${this.#options.seed}: endless loop in a client: ${message}`));
      return;
    }
    stuck.log(`Error: endless loop: ${message}\n`);
    stuck.root.exit(endlessLoop);
  }
}
