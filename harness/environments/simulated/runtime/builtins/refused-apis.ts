/** Refuses what would run or wait outside the simulation. This applies to clients too. */
// Not execa: this file patches the module, and starts nothing.
import childProcess from 'node:child_process';
import dgram from 'node:dgram';
import workerThreads from 'node:worker_threads';
import { currentProcess } from '../current.ts';
import { patchFunction } from './copies.ts';

function refuseCalls(target: object, module: string, names: readonly string[], what: string): void {
  for (const name of names) patchFunction(target, name, (owner) => owner.refuse(`${what} (${module}.${name})`));
}

function refuseClass(name: 'Worker' | 'MessageChannel' | 'BroadcastChannel', what: string): void {
  const guarded = new Proxy(workerThreads[name], {
    construct: (...args) => currentProcess()?.refuse(`${what} (worker_threads.${name})`) ?? Reflect.construct(...args),
  });
  Reflect.set(workerThreads, name, guarded);
  if (name in globalThis) Reflect.set(globalThis, name, guarded);
}

export function refuseApis(): void {
  const starters = ['spawn', 'spawnSync', 'exec', 'execSync', 'execFile', 'execFileSync', 'fork'];
  refuseCalls(childProcess, 'child_process', starters, 'starts a child process');
  // For references that were taken before the patch, and for promisified functions.
  refuseCalls(childProcess.ChildProcess.prototype, 'child_process', ['spawn'], 'starts a child process');
  refuseCalls(dgram, 'dgram', ['createSocket'], 'uses UDP');
  refuseCalls(dgram.Socket.prototype, 'dgram.Socket', ['bind'], 'uses UDP');
  refuseCalls(Atomics, 'Atomics', ['waitAsync'], 'waits for another thread');
  refuseClass('Worker', 'starts a worker thread');
  refuseClass('MessageChannel', 'opens a channel between threads');
  refuseClass('BroadcastChannel', 'opens a channel between threads');
  // With no other thread, a wait is a synchronous sleep.
  patchFunction(Atomics, 'wait', (owner, [array, index, value, timeout], real) => {
    const result = real(array, index, value, 0);
    if (result !== 'timed-out') return result;
    const timeoutMs = Math.max(0, Number(timeout));
    if (!Number.isFinite(timeoutMs)) owner.refuse('waits for another thread (Atomics.wait)');
    owner.loop.block(timeoutMs);
    return result;
  });
}
