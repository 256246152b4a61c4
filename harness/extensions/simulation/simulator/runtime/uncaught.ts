/** Keeps the errors of a simulated process inside it: those of ticks, microtasks and unhandled rejections. */
import { AsyncResource } from 'node:async_hooks';
import process from 'node:process';
import { currentProcess } from './current.ts';
import type { SimulatedProcess } from './simulated-process.ts';

type Handler = (...args: unknown[]) => void;
type Emit = (name: string, ...args: unknown[]) => boolean;

const interrupted = new Error('a simulated process was interrupted');
let realNextTick = process.nextTick;
let realEmit = process.emit as Emit;
let ticksLeft = Number.POSITIVE_INFINITY;

/** Discards the ticks of all simulated processes after the next `max`. */
export function limitTicks(max: number): void {
  ticksLeft = max;
}

function runTick(owner: SimulatedProcess, callback: Handler, args: unknown[]): void {
  // The harness's own ticks count as the clients', and must outlive the simulation.
  if (!owner.isAlive && owner.isNode) return;
  if (ticksLeft-- <= 0) return;
  if (owner.heldTicks !== undefined) {
    owner.heldTicks.push(AsyncResource.bind(() => nextTick(callback, ...args)));
    return;
  }
  try {
    callback(...args);
  } catch (error) {
    if (owner.isAlive) owner.hooks.uncaught(error);
  }
}

/** The ticks stay in Node's queue, so their order and asynchronous context are the real ones. */
export function nextTick(callback: Handler, ...args: unknown[]): void {
  const owner = currentProcess();
  if (owner === undefined || typeof callback !== 'function') realNextTick(callback, ...args);
  else realNextTick(runTick, owner, callback, args);
}

function emit(name: string, ...args: unknown[]): boolean {
  const owner = currentProcess();
  if (args[0] === interrupted) return true;
  if (owner === undefined || name.endsWith('Listener')) return realEmit.call(process, name, ...args);
  if (!owner.isAlive || name === 'uncaughtExceptionMonitor') return true;
  if (name === 'uncaughtException') owner.hooks.uncaught(args[0]);
  else if (name === 'unhandledRejection') owner.hooks.uncaught(args[0], args[1] as Promise<unknown>);
  else owner.hooks.event(name, args);
  return true;
}

/** Returns the undo. These patches last for one batch, because Vitest and other libraries replace the same functions. */
export function catchUncaughtErrors(): () => void {
  const before = { nextTick: process.nextTick, emit: process.emit };
  if (before.nextTick !== nextTick) realNextTick = before.nextTick;
  if ((before.emit as Emit) !== emit) realEmit = before.emit as Emit;
  Object.assign(process, { nextTick, emit });
  return () => void Object.assign(process, before);
}

/** Vitest's module hooks put the real `nextTick` back when a node loads a module, in the middle of a batch. */
export function keepCatchingTicks(): void {
  if (process.nextTick !== nextTick) process.nextTick = nextTick as typeof process.nextTick;
}

export function patchMicrotasks(): void {
  const realQueueMicrotask = queueMicrotask;
  globalThis.queueMicrotask = (callback) => {
    const owner = currentProcess();
    if (owner === undefined || typeof callback !== 'function') realQueueMicrotask(callback);
    else realQueueMicrotask(() => runTick(owner, callback, []));
  };
}

/**
 * Code that was interrupted leaves entries on Node's stack of asynchronous contexts, which aborts the process later. Node
 * clears that stack after an uncaught exception.
 */
export function recoverFromInterruption(): void {
  (process as unknown as { _fatalException(error: Error): boolean })._fatalException(interrupted);
}
