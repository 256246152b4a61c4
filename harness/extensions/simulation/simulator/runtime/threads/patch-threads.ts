/** The parts of `worker_threads` that clients have too. A node's `Worker` is in its own copy of the module. */
import workerThreads from 'node:worker_threads';
import { patchFunction } from '../builtins/copies.ts';
import { currentProcess } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { patchAtomics, refuseSpinning } from './atomics.ts';
import { BroadcastChannel } from './broadcast-channel.ts';
import { patchCluster } from './cluster.ts';
import { ChannelEnd, endOf, isSimulatedPort, pack, unpack } from './message-port.ts';
import { trackSharedMemory } from './shared-memory.ts';

function patchClass(
  name: 'Worker' | 'MessageChannel' | 'BroadcastChannel',
  simulate: (owner: SimulatedProcess, args: unknown[], prototype: object) => object,
): void {
  const patched = new Proxy(workerThreads[name], {
    construct(real, args, target) {
      const owner = currentProcess();
      return owner === undefined ? Reflect.construct(real, args, target) : simulate(owner, args, target.prototype);
    },
  });
  Reflect.set(workerThreads, name, patched);
  if (name in globalThis) Reflect.set(globalThis, name, patched);
}

export function patchThreads(): void {
  patchAtomics();
  patchCluster();
  patchClass('Worker', (owner) =>
    owner.refuse('starts a worker thread (worker_threads.Worker)', "do the client's work in its main thread"),
  );
  patchClass('MessageChannel', (owner, _, prototype) => {
    const [first, second] = ChannelEnd.pair(owner, owner);
    return { __proto__: prototype, port1: first.port, port2: second.port };
  });
  // For `instanceof`.
  Object.setPrototypeOf(BroadcastChannel.prototype, workerThreads.BroadcastChannel.prototype);
  patchClass('BroadcastChannel', (owner, [name], prototype) =>
    prototype === workerThreads.BroadcastChannel.prototype
      ? new BroadcastChannel(owner, name)
      : owner.refuse('extends a channel class (worker_threads.BroadcastChannel)', 'keep the channel in a field'),
  );
  patchFunction(workerThreads, 'receiveMessageOnPort', (owner, [given], real) => {
    const port = given instanceof BroadcastChannel ? given.end.port : given;
    if (!isSimulatedPort(port)) return real(port);
    const message = endOf(port)?.take();
    refuseSpinning(owner, 'worker_threads.receiveMessageOnPort', port, message);
    return message && { message: message.data };
  });
  patchFunction(globalThis, 'structuredClone', (owner, args, real) => {
    const { transfer } = Object(args[1]);
    const hasPorts = Array.isArray(transfer) && transfer.some(isSimulatedPort);
    if (hasPorts) return unpack(owner, pack(owner, args[0], transfer));
    const clone = real(...args);
    trackSharedMemory(args[0], clone);
    return clone;
  });
}
