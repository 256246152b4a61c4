/**
 * Moves timers to virtual time. Node creates the `Timeout` and `Immediate` objects as usual, and the runtime then takes
 * them out of the real event loop. This covers every API that is built on them, such as `timers/promises`,
 * `AbortSignal.timeout` and socket timeouts, and also references to `setTimeout` that a library has kept.
 */
import timers from 'node:timers';
import { nsPerMs } from '../../../../support/time.ts';
import { currentProcess } from './current.ts';
import type { LoopTimer } from './event-loop.ts';
import type { SimulatedProcess } from './simulated-process.ts';

type Handler = (...args: unknown[]) => void;
const virtual = Symbol('virtual');
const savedArguments = Symbol('arguments');

/** The fields of lib/internal/timers.js, which are the same in Node 20 to 26. */
interface Timeout extends NodeJS.Timeout {
  _onTimeout: Handler;
  _idleTimeout: number;
  _repeat: number | null | undefined;
  _destroyed: boolean;
  [savedArguments]: unknown[] | undefined;
  [virtual]?: VirtualTimeout | undefined;
}

interface Immediate extends NodeJS.Immediate {
  _onImmediate: Handler;
  _destroyed: boolean;
  [savedArguments]: unknown[] | undefined;
  [virtual]?: VirtualImmediate | undefined;
}

const { clearTimeout: clearRealTimeout, clearImmediate: clearRealImmediate } = timers;
let real: Pick<NodeJS.Timeout, 'ref' | 'unref' | 'hasRef' | 'refresh' | typeof Symbol.toPrimitive>;
/** The key of the flag that says whether `clearTimeout` finds a timer by its number. */
let hasNumber: symbol;
let created: (VirtualTimeout | VirtualImmediate)[] = [];
let order = 0;

class VirtualTimeout implements LoopTimer {
  readonly process: SimulatedProcess;
  readonly #timeout: Timeout;
  readonly #inContext: (callback: () => void) => void;
  #startedNs: number;
  #isQueued = false;
  isAdopted = false;
  isReferenced = true;
  dueNs = 0;
  order = ++order;

  constructor(timeout: Timeout, process: SimulatedProcess) {
    this.process = process;
    this.#timeout = timeout;
    this.#inContext = process.captureContext();
    this.#startedNs = process.loop.nowNs();
  }

  get isActive(): boolean {
    return !this.#timeout._destroyed;
  }

  adopt(): void {
    const timeout = this.#timeout;
    // With null, Node reuses a socket's cleared timer, in the real event loop.
    timeout._repeat ??= undefined;
    if (timeout._destroyed) return;
    const isNumbered = Reflect.get(timeout, hasNumber) === true;
    this.isReferenced = real.hasRef.call(timeout);
    // Node removes an empty list of timers only for a referenced one.
    real.ref.call(timeout);
    this.#destroy();
    real.unref.call(timeout);
    timeout._destroyed = false;
    if (isNumbered && Reflect.set(timeout, hasNumber, false)) real[Symbol.toPrimitive].call(timeout);
    this.isAdopted = true;
    this.#enqueue();
  }

  refresh(): void {
    this.#startedNs = this.process.loop.nowNs();
    this.order = ++order;
    // A cleared timer stays cleared; one that has fired starts again.
    if (!this.isAdopted || this.#timeout._idleTimeout < 0) return;
    this.#timeout._destroyed = false;
    this.#enqueue();
  }

  expire(isDue: boolean): void {
    const timeout = this.#timeout;
    this.#isQueued = false;
    if (isDue) {
      const startedNs = this.process.loop.nowNs();
      this.#inContext(() => timeout._onTimeout(...(timeout[savedArguments] ?? [])));
      if (timeout._repeat && this.isActive) {
        this.#startedNs = startedNs;
        this.order = ++order;
        this.#enqueue();
      }
    }
    if (!this.#isQueued) this.#destroy();
  }

  #enqueue(): void {
    this.dueNs = this.#startedNs + Math.trunc(this.#timeout._idleTimeout) * nsPerMs;
    if (this.#isQueued) return;
    this.#isQueued = true;
    this.process.loop.timer(this);
  }

  /** Unlike `clearTimeout`, keeps what `refresh` needs. */
  #destroy(): void {
    const timeout = this.#timeout;
    const { _onTimeout, _idleTimeout } = timeout;
    clearRealTimeout(timeout);
    timeout._onTimeout = _onTimeout;
    timeout._idleTimeout = _idleTimeout;
  }
}

class VirtualImmediate {
  readonly #immediate: Immediate;
  readonly #process: SimulatedProcess;
  readonly #inContext: (callback: () => void) => void;
  isCleared = false;

