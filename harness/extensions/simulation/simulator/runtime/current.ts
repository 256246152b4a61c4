/**
 * All simulated processes share one thread and one copy of Node's built-in modules. The runtime patches those once, and
 * each patch asks here which process is running. Outside a simulation none is, and the patches have no effect.
 */
import type { Agent } from 'node:http';
import type { SimulatedProcess } from './simulated-process.ts';

// An import would evaluate all exports of the module, and so load Node's WebSocket client in every run.
const http = process.getBuiltinModule('node:http');

let current: SimulatedProcess | undefined;
let hostAgent: Agent | undefined;

/** The node whose callback is running, or the clients' process for everything else that happens on virtual time. */
export const currentProcess = (): SimulatedProcess | undefined => current;

/** Returns the process that was running before. */
export function switchTo(next: SimulatedProcess | undefined): SimulatedProcess | undefined {
  const previous = current;
  current = next;
  if (previous === undefined) hostAgent = http.globalAgent;
  http.globalAgent = next?.httpAgent ?? hostAgent!;
  return previous;
}

/** Runs synchronous code with real time, randomness and I/O. */
export function outsideSimulation<T>(work: () => T): T {
  if (current === undefined) return work();
  const previous = switchTo(undefined);
  try {
    return work();
  } finally {
    switchTo(previous);
  }
}
