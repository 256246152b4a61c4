/**
 * `Atomics` on virtual time. All threads share one stack, so a blocked thread cannot be suspended. Instead, the other
 * threads of its process run inside its call, ahead of the simulation and so without the network.
 */
import { promiseHooks } from 'node:v8';
import { runTicks } from '../../core/simulation.ts';
import { patchFunction } from '../builtins/copies.ts';
import { ended } from '../builtins/lifecycle.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { originalOf, wasSent } from './shared-memory.ts';

interface Cell {
  readonly memory: ArrayBufferLike;
  readonly offset: number;
}

interface Waiter extends Cell {
  readonly owner: SimulatedProcess;
  wake(notifier: SimulatedProcess): void;
}

/** A thread that is ahead of the simulation receives no requests, which must not make the main thread look slow. */
const maxAheadMs = { ofMainThread: 100, ofWorker: 10_000 };
const maxIterationsAhead = 100_000;
/** This many equal readings of a cell in one callback are a spin lock. */
const maxEqualReadings = 1_000_000;
const advice = 'use Atomics.waitAsync or a message (with pino, pass a stream instead of a transport)';

const realWait = Atomics.wait as (...args: unknown[]) => string;
const createWaiters = (): Set<Waiter> => new Set();
const waitersOf = (owner: SimulatedProcess): Set<Waiter> => owner.mainThread.local(createWaiters);
const lastReading = (): { key: unknown[]; count: number } => ({ key: [], count: 0 });
/** A timeout or a count, which is infinite by default. */
const limitOf = (given: unknown): number => (Number.isNaN(Number(given)) ? Infinity : Math.max(0, Number(given)));

function cellOf(array: unknown, index: unknown): Cell {
  const { buffer, byteOffset, BYTES_PER_ELEMENT } = array as Int32Array;
  return { memory: originalOf(buffer), offset: byteOffset + Number(index ?? 0) * BYTES_PER_ELEMENT };
}

export function patchAtomics(): void {
  patchFunction(Atomics, 'wait', (owner, [array, index, expected, timeout]) => {
    const result = realWait(array, index, expected, 0);
    return result === 'not-equal' || limitOf(timeout) === 0
      ? result
      : wait(owner, cellOf(array, index), limitOf(timeout));
  });
  patchFunction(Atomics, 'waitAsync', (owner, [array, index, expected, timeout]) => {
    const value = realWait(array, index, expected, 0);
    if (value === 'not-equal' || limitOf(timeout) === 0) return { async: false, value };
    return { async: true, value: waitAsync(owner, cellOf(array, index), limitOf(timeout)) };
  });
  patchFunction(Atomics, 'notify', (owner, [array, index, count], real) => {
    real(array, index, 0);
    return owner.isAlive ? notify(owner, cellOf(array, index), limitOf(count)) : 0;
  });
  for (const name of ['load', 'exchange', 'compareExchange'])
    patchFunction(Atomics, name, (owner, args, real) => {
      const value = real(...args);
      const { buffer } = args[0] as Int32Array;
      if (wasSent(buffer)) refuseSpinning(owner, `Atomics.${name}`, buffer, args[1], value);
      return value;
    });
}

/** No other thread runs while this one polls, so the loop would be reported as endless. */
export function refuseSpinning(owner: SimulatedProcess, api: string, ...reading: unknown[]): void {
  const last = owner.local(lastReading);
  const key = [owner.simulation.nowNs(), ...reading];
  last.count = key.every((part, at) => part === last.key[at]) ? last.count + 1 : 0;
  last.key = key;
  if (last.count > maxEqualReadings) owner.refuse(`polls another thread in a loop (${api})`, 'wait for a message');
}

function notify(notifier: SimulatedProcess, cell: Cell, count: number): number {
  const waiters = waitersOf(notifier);
  const woken = [...waiters]
    .filter(({ owner, memory, offset }) => owner.isAlive && memory === cell.memory && offset === cell.offset)
    .slice(0, count);
  for (const waiter of woken) {
    waiters.delete(waiter);
    waiter.wake(notifier);
  }
  return woken.length;
}

/** As in Node, the wait does not keep the thread alive. */
const waitAsync = (owner: SimulatedProcess, cell: Cell, timeoutMs: number): Promise<string> =>
  new Promise((resolve) => {
    const expire = (): unknown => waitersOf(owner).delete(waiter) && resolve('timed-out');
    const timer = timeoutMs < 2 ** 31 ? setTimeout(expire, timeoutMs).unref() : undefined;
    const wake = (notifier: SimulatedProcess): void => {
      clearTimeout(timer);
      notifier.notify(owner, () => resolve('ok'));
    };
    const waiter = { ...cell, owner, wake };
    waitersOf(owner).add(waiter);
  });

function wait(owner: SimulatedProcess, cell: Cell, timeoutMs: number): string {
  const { loop } = owner;
  if (!owner.isAlive) throw ended;
  if (Number.isFinite(timeoutMs) && !(wasSent(cell.memory) && owner.otherThreads.length > 0)) {
    loop.block(timeoutMs);
    return 'timed-out';
  }
  const wake = (notifier: SimulatedProcess): void => loop.block(Math.max(0, notifier.loop.blockedMs - loop.blockedMs));
  const waiter = { ...cell, owner, wake };
  const waiters = waitersOf(owner).add(waiter);
  const ticks: (() => void)[] = [];
  owner.heldTicks = ticks;
  try {
    if (!isMicrotaskQueueFree())
      owner.refuse('blocks on another thread among promise callbacks (Atomics.wait)', advice);
    runOtherThreads(owner, loop.blockedMs + timeoutMs, () => owner.isAlive && waiters.has(waiter));
  } finally {
    owner.heldTicks = undefined;
  }
  if (!owner.isAlive) throw ended;
  // Never a timeout: on real Node, a packet might have ended the wait.
  if (waiters.delete(waiter))
    owner.refuse('blocks on another thread that does not respond at once (Atomics.wait)', advice);
  for (const requeue of ticks) requeue();
  return 'ok';
}

function runOtherThreads(owner: SimulatedProcess, timeoutAheadMs: number, isWaiting: () => boolean): void {
  const limitMs = Math.min(timeoutAheadMs, owner === owner.mainThread ? maxAheadMs.ofWorker : maxAheadMs.ofMainThread);
  for (let iteration = 0; iteration < maxIterationsAhead && isWaiting(); iteration++) {
    const due = owner.otherThreads.map(({ loop }) => loop).filter((loop) => loop.nextWorkMs <= limitMs);
    if (due.length === 0) return;
    due.reduce((first, loop) => (loop.nextWorkMs < first.nextWorkMs ? loop : first)).runAhead();
  }
}

/**
 * Other threads need V8's only queue of microtasks, which must be empty and not running. If it was not empty, its
 * callbacks have now run too early, and the simulation must end.
 */
function isMicrotaskQueueFree(): boolean {
  let wasEmpty = true;
  let canRun = false;
  const onActivity = (): void => {
    wasEmpty = false;
  };
  const stop = promiseHooks.createHook({ init: onActivity, before: onActivity, settled: onActivity });
  runTicks();
  stop();
  void Promise.resolve().then(() => (canRun = true));
  runTicks();
  return wasEmpty && canRun;
}