  constructor(immediate: Immediate, process: SimulatedProcess) {
    this.#immediate = immediate;
    this.#process = process;
    this.#inContext = process.captureContext();
  }

  adopt(): void {
    const immediate = this.#immediate;
    if (immediate._destroyed) return;
    const handler = immediate._onImmediate;
    clearRealImmediate(immediate);
    this.#process.loop.immediate(() => {
      if (!this.isCleared) this.#inContext(() => handler.apply(immediate, immediate[savedArguments] ?? []));
    });
  }
}

/** Moves the timers that were created since the last call to their processes. Must precede the real event loop. */
export function adoptTimers(): void {
  if (created.length === 0) return;
  const all = created;
  created = [];
  for (const timer of all) timer.adopt();
}

export function patchTimers(): void {
  const timeout = timers.setTimeout(() => undefined, 1);
  const immediate = timers.setImmediate(() => undefined);
  clearRealTimeout(timeout);
  clearRealImmediate(immediate);
  hasNumber = Object.getOwnPropertySymbols(timeout).find(({ description }) => description === 'kHasPrimitive')!;
  patchTimeout(Object.getPrototypeOf(timeout));
  onConstruction(Object.getPrototypeOf(immediate), '_argv', (it: Immediate, owner) => new VirtualImmediate(it, owner));
  timers.clearImmediate = globalThis.clearImmediate = function clearImmediate(given) {
    const adopted = (given as Immediate | undefined)?.[virtual];
    if (adopted !== undefined) adopted.isCleared = true;
    clearRealImmediate(given);
  };
}

/** The constructor assigns `field`, which holds the callback's arguments. */
function onConstruction<T extends Timeout | Immediate>(
  prototype: T,
  field: string,
  virtualize: (timer: T, process: SimulatedProcess) => NonNullable<T[typeof virtual]>,
): void {
  Object.defineProperty(prototype, field, {
    configurable: true,
    get(this: T) {
      return this[savedArguments];
    },
    set(this: T, args: unknown[] | undefined) {
      const isNew = !(virtual in this);
      // Newer versions of Node drop the arguments of a cleared timer, which an adopted one still needs.
      if (isNew || this[virtual] === undefined) this[savedArguments] = args;
      if (!isNew) return;
      const process = currentProcess();
      const timer = process && virtualize(this, process);
      this[virtual] = timer;
      if (timer !== undefined) created.push(timer);
    },
  });
}

function patchTimeout(prototype: Timeout): void {
  const { ref, unref, hasRef, refresh } = prototype;
  real = { ref, unref, hasRef, refresh, [Symbol.toPrimitive]: prototype[Symbol.toPrimitive] };
  onConstruction(prototype, '_timerArgs', (timeout, process) => new VirtualTimeout(timeout, process));
  const setReferenced = (timeout: Timeout, isReferenced: boolean): Timeout => {
    const timer = timeout[virtual];
    if (timer?.isAdopted) timer.isReferenced = isReferenced;
    else (isReferenced ? ref : unref).call(timeout);
    return timeout;
  };
  Object.assign(prototype, {
    ref(this: Timeout) {
      return setReferenced(this, true);
    },
    unref(this: Timeout) {
      return setReferenced(this, false);
    },
    hasRef(this: Timeout) {
      return this[virtual]?.isAdopted ? this[virtual].isReferenced : hasRef.call(this);
    },
    refresh(this: Timeout) {
      const timer = this[virtual];
      const process = currentProcess();
      if (timer === undefined) return refresh.call(this);
      if (timer.process.isAlive || timer.process.isNode) {
        timer.refresh();
        return this;
      }
      // A client library has kept this timer since an earlier simulation.
      this[virtual] = process && new VirtualTimeout(this, process);
      if (this[virtual] !== undefined) created.push(this[virtual]);
      return refresh.call(this);
    },
  });
}
